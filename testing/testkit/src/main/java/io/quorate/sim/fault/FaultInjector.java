// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.net.Link;
import io.quorate.sim.objectstore.Hold;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.objectstore.StoreFaults;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLine;
import io.quorate.sim.workload.KvWorkload;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Applies a fault schedule to a cluster. */
public final class FaultInjector {
  private final World world;
  private final MembershipChanger operator;
  private final MemberMover mover;
  private final SimCluster cluster;
  private final TriggerMonitor triggers;
  private final SimWorkload workload;
  private FaultTraceMessage currentFault = new FaultTraceMessage("");
  private @Nullable ElectionStormInjector storm;
  private boolean stopped;
  private long injected;

  /**
   * Creates an injector for one run. The {@code write} and {@code read} lines of a scenario are
   * executed by the workload.
   */
  public FaultInjector(World world, SimCluster cluster, SimWorkload workload) {
    this.workload = workload;
    this.world = world;
    this.cluster = cluster;
    this.operator = new MembershipChanger(world, cluster);
    this.mover = new MemberMover(cluster);
    this.triggers = new TriggerMonitor(world, cluster, this::inject);
  }

  /** Schedules the given faults. */
  public void plan(List<Fault> schedule) {
    if (schedule.stream()
        .anyMatch(fault -> FaultScheduleGenerator.CHANGING.contains(fault.kind().family()))) {
      cluster.expectChanges();
    }
    for (Fault fault : schedule) {
      Trigger trigger = fault.when();
      if (!fault.isFor(cluster.protocol())
          || (fault.kind() == FaultKind.OPERATE && cluster.isOperated())) {
        continue;
      }
      if (trigger == null) {
        world.at(fault.atNanos(), () -> inject(fault));
      } else {
        triggers.arm(fault, trigger);
      }
    }
  }

  void inject(Fault fault) {
    if (!stopped) {
      apply(fault);
    }
  }

  /** Ends all active faults and cancels future ones. */
  public void stop() {
    stopped = true;
    world.trace(TraceKind.FAULT, "world", null, TraceLine.END_OF_FAULTS, 0);
    heal();
  }

  boolean isStopped() {
    return stopped;
  }

  private void heal() {
    if (storm != null) {
      storm.stop();
    }
    cluster.heal();
  }

  /** Returns the number of faults injected so far. */
  public long injected() {
    return injected;
  }

  /** Injects a fault immediately, ignoring its start time. */
  public void apply(Fault fault) {
    currentFault = new FaultTraceMessage(fault);
    execute(fault);
    // The trace formats its messages lazily. Replace the message so that later actions, such as
    // ending a fault, do not add details to this fault's trace line.
    currentFault = new FaultTraceMessage("");
  }

  private void execute(Fault fault) {
    injected++;
    world.coverage().hit("fault." + fault.kind().word());
    world.trace(TraceKind.FAULT, "world", null, currentFault, fault.kind().ordinal());
    switch (fault.kind()) {
      case CRASH, CRASH_WITHIN, RESTART, PAUSE -> applyLifecycleFault(fault);
      case ISOLATE, PARTITION, CUT, CUT_ONE_WAY, MUTE, DEAFEN, CUT_CLIENT -> cut(fault);
      case DEPLOY -> forEachTarget(fault.place(), node -> deploy(fault, node));
      case FLAP -> flap(fault, world.now() + fault.forNanos());
      case CLOG -> {
        Link link = cluster.network().link(targetName(fault.place()), targetName(fault.other()));
        link.clog();
        scheduleEnd(fault, link::unclog);
      }
      case HOLD_UP -> {
        String node = targetName(fault.place());
        List<Link> links = links(node, false, true);
        links.forEach(Link::clog);
        cluster.holdUp(NodeId.of(node));
        endAfterLeaderChange(
            fault, node, world.now() + fault.forNanos(), () -> links.forEach(Link::unclog));
      }
      case SLOW -> {
        String node = targetName(fault.place());
        List<Link> links = links(node, true, true);
        links.forEach(link -> link.slow(fault.amount()));
        scheduleEnd(fault, () -> links.forEach(link -> link.slow(-fault.amount())));
      }
      case LOSE -> {
        List<Link> links = allLinks();
        double rate = fault.amount() / 1000.0;
        links.forEach(link -> link.lose(rate));
        scheduleEnd(fault, () -> links.forEach(link -> link.lose(-rate)));
      }
      case DROP_KIND -> dropKind(fault);
      case DROP -> dropOrDelayMessage(fault, Link.LOST);
      case DELAY -> dropOrDelayMessage(fault, fault.forNanos());
      case STALL_DISK, FAIL_SYNC, FAIL_READ, FILL_DISK, ROT, ROT_SNAPSHOT -> applyDiskFault(fault);
      case LOSE_TAIL, LOSE_MARKER, LOSE_DISK ->
          forEachTarget(fault.place(), node -> damage(fault, node));
      case ROT_ENTRY, ROT_HEADER, MISDIRECT ->
          forEachTarget(fault.place(), node -> corruptEntry(fault, node));
      case ROLL_BACK -> forEachTarget(fault.place(), node -> rollBack(fault, node));
      case STEP_CLOCK -> forEachTarget(fault.place(), node -> node.clock().step(fault.amount()));
      case ADD, ADD_LEARNER, REMOVE, REPLACE, CHANGE_MEMBERS -> operator.apply(fault);
      case MOVE -> forEachTarget(fault.place(), node -> move(fault, node));
      case REUSE_IP ->
          forEachTarget(
              fault.place(),
              taker -> forEachTarget(fault.other(), holder -> reuseIp(fault, taker, holder)));
      case RESET -> forEachTarget(fault.place(), node -> breakConnections(fault, node));
      case OTHER_GROUP -> {
        ForeignGroupInjector other =
            new ForeignGroupInjector(
                cluster.isOperated()
                    ? cluster.nodes().stream().map(SimNode::id).distinct().toList()
                    : cluster.members(),
                new SimRandom(fault.amount()));
        forEachTarget(fault.place(), node -> other.connectTo(node, world));
      }
      case WRITE -> keyValueStore(fault).write(Long.parseLong(fault.place()));
      case READ -> keyValueStore(fault).read();
      case WRITE_TO ->
          forEachTarget(
              fault.place(), node -> keyValueStore(fault).writeTo(node.id(), fault.amount()));
      case READ_FROM ->
          forEachTarget(fault.place(), node -> keyValueStore(fault).readFrom(node.id()));
      case INCREMENT -> keyValueStore(fault).increment();
      case INCREMENT_AT ->
          forEachTarget(fault.place(), node -> keyValueStore(fault).incrementAt(node.id()));
      case SNAPSHOT -> forEachTarget(fault.place(), this::takeSnapshot);
      case RESUME -> forEachTarget(fault.place(), SimNode::resume);
      case RECONNECT -> {
        cluster.network().link(targetName(fault.place()), targetName(fault.other())).heal();
        cluster.network().link(targetName(fault.other()), targetName(fault.place())).heal();
      }
      case STORE_RECONNECT ->
          forEachTarget(
              fault.place(), node -> requireBucket(fault).faults().repair(node.machine()));
      case STORE_LOSE_ANSWER -> requireBucket(fault).faults().loseNextAnswer();
      case HEAL -> heal();
      case OPERATE ->
          throw new IllegalArgumentException("\"operate\" requires \"features operator\"");
      case ELECTION_STORM -> startStorm(fault);
      case DRIFT -> forEachTarget(fault.place(), node -> node.clock().setRate(fault.amount()));
      case STORE_OUTAGE,
          STORE_CUT,
          STORE_SLOW,
          STORE_THROTTLE,
          STORE_ERROR,
          STORE_LOSE,
          STORE_LATE,
          STORE_CONFLICT,
          STORE_FULL,
          STORE_DENY,
          STORE_HOLD ->
          applyStoreFault(fault, requireBucket(fault));
      case WIPE -> {
        // Call bucket() only for validation. It throws if there is no object store, in which case
        // wiping the disks would lose data.
        requireBucket(fault);
        if (cluster.bucket() == null) {
          currentFault.addSkipReason("the current backend stores its log on local disks");
          return;
        }
        forEachTarget(fault.place(), node -> wipe(fault, node));
      }
    }
  }

  /**
   * Wipes a replica whose log is in the object store. During a backend switch this counts as a lost
   * disk, because the replica may have to recover before it can vote in the next backend.
   */
  private void wipe(Fault fault, SimNode node) {
    if (node.isReserved() || cluster.isOperated()) {
      if (!tryAllowDiskDamage(node)) {
        skipDiskDamage(node);
        return;
      }
      world.coverage().hit("switch.wiped during a switch");
    }
    node.wipe();
    scheduleEnd(fault, node::start);
  }

  private void move(Fault fault, SimNode node) {
    if (mover.tryMove(node, fault.amount())) {
      breakConnections(fault, node);
      scheduleEnd(fault, node::start);
    } else {
      currentFault.addSkipReason(
          node.id()
              + " is skipped: a move needs a leader, two voters and no other change in progress");
    }
  }

  private void reuseIp(Fault fault, SimNode taker, SimNode holder) {
    mover.reuseIp(taker, holder, fault.amount());
    scheduleEnd(fault, taker::start);
    scheduleEnd(fault, holder::start);
  }

  private void takeSnapshot(SimNode node) {
    if (node.isUp()) {
      node.order(new AdminCommand.TakeSnapshot());
    } else {
      currentFault.addSkipReason(node.id() + " is not running");
    }
  }

  private void skipDiskDamage(SimNode node) {
    world.coverage().hit("fault.spared a disk");
    currentFault.addSkipReason(node.id() + " is skipped: too few intact disks would remain");
  }

  private void startStorm(Fault fault) {
    if (storm != null) {
      storm.stop();
    }
    storm =
        new ElectionStormInjector(
            world, cluster, new SimRandom(fault.amount()), new StormRestarter());
    storm.start();
    scheduleEnd(fault, storm::stop);
  }

  private final class StormRestarter implements NodeRestarter {
    @Override
    public boolean reserveDisk(SimNode node) {
      return (cluster.oracle().traits().repairs() || cluster.bucket() != null)
          && tryAllowDiskDamage(node);
    }

    @Override
    public void restart(SimNode node) {
      FaultKind kind = reserveDisk(node) ? FaultKind.LOSE_DISK : FaultKind.CRASH;
      inject(new Fault(kind, world.now(), node.machine().value(), "-", 0, 1_000_000));
    }
  }

  /**
   * Allows permanent damage to a node's disk. Returns false if the group might not survive the
   * damage.
   */
  boolean tryAllowDiskDamage(SimNode node) {
    return hasMajorityQuorums()
        && !HealthyQuorum.losesMajority(cluster, node)
        && cluster.expend(node.machine());
  }

  /**
   * Returns true if the run uses majority quorums. Other quorums may not survive damage to a
   * minority of the disks.
   */
  private boolean hasMajorityQuorums() {
    int quorum = cluster.oracle().traits().committedOnDisks();
    return quorum == 0 || quorum == cluster.members().size() / 2 + 1;
  }

  private KvWorkload keyValueStore(Fault fault) {
    if (workload instanceof KvWorkload kv) {
      return kv;
    }
    throw new IllegalArgumentException(
        "\"" + fault.kind().word() + "\" requires the built-in key-value state machine");
  }

  private SimBucket requireBucket(Fault fault) {
    SimBucket bucket = cluster.objectStore();
    if (bucket == null) {
      throw new IllegalArgumentException(
          "\"" + fault + "\" requires a backend that uses an object store");
    }
    return bucket;
  }

  private void applyStoreFault(Fault fault, SimBucket bucket) {
    StoreFaults faults = bucket.faults();
    double rate = fault.amount() / 1000.0;
    switch (fault.kind()) {
      case STORE_OUTAGE -> {
        faults.outageBegins();
        scheduleEnd(fault, faults::outageEnds);
      }
      case STORE_FULL -> {
        faults.fill();
        scheduleEnd(fault, faults::empty);
      }
      case STORE_DENY -> {
        faults.deny(fault.place());
        scheduleEnd(fault, () -> faults.admit(fault.place()));
      }
      case STORE_CUT -> {
        NodeId node = NodeId.of(targetName(fault.place()));
        faults.cut(node);
        scheduleEnd(fault, () -> faults.repair(node));
      }
      case STORE_SLOW -> {
        faults.slow(fault.place(), fault.amount());
        scheduleEnd(fault, () -> faults.fast(fault.place(), fault.amount()));
      }
      case STORE_THROTTLE -> {
        faults.throttle(fault.amount());
        scheduleEnd(fault, () -> faults.throttle(0));
      }
      case STORE_ERROR -> {
        faults.err(rate);
        scheduleEnd(fault, () -> faults.err(-rate));
      }
      case STORE_LOSE -> {
        faults.lose(rate);
        scheduleEnd(fault, () -> faults.lose(-rate));
      }
      case STORE_LATE -> {
        faults.delayBeyondTimeout(rate);
        scheduleEnd(fault, () -> faults.delayBeyondTimeout(-rate));
      }
      case STORE_CONFLICT -> {
        faults.conflict(rate);
        scheduleEnd(fault, () -> faults.conflict(-rate));
      }
      default -> {
        String kind = fault.place();
        Hold hold =
            bucket.hold(
                request -> request.mutates() && (kind.equals("any") || kind.equals(request.word())),
                (int) Math.max(1, fault.amount()));
        scheduleEnd(fault, hold::release);
      }
    }
  }

  private void scheduleEnd(Fault fault, World.Action end) {
    if (fault.forNanos() > 0) {
      world.after(
          fault.forNanos(),
          () -> {
            if (!stopped) {
              end.run();
            }
          });
    }
  }

  /** Ends a fault after a replica other than {@code node} becomes leader, or at the deadline. */
  private void endAfterLeaderChange(Fault fault, String node, long untilNanos, World.Action end) {
    SimNode leader = cluster.leader();
    boolean leaderChanged = leader != null && !leader.machine().value().equals(node);
    if (stopped) {
      return;
    }
    if (leaderChanged || world.now() >= untilNanos) {
      world.after(
          leaderChanged ? fault.amount() : 0,
          () -> {
            if (!stopped) {
              end.run();
            }
          });
    } else {
      world.after(1_000_000, () -> endAfterLeaderChange(fault, node, untilNanos, end));
    }
  }

  private void breakConnections(Fault fault, SimNode node) {
    node.breakConnections(world.random("reset/" + node.id() + "/" + fault.atNanos()));
  }

  private void deploy(Fault fault, SimNode node) {
    node.crash();
    breakConnections(fault, node);
    cluster.deployments().install(node.id(), (int) fault.amount());
    scheduleEnd(fault, node::start);
  }

  private void applyLifecycleFault(Fault fault) {
    forEachTarget(
        fault.place(),
        node -> {
          if (fault.kind() != FaultKind.RESTART && !node.isUp()) {
            currentFault.addSkipReason(node.id() + " is not running");
          }
          switch (fault.kind()) {
            case CRASH -> {
              node.crash();
              // Half of all crashes close the connections, as when a process is killed. The others
              // leave them open, as when a machine loses power.
              if (fault.atNanos() / 1_000_000 % 2 == 0) {
                breakConnections(fault, node);
              }
              scheduleEnd(fault, node::start);
            }
            case CRASH_WITHIN -> node.crashWithin((int) Math.max(1, fault.amount()));
            case PAUSE -> {
              node.pause(fault.amount() == 1);
              scheduleEnd(fault, node::resume);
            }
            default -> node.start();
          }
        });
  }

  private void cut(Fault fault) {
    List<Link> links = new ArrayList<>();
    switch (fault.kind()) {
      case ISOLATE -> links.addAll(links(targetName(fault.place()), true, true));
      case MUTE -> links.addAll(links(targetName(fault.place()), true, false));
      case DEAFEN -> links.addAll(links(targetName(fault.place()), false, true));
      case PARTITION -> links.addAll(linksAcrossPartition(fault.place()));
      case CUT_ONE_WAY ->
          links.add(cluster.network().link(targetName(fault.place()), targetName(fault.other())));
      default -> {
        links.add(cluster.network().link(targetName(fault.place()), targetName(fault.other())));
        links.add(cluster.network().link(targetName(fault.other()), targetName(fault.place())));
      }
    }
    links.forEach(Link::cut);
    scheduleEnd(fault, () -> links.forEach(Link::repair));
  }

  private void flap(Fault fault, long until) {
    if (stopped || world.now() >= until) {
      return;
    }
    List<Link> links = links(targetName(fault.place()), true, true);
    links.forEach(Link::cut);
    long period = Math.max(1_000_000, fault.amount());
    world.after(
        period,
        () -> {
          links.forEach(Link::repair);
          world.after(period, () -> flap(fault, until));
        });
  }

  /** Drops or delays the n-th message from now, where n is the fault's {@code amount}. */
  private void dropOrDelayMessage(Fault fault, long delayNanos) {
    cluster
        .network()
        .link(targetName(fault.place()), targetName(fault.other()))
        .single(Math.clamp(fault.amount(), 1, Integer.MAX_VALUE), delayNanos);
  }

  private void dropKind(Fault fault) {
    List<String> seen = cluster.network().namesSeen();
    if (seen.isEmpty()) {
      currentFault.addSkipReason("no messages have been sent yet");
      return;
    }
    // Random schedules are generated without knowing the protocol's message names. They use the
    // placeholder "no.N", where N is an index into the message types seen so far.
    String kind =
        fault.place().startsWith("no.")
            ? seen.get(Integer.parseInt(fault.place().substring(3)) % seen.size())
            : fault.place();
    List<Link> links = allLinks();
    links.forEach(link -> link.dropKind(kind));
    scheduleEnd(fault, () -> links.forEach(link -> link.passKind(kind)));
  }

  private void applyDiskFault(Fault fault) {
    forEachTarget(
        fault.place(),
        node -> {
          switch (fault.kind()) {
            case STALL_DISK -> node.disk().stallUntil(world.now() + fault.forNanos());
            case FAIL_SYNC -> node.disk().failNextSync();
            case FAIL_READ -> node.disk().failNextRead();
            case FILL_DISK -> { // A full disk must not halt the replica.
              node.disk().setFull(true);
              scheduleEnd(fault, () -> node.disk().setFull(false));
            }
            default -> damage(fault, node);
          }
        });
  }

  private void damage(Fault fault, SimNode node) {
    if (!tryAllowDiskDamage(node)) {
      skipDiskDamage(node);
      return;
    }
    node.expectHalt();
    switch (fault.kind()) {
      case ROT -> {
        SimRandom random = world.random("rot/" + fault.atNanos());
        long slot =
            Math.max(node.disk().base().slot() + 1, node.disk().lastSlot() - fault.amount());
        node.disk().rot(slot, random.below(1 << 20));
      }
      case ROT_SNAPSHOT -> node.disk().rotSnapshot();
      case LOSE_DISK -> {
        if (cluster.bucket() == null) {
          node.loseDisk();
        } else {
          // The replica can start with an empty disk, because its state is in the object store.
          node.wipe();
        }
        world.after(Math.max(1, fault.forNanos()), node::start);
      }
      default -> {
        node.crash();
        node.disk().loseTail((int) fault.amount());
        node.disk().loseNextTruncation((int) fault.amount());
        if (fault.kind() == FaultKind.LOSE_MARKER) {
          node.disk().loseMarker();
        }
        world.after(Math.max(1, fault.forNanos()), node::start);
      }
    }
  }

  /**
   * Replaces a replica's disk with an older copy. The fault is skipped unless every peer has seen
   * the replica restart since the copy was made, because the rollback could not be detected
   * otherwise.
   */
  private void rollBack(Fault fault, SimNode node) {
    if (!tryAllowDiskDamage(node)) {
      skipDiskDamage(node);
      return;
    }
    int copiedGeneration = node.generation();
    Oracle copiedLog = cluster.oracle();
    SimDisk.Copy copy = (fault.amount() == 1 ? new SimDisk() : node.disk()).copy();
    node.crash();
    node.start();
    world.after(
        Math.max(1, fault.forNanos()),
        () -> {
          boolean survivable =
              cluster.bucket() == null
                  ? node.isKnownToAll() && node.generation() == cluster.switches()
                  : copiedGeneration == cluster.switches();
          if (cluster.isOperated()) {
            survivable =
                survivable && copiedLog.equals(cluster.oracle()) && tryAllowDiskDamage(node);
          }
          if (node.isDead() || !survivable) {
            world.coverage().hit("fault.spared a disk");
            return;
          }
          node.putBack(copy);
          node.start();
          node.recoverOnceAside();
        });
  }

  /**
   * Corrupts either a log entry or the redundant copy of its header, but never both. The replica
   * must repair the damage without halting.
   */
  private void corruptEntry(Fault fault, SimNode node) {
    SimDisk disk = node.disk();
    long slot = Math.max(disk.base().slot() + 1, disk.lastSlot() - fault.amount());
    if (!hasMajorityQuorums() || !cluster.mayDamage(node.machine(), slot) || !disk.isWhole(slot)) {
      world.coverage().hit("fault.spared an entry");
      currentFault.addSkipReason(node.id() + " is skipped: too few intact copies would remain");
      return;
    }
    switch (fault.kind()) {
      case ROT_HEADER -> disk.rotHeader(slot);
      case MISDIRECT -> disk.misdirect(slot, slot == disk.lastSlot() ? slot - 1 : slot + 1);
      default -> {
        SimRandom random = world.random("rot-entry/" + fault.atNanos());
        disk.rotEntry(slot, random.below(1 << 20));
      }
    }
  }

  private void forEachTarget(String target, Consumer<SimNode> work) {
    for (String part : target.split("\\+")) {
      work.accept(cluster.node(NodeId.of(targetName(part))));
    }
  }

  /**
   * Resolves the target of a fault to a node name. The targets {@code leader} and {@code follower}
   * resolve to a replica that currently has that role.
   */
  private String targetName(String target) {
    String name = resolveTarget(target);
    if (!name.equals(target)) {
      currentFault.addTarget(name);
    }
    return name;
  }

  private String resolveTarget(String target) {
    SimNode leader = cluster.leader();
    List<NodeId> fallbacks = cluster.members().isEmpty() ? cluster.machines() : cluster.members();
    if (target.equals("leader")) {
      return leader == null ? fallbacks.getFirst().value() : leader.machine().value();
    }
    if (target.equals("follower")) {
      for (SimNode node : cluster.nodes()) {
        if (node != leader && node.isUp()) {
          return node.machine().value();
        }
      }
      return fallbacks.getLast().value();
    }
    return cluster.inPlaceOf(target);
  }

  private List<Link> links(String node, boolean outgoing, boolean incoming) {
    List<Link> links = new ArrayList<>();
    for (NodeId peer : cluster.machines()) {
      if (!peer.value().equals(node)) {
        if (outgoing) {
          links.add(cluster.network().link(node, peer.value()));
        }
        if (incoming) {
          links.add(cluster.network().link(peer.value(), node));
        }
      }
    }
    return links;
  }

  private List<Link> allLinks() {
    List<Link> links = new ArrayList<>();
    cluster.machines().forEach(node -> links.addAll(links(node.value(), true, false)));
    return links;
  }

  private List<Link> linksAcrossPartition(String targets) {
    List<String> side = Arrays.stream(targets.split("\\+")).map(this::targetName).toList();
    List<Link> links = new ArrayList<>();
    for (NodeId from : cluster.machines()) {
      for (NodeId to : cluster.machines()) {
        if (side.contains(from.value()) != side.contains(to.value())) {
          links.add(cluster.network().link(from.value(), to.value()));
        }
      }
    }
    return links;
  }
}
