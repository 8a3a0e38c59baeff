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
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.replica.ReplicaStorage;
import io.quorate.core.verify.PeerCodec;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.disk.SimSnapshotStore;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.net.SimTransport;
import io.quorate.sim.objectstore.SimObjectStore;
import io.quorate.sim.oracle.CoreObserver;
import io.quorate.sim.oracle.InstrumentedBackend;
import io.quorate.sim.oracle.ProtocolInvariant;
import io.quorate.sim.outside.Receiver;
import io.quorate.sim.outside.SimEffectHost;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.SimulatedCrash;
import io.quorate.sim.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine. It runs one incarnation of the production {@link Replica} at a time. Its
 * disk and clock survive restarts.
 */
public final class SimNode implements SimActorHost.HostMachine {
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
  private @Nullable SimActorHost host;
  private @Nullable SimTransport transport;
  private @Nullable SimObjectStore store;
  private @Nullable ReplicaProcess replica;
  private @Nullable ReplicaCore core;
  private @Nullable StateMachine stateMachine;
  private boolean paused;
  private boolean ioContinues;
  private boolean dead;
  private boolean mayHalt;
  private boolean staysHalted;
  private ApplyOptions applyOptions = ApplyOptions.DEFAULT;
  private int codeVersion;
  private boolean rolledBack;
  private boolean gone;
  private boolean leaving;
  private int reservedFor;
  private int generation;
  private @Nullable Membership members;
  private List<ServerConnection> connections = new ArrayList<>();

  /** The resources of one process, which all of its backends share. */
  record Incarnation(
      CrashSwitch power,
      SimRandom random,
      SimActorHost host,
      StateMachine machine,
      ConsensusMetrics metrics) {}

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

  /** Returns the replica's ID. */
  public NodeId id() {
    return id;
  }

  /** Returns the disk, which survives crashes. */
  public SimDisk disk() {
    return disk;
  }

  /** Returns the machine's clocks. */
  public SimClock clock() {
    return clock;
  }

  /** Returns true if the replica's process exists, even if it has halted. */
  public boolean isUp() {
    return replica != null;
  }

  /** Returns true if the replica is running and is neither halted nor paused. */
  public boolean isLive() {
    ReplicaProcess running = replica;
    return running != null && running.haltReason() == null && !paused;
  }

  /** Returns true if the disk is too damaged for a replica to start. */
  public boolean isDead() {
    return dead;
  }

  /** Returns true if the replica was removed from the group and its machine was decommissioned. */
  public boolean isGone() {
    return gone;
  }

  /** Returns true if the replica is an initial member of the group. */
  public boolean isFounder() {
    return cluster.isFounder(id);
  }

  /** Returns true if the replica's process is paused. */
  public boolean isPaused() {
    return paused;
  }

  /** Returns the state machine of the running replica. */
  public @Nullable StateMachine stateMachine() {
    return stateMachine;
  }

  /** Returns the core's current status, or null if the replica is down. */
  public @Nullable ReplicaStatus status() {
    ReplicaCore running = core;
    return running == null || replica == null ? null : running.status();
  }

  /** Returns the report that an operator would see, or null if the replica is down. */
  public @Nullable ReplicaReport report() {
    ReplicaProcess running = replica;
    return running == null ? null : running.gateway().report();
  }

  /** Returns true if the replica is live and considers itself the leader. */
  public boolean isLeader() {
    ReplicaStatus status = status();
    return isLive() && status != null && status.role() == Role.LEADER;
  }

  /** Returns the replica's commit slot, or 0 if it is down. */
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

  /** Starts a replica from the disk's contents. Does nothing if one is running. */
  public void start() {
    if (replica != null || dead || gone) {
      return;
    }
    incarnation++;
    power = new CrashSwitch();
    SimRandom own = random.child("incarnation/" + incarnation);
    SimActorHost ownHost = new SimActorHost(world, clock, this);
    host = ownHost;
    StateMachine machine = cluster.newStateMachine(id);
    stateMachine = machine;
    codeVersion = cluster.deployments().versionOf(id);
    world.tell(
        TraceKind.LIFE,
        id.value(),
        null,
        incarnation == 1 ? "starts" : "starts again",
        incarnation);
    try {
      replica =
          cluster.launch(
              this, new Incarnation(power, own, ownHost, machine, new ConsensusMetrics()));
      connect(transport);
    } catch (StorageFault fault) {
      world.coverage().hit("disk.start refused");
      world.tell(TraceKind.LIFE, id.value(), null, "cannot start: " + fault.getMessage(), 0);
      clearVolatileState();
      String reason = String.valueOf(fault.getMessage());
      if (redeployIfTooOld(reason) || reason.equals(SimLogStore.SYNC_FAILED)) {
        world.after(1 + random.exponential(RESTART_MEAN_NANOS), this::start);
        return;
      }
      dead = true;
      if (!cluster.isExpendable(id)) {
        world.fail(id + " cannot start on an undamaged disk: " + fault.getMessage());
      }
    } catch (SimulatedCrash cut) {
      clearVolatileState();
      disk.losePower();
    }
  }

  /**
   * Creates the components for one backend of the running process.
   *
   * @param agreement the value that peers must share in order to connect
   */
  Replica.Components open(
      Incarnation process, SimBackendGeneration next, String agreement, ReplicaObserver observer) {
    generation = next.number();
    List<NodeId> founders = isFounder() ? cluster.members() : List.of();
    SimRandom own =
        generation == 0 ? process.random() : process.random().child("generation/" + generation);
    // Skip the protocol invariants if the disk was rolled back. Such a replica is expected to
    // violate them, and safety relies on its peers rejecting it.
    List<ProtocolInvariant> rules =
        rolledBack && !next.usesObjectStore() ? List.of() : next.invariants();
    CoreObserver watching = new CoreObserver(world, next.oracle(), id, rules);
    long startId = own.child("start").nextLong();
    Membership ownMembers =
        next.backend().needs().objects()
            ? Membership.registered(id, startId)
            : Membership.read(disk.members(), id, founders, startId);
    members = ownMembers;
    List<NodeId> voters =
        generation == 0 || next.usesObjectStore() ? founders : ownMembers.configuration().voters();
    SimTransport ownTransport =
        new SimTransport(
            world,
            cluster.network(),
            id,
            new PeerCodec(next.backend().codec()),
            power,
            (to, message) -> onLeave(rules, to, message));
    ownTransport.requireAgreement(agreement);
    transport = ownTransport;
    if (next.usesObjectStore()) {
      ownTransport.knowsOnly(founders);
    }
    if (replica != null) { // The process is switching its backend.
      world.after(0, () -> connect(ownTransport));
    }
    return new Replica.Components(
        new Seat(cluster.group(), id, voters, id + ":1", own.child("core")),
        new InstrumentedBackend(next.backend(), watching, made -> core = made),
        process.machine(),
        new ReplicaStorage(
            new SimLogStore(
                disk,
                power,
                own.child("disk"),
                (write, discarded) -> next.oracle().onDurable(id, write, discarded)),
            new SimSnapshotStore(disk, power),
            next.usesObjectStore() ? openStore() : ObjectStore.NONE,
            ownMembers,
            disk.results()),
        ownTransport,
        clock,
        process.host(),
        cluster.settings().limitsOf(id, cluster.options().limits()),
        cluster.options().sessionLimits(),
        process.metrics(),
        observer,
        effects(power),
        null,
        applyOptions.withEvents(cluster.settings().eventRetention()),
        cluster.settings().leaderPreferenceOf(id));
  }

  /** Forgets the backend that a switch has stopped. */
  void onBackendStopped() {
    core = null;
    transport = null;
    store = null;
  }

  /** Returns true if the running backend keeps its log in the object store. */
  boolean usesObjectStore() {
    return store != null;
  }

  /** Returns the generation of the backend that this machine started last. */
  public int generation() {
    return generation;
  }

  /**
   * Keeps this machine running until the given generation starts, because a proposed seal lists it
   * as a member.
   */
  public void reserveFor(int nextGeneration) {
    reservedFor = nextGeneration;
  }

  /** Marks the machine for decommissioning, or returns false if a backend switch may need it. */
  public boolean tryLeave() {
    int current = cluster.switches();
    // Replicas that missed a switch can learn of it only from a peer.
    boolean replaceable =
        current == 0
            || cluster.nodes().stream()
                .anyMatch(node ->
                    node != this && !node.isLeaving() && !node.dead && node.generation == current);
    leaving = replaceable && reservedFor <= current;
    return leaving;
  }

  /** Returns true if the machine has been, or is about to be, decommissioned. */
  public boolean isLeaving() {
    return leaving || gone;
  }

  /**
   * Retries handshakes until all peers are connected. In runs with membership changes or switches,
   * retries continue indefinitely because the set of peers can change.
   */
  private void connect(@Nullable SimTransport own) {
    if (own == null || !own.equals(transport) || replica == null) {
      return;
    }
    // A replica that missed a switch looks for the new backend once it has lost its leader.
    boolean switchable = !(replica instanceof ReplicaProcess.Fixed);
    if (switchable && !paused) {
      own.expireConnections();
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
    if ((!all || switchable || cluster.expectsChanges()) && !isAside()) {
      world.after(CONNECT_EVERY_NANOS, () -> connect(own));
    }
  }

  private EffectHost effects(CrashSwitch ownPower) {
    Receiver called = cluster.receiver();
    int own = incarnation;
    Consumer<Runnable> process =
        callback -> {
          if (incarnation == own) {
            enter(handler -> callback.run());
          }
        };
    return called == null
        ? EffectHost.NONE
        : new SimEffectHost(id, called, ownPower, world, clock, process);
  }

  private ObjectStore openStore() {
    SimObjectStore opened =
        Objects.requireNonNull(cluster.objectStore()).open(id, incarnation, power);
    store = opened;
    return opened;
  }

  /** Crashes the machine and replaces its disk with an empty one. */
  public void wipe() {
    crash();
    world.coverage().hit("node.wiped");
    disk.wipe();
    rolledBack = cluster.bucket() == null;
    dead = false;
  }

  /** Crashes the machine and replaces its disk with an older copy. */
  public void putBack(SimDisk.Copy copy) {
    crash();
    world.coverage().hit("node.old copy");
    disk.putBack(copy);
    rolledBack = cluster.bucket() == null;
    dead = false;
  }

  /**
   * Returns true if the replica is excluded from the quorum because it learned from a peer that it
   * has lost data.
   */
  public boolean isAside() {
    Membership known = members;
    return replica != null && known != null && known.exclusionReason() != null;
  }

  /**
   * Returns true if the replica has lost its disk and no peer has confirmed yet that it is still a
   * member. A removed replica stays in this state, because no peer contacts it.
   */
  public boolean hasForgotten() {
    Membership known = members;
    return known != null && known.isMembershipUnconfirmed();
  }

  /** Returns the replica's view of the membership, or null if the replica is down or paused. */
  public @Nullable Membership membership() {
    return replica == null || paused ? null : members;
  }

  /** Returns true if this machine was started to join the group, and has not been added. */
  boolean waitsToJoin() {
    Membership known = members;
    return known != null && !known.isMember();
  }

  /** Returns true if all other replicas have recorded this replica's current incarnation. */
  public boolean isKnownToAll() {
    Membership known = members;
    return known != null
        && cluster.nodes().stream()
            .allMatch(node -> node == this || (node.members != null && node.members.knows(known)));
  }

  /**
   * Simulates the operator's response when the replica is excluded from the quorum. Installs a new
   * disk if the protocol can recover from an empty disk, and otherwise shuts the replica down
   * permanently.
   */
  public void recoverOnceAside() {
    if (!rolledBack || dead) {
      return;
    }
    if (!isAside()) {
      world.after(RESTART_MEAN_NANOS, this::recoverOnceAside);
      return;
    }
    if (cluster.bucket() != null) { // The group has switched to an object store in the meantime.
      wipe();
      start();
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

  /** Crashes the machine and replaces its disk with a new one that is prepared for recovery. */
  public void loseDisk() {
    crash();
    world.coverage().hit("node.disk lost");
    try {
      disk.lose(cluster.backend().afterLostDisk(cluster.members().size()));
      disk.configure(cluster.switches());
      Membership.writeAfterLostDisk(
          disk.members(), cluster.members(), clock.now().wallNanos() / 1_000_000_000);
    } catch (Backend.CannotRecover e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
    rolledBack = false;
    dead = false;
  }

  /** Simulates a power failure, which stops the replica and discards its unsynced writes. */
  public void crash() {
    end();
    disk.losePower();
  }

  /** Shuts the machine down permanently. */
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
    clearVolatileState();
  }

  /**
   * Simulates a reset of this node's connections. Each peer detects the reset with a probability of
   * 80%.
   */
  public void breakConnections(SimRandom chance) {
    for (SimNode other : cluster.nodes()) {
      if (other != this && chance.chance(0.8)) {
        world.after(chance.below(500_000), () -> other.loseConnection(id));
      }
    }
  }

  /** Breaks the connection to a peer, which may still be running. */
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

  /** Schedules a crash at the replica's n-th I/O call from now, counting from 1. */
  public void crashWithin(int calls) {
    if (replica != null) {
      power.arm(calls);
    }
  }

  /** Pauses the process. The simulation continues, and a sync in progress may still complete. */
  public void pause(boolean ioContinues) {
    if (replica != null && !paused) {
      paused = true;
      this.ioContinues = ioContinues;
      world.tell(TraceKind.LIFE, id.value(), null, "freezes", 0);
      SimActorHost running = host;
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

  /** Resumes a paused process, which is unaware of the pause. */
  public void resume() {
    if (!paused) {
      return;
    }
    paused = false;
    world.coverage().hit("node.resumed");
    world.tell(TraceKind.LIFE, id.value(), null, "thaws", 0);
    SimActorHost running = host;
    if (running != null) {
      running.resume(() -> random.below(200_000));
    }
    while (!deferred.isEmpty()) {
      world.after(random.below(50_000), deferred.removeFirst()::run);
    }
  }

  /** Allows the replica to halt from now on. An unexpected halt fails the run. */
  public void expectHalt() {
    mayHalt = true;
  }

  /** Allows the replica to halt, and does not restart it afterwards. */
  public void expectHaltWithoutRestart() {
    mayHalt = true;
    staysHalted = true;
  }

  /** Returns the reason why the replica halted, or null if it is down or has not halted. */
  public @Nullable String haltReason() {
    ReplicaProcess running = replica;
    return running == null ? null : running.haltReason();
  }

  /** Sets the {@code state-machine} settings. They take effect at the replica's next start. */
  public void useApplyOptions(ApplyOptions options) {
    applyOptions = options;
  }

  /**
   * If the replica stopped because its code is too old, installs the newest version and returns
   * true.
   */
  boolean redeployIfTooOld(String reason) {
    boolean tooOld = cluster.deployments().isTooOld(codeVersion, reason);
    if (tooOld) {
      cluster.deployments().redeploy(id);
    }
    return tooOld;
  }

  private void clearVolatileState() {
    power.kill();
    SimActorHost running = host;
    if (running != null) {
      running.stopAll();
    }
    SimTransport own = transport;
    if (own != null) {
      own.close();
    }
    SimObjectStore ownStore = store;
    if (ownStore != null) {
      ownStore.abandon();
    }
    List<ServerConnection> lost = connections;
    connections = new ArrayList<>();
    lost.forEach(ServerConnection::breakConnection);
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
   * Passes a call to the replica, or defers it during a pause.
   *
   * @return false if the replica is down
   */
  boolean enter(Consumer<ReplicaDoor> call) {
    ReplicaProcess running = replica;
    if (running == null) {
      return false;
    }
    if (paused) {
      deferred.add(() -> enter(call));
      return true;
    }
    guarded(() -> call.accept(running.gateway()));
    return true;
  }

  /** Calls the replica directly, bypassing the client API. Returns false if it is down. */
  public boolean ask(Consumer<ReplicaDoor> call) {
    return enter(call);
  }

  /** Submits an admin command and ignores the response. */
  public void order(AdminCommand command) {
    enter(handler -> handler.admin(command, new DiscardingReplySink(), 0));
  }

  private static final class DiscardingReplySink implements ReplySink {
    @Override
    public void done(long tag, long index, long epoch, byte[] result) {}

    @Override
    public void refused(long tag, Refusal refusal) {}

    @Override
    public void flush() {}
  }

  void connect(ServerConnection connection) {
    connections.add(connection);
  }

  long oldestOpenCallNanos() {
    if (replica == null) {
      return Long.MAX_VALUE;
    }
    return connections.stream()
        .mapToLong(ServerConnection::oldestNanos)
        .min()
        .orElse(Long.MAX_VALUE);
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
      world.fail(id + " threw an exception to its caller: " + ExceptionFormatter.describe(bug));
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
    boolean writes =
        actor.endsWith("-log") || actor.endsWith("-switch") || actor.endsWith("-snapshot");
    return writes ? disk.stalledUntilNanos() : 0;
  }

  @Override
  public boolean frozen(String actor) {
    if (!paused) {
      return false;
    }
    if (ioContinues && actor.endsWith("-log")) {
      ioContinues = false; // Let only the sync in progress complete.
      return false;
    }
    return true;
  }

  @Override
  public void onPowerCut(SimulatedCrash cut) {
    if (replica != null || host != null) {
      world.coverage().hit("node.crash inside a turn");
      world.tell(TraceKind.LIFE, id.value(), null, "crashes at: " + cut.getMessage(), 0);
      clearVolatileState();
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
    world.fail(actor + " failed: " + ExceptionFormatter.describe(failure));
  }

  /** Returns true if the fault schedule allows the replica to halt. */
  boolean mayHalt() {
    return mayHalt;
  }

  /** Returns true if the disk was rolled back, so that the replica has lost state. */
  boolean isRolledBack() {
    return rolledBack;
  }

  /** Decommissions the machine after its replica was removed from the group. */
  void switchOff() {
    gone = true;
    world.after(0, this::crash);
  }

  /**
   * Schedules a restart of a halted replica. Only the process restarts, so unsynced writes in the
   * page cache survive.
   */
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
