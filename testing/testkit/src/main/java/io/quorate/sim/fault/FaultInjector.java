// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.net.Link;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.objectstore.SimRequest;
import io.quorate.sim.objectstore.StoreFaults;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLine;
import io.quorate.sim.workload.KvWorkload;
import io.quorate.sim.workload.ScriptClient;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Applies a fault schedule to a cluster. */
public final class FaultInjector {
  /** The trace text of a fault, which is formatted after its targets were resolved or skipped. */
  private record Traced(Fault fault, Set<String> details) {
    @Override
    public String toString() {
      return fault + (details.isEmpty() ? "" : " (" + String.join("; ", details) + ")");
    }
  }

  private final World world;
  private final MembershipChanger operator;
  private final MemberMover mover;
  private final SimCluster cluster;
  private final TriggerMonitor triggers;
  private final SimWorkload workload;

  /** The targets of the current fault, and the reasons for skipping any. */
  private Set<String> details = new LinkedHashSet<>();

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

  /** Creates a fault on one machine that starts now, and lasts for a time or until it is healed. */
  Fault now(FaultKind kind, SimNode node, long amount, long forNanos) {
    String target = kind.places() == 0 ? "-" : node.machine().value();
    return new Fault(kind, world.now(), target, "-", amount, forNanos);
  }

  /** Ends all active faults and cancels future ones. */
  public void stop() {
    stopped = true;
    world.traceFault(TraceLine.END_OF_FAULTS);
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
    injected++;
    world.coverage().hit("fault." + fault.kind().word());
    details = new LinkedHashSet<>();
    world.trace(TraceKind.FAULT, "world", new Traced(fault, details), fault.kind().ordinal());
    execute(fault);
    // Later actions, such as ending the fault, must not add details to its trace line.
    details = new LinkedHashSet<>();
  }

  private void execute(Fault fault) {
    String place = fault.place();
    long amount = fault.amount();
    switch (fault.kind()) {
      case CRASH -> onRunning(fault, node -> crash(fault, node));
      case CRASH_WITHIN -> onRunning(fault, node -> node.crashWithin((int) Math.max(1, amount)));
      case PAUSE ->
          onRunning(fault, node -> during(fault, () -> node.pause(amount == 1), node::resume));
      case RESTART -> onEach(fault, SimNode::start);
      case RESUME -> onEach(fault, SimNode::resume);
      case DEPLOY -> onEach(fault, node -> deploy(fault, node));
      case ISOLATE -> cut(fault, links(targetName(place), true, true));
      case MUTE -> cut(fault, links(targetName(place), true, false));
      case DEAFEN -> cut(fault, links(targetName(place), false, true));
      case PARTITION -> cut(fault, linksAcrossPartition(place));
      case CUT_ONE_WAY -> cut(fault, List.of(link(fault)));
      case CUT, CUT_CLIENT -> cut(fault, bothLinks(fault));
      case RECONNECT -> bothLinks(fault).forEach(Link::heal);
      case FLAP -> flap(fault, world.now() + fault.forNanos());
      case CLOG -> during(fault, List.of(link(fault)), Link::clog, Link::unclog);
      case HOLD_UP -> holdUp(fault, targetName(place));
      case SLOW ->
          during(
              fault,
              links(targetName(place), true, true),
              link -> link.slow(amount),
              link -> link.slow(-amount));
      case LOSE -> {
        List<Link> links = allLinks();
        raiseRate(fault, rate -> links.forEach(link -> link.lose(rate)));
      }
      case DROP_KIND -> dropKind(fault);
      case DROP -> link(fault).single(Math.clamp(amount, 1, Integer.MAX_VALUE), Link.LOST);
      case DELAY -> link(fault).single(Math.clamp(amount, 1, Integer.MAX_VALUE), fault.forNanos());
      case RESET -> onEach(fault, node -> breakConnections(fault, node));
      case STALL_DISK -> onDisks(fault, disk -> disk.stallUntil(world.now() + fault.forNanos()));
      case FAIL_SYNC -> onDisks(fault, SimDisk::failNextSync);
      case FAIL_READ -> onDisks(fault, SimDisk::failNextRead);
      case FILL_DISK ->
          onDisks(
              fault, disk -> during(fault, () -> disk.setFull(true), () -> disk.setFull(false)));
      case ROT, ROT_SNAPSHOT, LOSE_TAIL, LOSE_MARKER, LOSE_DISK ->
          onEach(fault, node -> damage(fault, node));
      case ROT_ENTRY, ROT_HEADER, MISDIRECT -> onEach(fault, node -> corruptEntry(fault, node));
      case ROLL_BACK -> onEach(fault, node -> rollBack(fault, node));
      case WIPE -> wipe(fault);
      case STEP_CLOCK -> onEach(fault, node -> node.clock().step(amount));
      case DRIFT -> onEach(fault, node -> node.clock().setRate(amount));
      case ADD, ADD_LEARNER, REMOVE, REPLACE, CHANGE_MEMBERS -> operator.apply(fault);
      case MOVE -> onEach(fault, node -> move(fault, node));
      case REUSE_IP -> onEach(fault, taker -> reuseIp(fault, taker));
      case OTHER_GROUP -> onEach(fault, new ForeignGroupInjector(cluster, amount)::connectTo);
      case WRITE -> script(fault).put(null, Long.parseLong(place));
      case WRITE_TO -> onEach(fault, node -> script(fault).put(node, amount));
      case READ -> script(fault).read(null);
      case READ_FROM -> onEach(fault, script(fault)::read);
      case INCREMENT -> script(fault).increment(null);
      case INCREMENT_AT -> onEach(fault, script(fault)::increment);
      case SNAPSHOT -> onRunning(fault, node -> node.order(new AdminCommand.TakeSnapshot()));
      case HEAL -> heal();
      case OPERATE ->
          throw new IllegalArgumentException("\"operate\" requires \"features operator\"");
      case ELECTION_STORM -> startStorm(fault);
      default -> applyStoreFault(fault, requireBucket(fault));
    }
  }

  private void applyStoreFault(Fault fault, SimBucket bucket) {
    StoreFaults faults = bucket.faults();
    String place = fault.place();
    long amount = fault.amount();
    switch (fault.kind()) {
      case STORE_OUTAGE -> during(fault, faults::outageBegins, faults::outageEnds);
      case STORE_FULL -> during(fault, faults::fill, faults::empty);
      case STORE_DENY -> during(fault, List.of(place), faults::deny, faults::admit);
      case STORE_CUT ->
          during(fault, List.of(NodeId.of(targetName(place))), faults::cut, faults::repair);
      case STORE_RECONNECT -> onEach(fault, node -> faults.repair(node.machine()));
      case STORE_SLOW ->
          during(fault, () -> faults.slow(place, amount), () -> faults.fast(place, amount));
      case STORE_THROTTLE -> during(fault, () -> faults.throttle(amount), () -> faults.throttle(0));
      case STORE_ERROR -> raiseRate(fault, faults::err);
      case STORE_LOSE -> raiseRate(fault, faults::lose);
      case STORE_LATE -> raiseRate(fault, faults::delayBeyondTimeout);
      case STORE_CONFLICT -> raiseRate(fault, faults::conflict);
      case STORE_LOSE_ANSWER -> faults.loseNextAnswer();
      case STORE_HOLD -> {
        Predicate<SimRequest> held =
            request -> request.mutates() && (place.equals("any") || place.equals(request.word()));
        scheduleEnd(fault, bucket.hold(held, (int) Math.max(1, amount))::release);
      }
      default -> throw new IllegalArgumentException(fault.kind() + " has no effect yet");
    }
  }

  private void during(Fault fault, Runnable begin, Runnable end) {
    begin.run();
    scheduleEnd(fault, end);
  }

  private <T> void during(Fault fault, List<T> targets, Consumer<T> begin, Consumer<T> end) {
    during(fault, () -> targets.forEach(begin), () -> targets.forEach(end));
  }

  private void raiseRate(Fault fault, Consumer<Double> add) {
    double rate = fault.amount() / 1000.0;
    during(fault, () -> add.accept(rate), () -> add.accept(-rate));
  }

  /**
   * Wipes replicas whose log is in the object store. During a backend switch this counts as a lost
   * disk, because the replica may have to recover before it can vote in the next backend.
   */
  private void wipe(Fault fault) {
    var _ = requireBucket(fault); // Otherwise the wipe would lose data.
    if (cluster.bucket() == null) {
      details.add("the current backend stores its log on local disks");
      return;
    }
    onEach(
        fault,
        node -> {
          if (node.isReserved() || cluster.isOperated()) {
            if (sparesDisk(node)) {
              return;
            }
            world.coverage().hit("switch.wiped during a switch");
          }
          during(fault, node::wipe, node::start);
        });
  }

  private boolean sparesDisk(SimNode node) {
    boolean spared = !tryAllowDiskDamage(node);
    if (spared) {
      world.coverage().hit("fault.spared a disk");
      details.add(node.id() + " is skipped: too few intact disks would remain");
    }
    return spared;
  }

  private void move(Fault fault, SimNode node) {
    if (mover.tryMove(node, fault.amount())) {
      breakConnections(fault, node);
      scheduleEnd(fault, node::start);
    } else {
      details.add(
          node.id()
              + " is skipped: a move needs a leader, two voters and no other change in progress");
    }
  }

  private void reuseIp(Fault fault, SimNode taker) {
    forEachTarget(
        fault.other(),
        holder -> {
          mover.reuseIp(taker, holder, fault.amount());
          scheduleEnd(fault, taker::start);
          scheduleEnd(fault, holder::start);
        });
  }

  private void startStorm(Fault fault) {
    if (storm != null) {
      storm.stop();
    }
    storm = new ElectionStormInjector(cluster, new SimRandom(fault.amount()), this);
    during(fault, storm::start, storm::stop);
  }

  /** Allows an election storm to wipe a disk. Returns false if the group cannot tolerate that. */
  boolean tryAllowDiskLoss(SimNode node) {
    return (cluster.oracle().traits().repairs() || cluster.bucket() != null)
        && tryAllowDiskDamage(node);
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

  private ScriptClient script(Fault fault) {
    if (workload instanceof KvWorkload kv) {
      return kv.script();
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

  private void scheduleEnd(Fault fault, Runnable end) {
    if (fault.forNanos() > 0) {
      afterUnlessStopped(fault.forNanos(), end);
    }
  }

  private void afterUnlessStopped(long delayNanos, Runnable action) {
    world.after(
        delayNanos,
        () -> {
          if (!stopped) {
            action.run();
          }
        });
  }

  private void holdUp(Fault fault, String node) {
    List<Link> links = links(node, false, true);
    links.forEach(Link::clog);
    cluster.holdUp(NodeId.of(node));
    endAfterLeaderChange(
        fault, node, world.now() + fault.forNanos(), () -> links.forEach(Link::unclog));
  }

  /** Ends a fault after a replica other than {@code node} becomes leader, or at the deadline. */
  private void endAfterLeaderChange(Fault fault, String node, long untilNanos, Runnable end) {
    SimNode leader = cluster.leader();
    boolean leaderChanged = leader != null && !leader.machine().value().equals(node);
    if (stopped) {
      return;
    }
    if (leaderChanged || world.now() >= untilNanos) {
      afterUnlessStopped(leaderChanged ? fault.amount() : 0, end);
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

  private void crash(Fault fault, SimNode node) {
    node.crash();
    // Half of all crashes close the connections, as when a process is killed. The others leave
    // them open, as when a machine loses power.
    if (fault.atNanos() / 1_000_000 % 2 == 0) {
      breakConnections(fault, node);
    }
    scheduleEnd(fault, node::start);
  }

  private void cut(Fault fault, List<Link> links) {
    during(fault, links, Link::cut, Link::repair);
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

  private void dropKind(Fault fault) {
    List<String> seen = cluster.network().namesSeen();
    if (seen.isEmpty()) {
      details.add("no messages have been sent yet");
      return;
    }
    // Random schedules are generated without knowing the protocol's message names. They use the
    // placeholder "no.N", where N is an index into the message types seen so far.
    String kind =
        fault.place().startsWith("no.")
            ? seen.get(Integer.parseInt(fault.place().substring(3)) % seen.size())
            : fault.place();
    during(fault, allLinks(), link -> link.dropKind(kind), link -> link.passKind(kind));
  }

  private void damage(Fault fault, SimNode node) {
    if (sparesDisk(node)) {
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
    if (sparesDisk(node)) {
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
      details.add(node.id() + " is skipped: too few intact copies would remain");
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

  private void onEach(Fault fault, Consumer<SimNode> work) {
    forEachTarget(fault.place(), work);
  }

  private void onRunning(Fault fault, Consumer<SimNode> work) {
    onEach(
        fault,
        node -> {
          if (!node.isUp()) {
            details.add(node.id() + " is not running");
          }
          work.accept(node);
        });
  }

  private void onDisks(Fault fault, Consumer<SimDisk> work) {
    onEach(fault, node -> work.accept(node.disk()));
  }

  private Link link(Fault fault) {
    return cluster.network().link(targetName(fault.place()), targetName(fault.other()));
  }

  private List<Link> bothLinks(Fault fault) {
    return List.of(
        link(fault), cluster.network().link(targetName(fault.other()), targetName(fault.place())));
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
      details.add(name);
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
