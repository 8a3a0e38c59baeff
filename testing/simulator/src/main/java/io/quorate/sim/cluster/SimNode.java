// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Backend;
import io.quorate.core.port.EffectHost;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.replica.ReplicaStorage;
import io.quorate.core.verify.PeerCodec;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.disk.SimSnapshotStore;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.net.SimTransport;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.objectstore.SimObjectStore;
import io.quorate.sim.oracle.CoreObserver;
import io.quorate.sim.oracle.ObservedBackend;
import io.quorate.sim.oracle.ProtocolInvariant;
import io.quorate.sim.outside.EffectCalls;
import io.quorate.sim.outside.Receiver;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.SimulatedCrash;
import io.quorate.sim.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One machine: a disk and a clock that stay, and replicas that come and go on it, one at a time.
 * What runs is {@link Replica}, the class that ships.
 */
public final class SimNode implements VirtualHost.Machine {
  private static final long RESTART_MEAN_NANOS = 1_000_000_000;
  private static final long CONNECT_EVERY_NANOS = 200_000_000;

  private final SimCluster cluster;
  private final World world;
  private final NodeId id;
  private final SimDisk disk;
  private final SimClock clock;
  private final SimRandom random;
  private final SimRandom verifierRandom;
  private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
  private int incarnation;
  private CrashSwitch power = new CrashSwitch();
  private @Nullable VirtualHost host;
  private @Nullable SimTransport transport;
  private @Nullable SimObjectStore store;
  private @Nullable Replica replica;
  private @Nullable ReplicaCore core;
  private @Nullable StateMachine stateMachine;
  private boolean paused;
  private boolean ioGoesOn;
  private boolean dead;
  private boolean mayHalt;
  private boolean staysHalted;
  private ApplyOptions applyOptions = ApplyOptions.DEFAULT;
  private int codeVersion;
  private boolean rolledBack;
  private boolean gone;
  private @Nullable Membership members;
  private List<ServerCalls> connections = new ArrayList<>();

  SimNode(SimCluster cluster, NodeId id, SimDisk disk, SimClock clock) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.id = id;
    this.disk = disk;
    this.clock = clock;
    this.random = world.random("node/" + id);
    this.verifierRandom = world.random("verifier/" + id);
    cluster.network().attach(id, this::arrive);
  }

  /** Name of the replica. */
  public NodeId id() {
    return id;
  }

  /** The disk, which survives everything. */
  public SimDisk disk() {
    return disk;
  }

  /** The machine's clocks. */
  public SimClock clock() {
    return clock;
  }

  /** Whether a replica runs here, halted or not. */
  public boolean isUp() {
    return replica != null;
  }

  /** Whether a replica runs here that did not halt, and is not frozen. */
  public boolean isLive() {
    Replica running = replica;
    return running != null && running.haltReason() == null && !paused;
  }

  /** Whether the disk is damaged so that no replica can start here any more. */
  public boolean isDead() {
    return dead;
  }

  /** Whether the replica was removed from the group, and its machine is switched off. */
  public boolean isGone() {
    return gone;
  }

  /** Whether it founded the group with others. */
  public boolean isFounder() {
    return cluster.isFounder(id);
  }

  /** Returns true if the replica's process is paused. */
  public boolean isPaused() {
    return paused;
  }

  /** The state machine of the running replica. */
  public @Nullable StateMachine stateMachine() {
    return stateMachine;
  }

  /** The core's picture of itself at this instant; null while nothing runs. */
  public @Nullable ReplicaStatus status() {
    ReplicaCore running = core;
    return running == null || replica == null ? null : running.status();
  }

  /** What an operator sees; null while nothing runs. */
  public @Nullable ReplicaReport report() {
    Replica running = replica;
    return running == null ? null : running.door().report();
  }

  /** Whether it leads, as far as it knows. */
  public boolean isLeader() {
    ReplicaStatus status = status();
    return isLive() && status != null && status.role() == Role.LEADER;
  }

  /** Last slot that it knows is committed; 0 while nothing runs. */
  public long commitSlot() {
    ReplicaStatus status = status();
    return status == null ? 0 : status.commitSlot();
  }

  private void onLeave(List<ProtocolInvariant> rules, NodeId to, ProtocolMessage message) {
    for (ProtocolInvariant rule : rules) {
      rule.onLeave(id, to, message);
      rule.onPromise(id, to, message, disk.hardState());
    }
  }

  /** Starts a replica on what the disk holds; does nothing if one runs. */
  public void start() {
    if (replica != null || dead || gone) {
      return;
    }
    incarnation++;
    List<NodeId> founders = cluster.isFounder(id) ? cluster.members() : List.of();
    power = new CrashSwitch();
    CrashSwitch ownPower = power;
    SimRandom own = random.child("incarnation/" + incarnation);
    VirtualHost ownHost = new VirtualHost(world, clock, this);
    host = ownHost;
    // What a replica without its memory would do breaks every rule; nobody may listen to it.
    List<ProtocolInvariant> rules = rolledBack ? List.of() : cluster.protocolInvariants();
    CoreObserver watching = new CoreObserver(world, cluster.oracle(), id, rules);
    Membership ownMembers =
        cluster.backend().needs().objects()
            ? Membership.registered(id, own.child("start").nextLong())
            : Membership.read(disk.members(), id, founders, own.child("start").nextLong());
    members = ownMembers;
    StateMachine machine = cluster.newStateMachine(id);
    stateMachine = machine;
    codeVersion = cluster.deployments().versionOf(id);
    SimTransport ownTransport =
        new SimTransport(
            world,
            cluster.network(),
            id,
            new PeerCodec(cluster.backend().codec()),
            ownPower,
            (to, message) -> onLeave(rules, to, message));
    transport = ownTransport;
    if (cluster.bucket() != null) {
      ownTransport.knowsOnly(founders);
    }
    world.tell(
        TraceKind.LIFE,
        id.value(),
        null,
        incarnation == 1 ? "starts" : "starts again",
        incarnation);
    Replica.Parts parts =
        new Replica.Parts(
            new Seat(cluster.group(), id, founders, id + ":1", own.child("core")),
            new ObservedBackend(cluster.backend(), watching, made -> core = made),
            machine,
            new ReplicaStorage(
                new SimLogStore(
                    disk,
                    ownPower,
                    own.child("disk"),
                    (write, discarded) -> cluster.oracle().onDurable(id, write, discarded)),
                new SimSnapshotStore(disk, ownPower),
                openStore(ownPower),
                ownMembers,
                disk.results()),
            ownTransport,
            clock,
            ownHost,
            cluster.settings().limitsOf(id, cluster.options().limits()),
            cluster.options().sessionLimits(),
            new ConsensusMetrics(),
            new HaltWatch(this, world, cluster.oracle()),
            effects(ownPower),
            null,
            applyOptions);
    try {
      replica = Replica.start(parts);
      connect(incarnation);
    } catch (StorageFault fault) {
      world.coverage().hit("disk.start refused");
      world.tell(TraceKind.LIFE, id.value(), null, "cannot start: " + fault.getMessage(), 0);
      forget();
      if (redeployIfTooOld(String.valueOf(fault.getMessage()))) {
        world.after(1 + random.exponential(RESTART_MEAN_NANOS), this::start);
        return;
      }
      dead = true;
      if (!cluster.isExpendable(id)) {
        world.fail(id + " cannot start on an undamaged disk: " + fault.getMessage());
      }
    } catch (SimulatedCrash cut) {
      forget();
      disk.losePower();
    }
  }

  /** Greets the others until all were met; and again where members may end their connections. */
  private void connect(int started) {
    SimTransport own = transport;
    if (incarnation != started || own == null || replica == null) {
      return;
    }
    boolean all = true;
    for (SimNode other : cluster.nodes()) {
      SimTransport there = other.transport;
      if (other != this && !other.gone) {
        boolean reached =
            there != null
                && other.replica != null
                && !paused
                && !other.paused
                && !cluster.network().link(id.value(), other.id.value()).isCut()
                && !cluster.network().link(other.id.value(), id.value()).isCut();
        all &= reached && own.connect(other.id, there);
      }
    }
    if ((!all || cluster.expectsChanges()) && !isAside()) {
      world.after(CONNECT_EVERY_NANOS, () -> connect(started));
    }
  }

  private EffectHost effects(CrashSwitch ownPower) {
    Receiver called = cluster.receiver();
    int own = incarnation;
    Consumer<Runnable> process =
        news -> {
          if (incarnation == own) {
            enter(door -> news.run());
          }
        };
    return called == null
        ? EffectHost.NONE
        : new EffectCalls(id, called, ownPower, world, clock, process);
  }

  private ObjectStore openStore(CrashSwitch ownPower) {
    SimBucket bucket = cluster.bucket();
    if (bucket == null) {
      return ObjectStore.NONE;
    }
    SimObjectStore opened = bucket.open(id, incarnation, ownPower);
    store = opened;
    return opened;
  }

  /** Cuts the power, and puts an empty disk in the place of the old one. */
  public void wipe() {
    crash();
    world.coverage().hit("node.wiped");
    disk.wipe();
    rolledBack = cluster.bucket() == null;
    dead = false;
  }

  /** Cuts the power, and puts an older copy of the disk in its place. */
  public void putBack(SimDisk.Copy copy) {
    crash();
    world.coverage().hit("node.old copy");
    disk.putBack(copy);
    rolledBack = cluster.bucket() == null;
    dead = false;
  }

  /** Whether the replica takes no part, because it met one that knew it with more memory. */
  public boolean isAside() {
    Membership known = members;
    return replica != null && known != null && known.aside() != null;
  }

  /**
   * Whether it lost its disk and cannot tell if it was removed: nobody talks to it, and it waits.
   */
  public boolean hasForgotten() {
    Membership known = members;
    return known != null && known.hasForgotten();
  }

  /** Returns what the running replica knows of its group; null if it does not run. */
  public @Nullable Membership membership() {
    return replica == null || paused ? null : members;
  }

  /** Returns true if this machine was started to join the group, and has not been added. */
  boolean waitsToJoin() {
    Membership known = members;
    return known != null && !known.isMember();
  }

  /** Whether all others remember the present start of this one. */
  public boolean isKnownToAll() {
    Membership known = members;
    return known != null
        && cluster.nodes().stream()
            .allMatch(node -> node == this || (node.members != null && node.members.knows(known)));
  }

  /**
   * Does what an operator does for a replica that stands aside, as soon as it does: a new disk, if
   * the protocol can recover on one, otherwise it stays away for good.
   */
  public void recoverOnceAside() {
    if (!rolledBack || dead) {
      return;
    }
    if (!isAside()) {
      world.after(RESTART_MEAN_NANOS, this::recoverOnceAside);
      return;
    }
    try {
      cluster.backend().afterLostDisk(cluster.members().size());
    } catch (Backend.CannotRecover e) {
      crash();
      dead = true;
      return;
    }
    loseDisk();
    start();
  }

  /**
   * Cuts the power, and puts a new disk in the place of the old one, prepared for a replica that
   * must recover.
   */
  public void loseDisk() {
    crash();
    world.coverage().hit("node.disk lost");
    try {
      disk.lose(cluster.backend().afterLostDisk(cluster.members().size()));
      Membership.writeAfterLostDisk(
          disk.members(), cluster.members(), clock.now().wallNanos() / 1_000_000_000);
    } catch (Backend.CannotRecover e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
    rolledBack = false;
    dead = false;
  }

  /** Cuts the power between two events: what was not synced is gone. */
  public void crash() {
    end();
    disk.losePower();
  }

  /** Switches the machine off for good. */
  public void retire() {
    gone = true;
    crash();
  }

  private void end() {
    if (replica == null) {
      return;
    }
    world.coverage().hit("node.crash");
    world.tell(TraceKind.LIFE, id.value(), null, "crashes", 0);
    forget();
  }

  /** Connections break; most of the others hear of it, as {@code chance} decides. */
  public void breakConnections(SimRandom chance) {
    for (SimNode other : cluster.nodes()) {
      if (other != this && chance.chance(0.8)) {
        world.after(chance.below(500_000), () -> other.loseConnection(id));
      }
    }
  }

  /** The connection to another replica breaks, whether that one lives or not. */
  public void loseConnection(NodeId peer) {
    if (paused) {
      deferred.add(() -> loseConnection(peer));
      return;
    }
    SimTransport own = transport;
    if (own != null && replica != null) {
      guarded(() -> own.breakConnection(peer));
    }
  }

  /** Cuts the power inside the {@code calls}-th effect from now, from 1. */
  public void crashWithin(int calls) {
    if (replica != null) {
      power.arm(calls);
    }
  }

  /** Stops the process; the rest of the world goes on, and so may a sync that has begun. */
  public void pause(boolean ioGoesOn) {
    if (replica != null && !paused) {
      paused = true;
      this.ioGoesOn = ioGoesOn;
      world.tell(TraceKind.LIFE, id.value(), null, "freezes", 0);
      VirtualHost running = host;
      if (running != null) {
        running.pause(this::isInsideTurn);
      }
    }
  }

  private boolean isInsideTurn() {
    boolean inside = random.chance(0.7);
    if (inside) {
      world.coverage().hit("node.frozen inside a turn");
    }
    return inside;
  }

  /** Lets the process go on, as if no time had passed for it. */
  public void resume() {
    if (!paused) {
      return;
    }
    paused = false;
    world.coverage().hit("node.resumed");
    world.tell(TraceKind.LIFE, id.value(), null, "thaws", 0);
    VirtualHost running = host;
    if (running != null) {
      running.resume(() -> random.below(200_000));
    }
    while (!deferred.isEmpty()) {
      world.after(random.below(50_000), deferred.removeFirst()::run);
    }
  }

  /** From now on a halt is what the schedule asked for; without this it fails the run. */
  public void expectHalt() {
    mayHalt = true;
  }

  /** Allows a halt, after which the process stays as it is instead of being restarted. */
  public void expectHaltWithoutRestart() {
    mayHalt = true;
    staysHalted = true;
  }

  /** Returns why the running replica has halted; null if it has not, or if none runs. */
  public @Nullable String haltReason() {
    Replica running = replica;
    return running == null ? null : running.haltReason();
  }

  /** Sets the {@code state-machine} settings. They take effect at the replica's next start. */
  public void useApplyOptions(ApplyOptions options) {
    applyOptions = options;
  }

  /**
   * Installs the newest code and returns true if the replica stopped because its own is too old.
   */
  boolean redeployIfTooOld(String reason) {
    boolean tooOld = cluster.deployments().isTooOld(codeVersion, reason);
    if (tooOld) {
      cluster.deployments().redeploy(id);
    }
    return tooOld;
  }

  private void forget() {
    power.kill();
    VirtualHost running = host;
    if (running != null) {
      running.cut();
    }
    SimTransport own = transport;
    if (own != null) {
      own.close();
    }
    SimObjectStore ownStore = store;
    if (ownStore != null) {
      ownStore.abandon();
    }
    List<ServerCalls> lost = connections;
    connections = new ArrayList<>();
    lost.forEach(ServerCalls::breakConnection);
    host = null;
    transport = null;
    store = null;
    replica = null;
    core = null;
    stateMachine = null;
    paused = false;
    deferred.clear();
  }

  private void arrive(NodeId from, SimNetwork.Frame frame) {
    if (paused) {
      deferred.add(() -> arrive(from, frame));
      return;
    }
    SimTransport own = transport;
    if (own != null && replica != null) {
      guarded(() -> own.deliver(from, frame));
    }
  }

  /**
   * Lets a caller in.
   *
   * @return false if nobody is there to answer
   */
  boolean enter(Consumer<ReplicaDoor> call) {
    Replica running = replica;
    if (running == null) {
      return false;
    }
    if (paused) {
      deferred.add(() -> enter(call));
      return true;
    }
    guarded(() -> call.accept(running.door()));
    return true;
  }

  /** Asks the replica for something that no client could; false if nobody is there. */
  public boolean ask(Consumer<ReplicaDoor> call) {
    return enter(call);
  }

  /** An operator's command, whose answer nobody waits for. */
  public void order(AdminCommand command) {
    enter(door -> door.admin(command, new Unheard(), 0));
  }

  private static final class Unheard implements ReplySink {
    @Override
    public void done(long tag, long index, long epoch, byte[] result) {}

    @Override
    public void refused(long tag, Refusal refusal) {}

    @Override
    public void flush() {}
  }

  void connect(ServerCalls connection) {
    connections.add(connection);
  }

  long oldestOpenCallNanos() {
    if (replica == null) {
      return Long.MAX_VALUE;
    }
    return connections.stream().mapToLong(ServerCalls::oldestNanos).min().orElse(Long.MAX_VALUE);
  }

  int incarnation() {
    return incarnation;
  }

  private void guarded(Runnable work) {
    try {
      work.run();
    } catch (SimulatedCrash cut) {
      onPowerCut(cut);
    } catch (RuntimeException bug) {
      world.fail(id + " throws at its caller: " + Thrown.describe(bug));
    }
  }

  @Override
  public long delayNanos(String actor) {
    ClusterOptions options = cluster.options();
    if (actor.endsWith("-verify")) {
      return 1_000 + verifierRandom.exponential(options.turnMeanNanos());
    }
    if (actor.endsWith("-log") || actor.endsWith("-snapshot")) {
      return options.syncLeastNanos() + random.exponential(options.syncMeanNanos());
    }
    if (actor.endsWith("-catch-up")) {
      return options.syncLeastNanos() / 4 + random.exponential(options.syncMeanNanos() / 4 + 1);
    }
    return 1_000 + random.exponential(options.turnMeanNanos());
  }

  @Override
  public long heldUntilNanos(String actor) {
    boolean writes = actor.endsWith("-log") || actor.endsWith("-snapshot");
    return writes ? disk.stalledUntilNanos() : 0;
  }

  @Override
  public boolean frozen(String actor) {
    if (!paused) {
      return false;
    }
    if (ioGoesOn && actor.endsWith("-log")) {
      ioGoesOn = false; // the one sync that had begun
      return false;
    }
    return true;
  }

  @Override
  public void onPowerCut(SimulatedCrash cut) {
    if (replica != null || host != null) {
      world.coverage().hit("node.crash inside a turn");
      world.tell(TraceKind.LIFE, id.value(), null, "crashes at: " + cut.getMessage(), 0);
      forget();
      disk.losePower();
      cluster.onCrashed(this);
    }
  }

  @Override
  public void onFailure(String actor, Throwable failure) {
    if (failure instanceof StorageFault) {
      world.coverage().hit("node.halted by storage");
      return;
    }
    world.fail(actor + " failed: " + Thrown.describe(failure));
  }

  /** Whether the schedule asked for a halt. */
  boolean mayHalt() {
    return mayHalt;
  }

  /** Whether its disk is an older one than the replica, so that it has forgotten something. */
  boolean isRolledBack() {
    return rolledBack;
  }

  /** The replica was removed from its group: the machine is of no more use. */
  void switchOff() {
    gone = true;
    world.after(0, this::crash);
  }

  /** The process has halted, and is started again; the machine and its memory go on. */
  void restartSoon() {
    int halted = incarnation;
    world.after(
        1 + random.exponential(RESTART_MEAN_NANOS),
        () -> {
          if (incarnation == halted && replica != null && !staysHalted) {
            end();
            start();
          }
        });
  }
}
