// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.lifecycle.LifecycleState;
import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.net.SimTransport;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.SimulatedCrash;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine. It runs one instance of the production {@link ReplicaLifecycle} at a time.
 * Its disk and clock survive restarts.
 */
public final class SimNode implements SimActorHost.HostMachine {
  private static final long RESTART_MEAN_NANOS = 1_000_000_000;

  private final SimCluster cluster;
  private final World world;
  private final NodeId id;
  private final SimDisk disk;
  private final SimClock clock;
  private final SimRandom random;
  private final NodeScheduler scheduler;
  private final NodeBackendComponents backend;
  private int runNumber;
  private CrashSwitch crashSwitch = new CrashSwitch();
  private @Nullable ReplicaLifecycle replica;
  private @Nullable StateMachine stateMachine;
  private @Nullable StartupConfig configFile;
  private @Nullable StartRefusedException startRefusal;
  private boolean losesProbes;
  private boolean dead;
  private boolean mayHalt;
  private boolean staysHalted;
  private int codeVersion;
  private boolean rolledBack;
  private boolean decommissioned;
  private boolean leaving;
  private int reservedFor;

  private List<ServerConnection> connections = new ArrayList<>();

  /** The resources of one process, which all of its backends share. */
  record ProcessContext(
      CrashSwitch crashSwitch,
      SimRandom random,
      SimActorHost host,
      StateMachine machine,
      ConsensusMetrics metrics) {
    SimRandom randomOf(int generation) {
      return generation == 0 ? random : random.child("generation/" + generation);
    }
  }

  SimNode(SimCluster cluster, NodeId id, SimDisk disk, SimClock clock) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.id = id;
    this.disk = disk;
    this.clock = clock;
    this.random = world.random("node/" + id);
    this.scheduler = new NodeScheduler(cluster, this, random);
    this.backend = new NodeBackendComponents(cluster, this);
    cluster.network().attach(id, this::onFrame);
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
    ReplicaLifecycle running = replica;
    return running != null && running.haltReason() == null && !isPaused();
  }

  /** Returns true if the disk is too damaged for a replica to start. */
  public boolean isDead() {
    return dead;
  }

  /** Returns true if the replica was removed from the group and its machine was decommissioned. */
  public boolean isGone() {
    return decommissioned;
  }

  /** Returns true if the replica is an initial member of the group. */
  public boolean isFounder() {
    return cluster.isInitialMember(id);
  }

  /** Returns true if the replica's process is paused. */
  public boolean isPaused() {
    return scheduler.isPaused();
  }

  /** Returns the state machine of the running replica. */
  public @Nullable StateMachine stateMachine() {
    return stateMachine;
  }

  /** Returns the core's current status, or null if the replica is down. */
  public @Nullable ReplicaStatus status() {
    ReplicaCore running = backend.core();
    return running == null || replica == null ? null : running.status();
  }

  /** Returns the report that an operator would see, or null if the replica is down. */
  public @Nullable ReplicaReport report() {
    ReplicaLifecycle running = replica;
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

  /** Starts a replica from the disk's contents. Does nothing if one is running. */
  public void start() {
    if (replica != null || dead || decommissioned) {
      return;
    }
    boolean risky = mayBootstrapAfterSwitch();
    losesProbes = risky && cluster.expend(id);
    if (risky && !losesProbes && !canReachSwitchedPeer()) {
      // An empty majority that reaches no peer would create a second group, so the operator waits.
      retryStart();
      return;
    }
    runNumber++;
    crashSwitch = new CrashSwitch();
    // The label determines the random stream, so changing it would invalidate recorded seeds.
    SimRandom own = random.child("incarnation/" + runNumber);
    SimActorHost ownHost = scheduler.newHost();
    StateMachine machine = cluster.newStateMachine(id);
    stateMachine = machine;
    codeVersion = cluster.deployments().versionOf(id);
    world.tell(
        TraceKind.LIFE, id.value(), null, runNumber == 1 ? "starts" : "starts again", runNumber);
    try {
      replica =
          cluster.launch(
              this, new ProcessContext(crashSwitch, own, ownHost, machine, new ConsensusMetrics()));
      startRefusal = null;
      backend.connect();
    } catch (StartRefusedException refusal) {
      world.coverage().hit("node.start refused");
      world.tell(TraceKind.LIFE, id.value(), null, "cannot start: " + refusal.getMessage(), 0);
      clearVolatileState();
      startRefusal = refusal;
      retryStart();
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
        world.fail(fault, id + " cannot start on an undamaged disk: " + fault.getMessage());
      }
    } catch (SimulatedCrash cut) {
      clearVolatileState();
      disk.losePower();
    }
  }

  private void retryStart() {
    int failed = runNumber;
    world.after(
        RESTART_MEAN_NANOS,
        () -> {
          if (runNumber == failed) {
            start();
          }
        });
  }

  private boolean mayBootstrapAfterSwitch() {
    return configFile == null
        && isFounder()
        && cluster.switches() > 0
        && cluster.bucket() == null
        && disk.members().read() == null
        && disk.backend().read() == null;
  }

  private boolean canReachSwitchedPeer() {
    return cluster.nodes().stream()
        .anyMatch(peer -> canReach(peer) && peer.lifecycle().status().seal() != null);
  }

  /** Returns true if the startup probes of this process time out. */
  boolean losesProbes() {
    return losesProbes;
  }

  boolean canReach(SimNode peer) {
    return peer.isUp()
        && !isPaused()
        && !peer.isPaused()
        && !cluster.network().link(id.value(), peer.id.value()).isCut()
        && !cluster.network().link(peer.id.value(), id.value()).isCut();
  }

  /**
   * Returns the machine's configuration file. By default, an initial member lists the initial
   * members, and any other machine joins.
   */
  public StartupConfig configFile() {
    if (configFile != null) {
      return configFile;
    }
    int generation =
        disk.configuredGeneration() < 0 ? cluster.switches() : disk.configuredGeneration();
    List<NodeId> members = isFounder() ? cluster.members() : List.of(id);
    boolean missedSwitch = startRefusal != null && disk.backend().read() != null;
    if (missedSwitch || (mayBootstrapAfterSwitch() && !losesProbes)) {
      members = cluster.machines(); // The other initial members may all have been replaced.
    }
    return new StartupConfig(
        cluster.group(), id, "the disk of " + id, members, !isFounder(), cluster.spec(generation));
  }

  /**
   * Replaces the configuration file, which is read at the next start and survives the loss of the
   * disk. Pass null to restore the default.
   */
  public void writeConfigFile(@Nullable StartupConfig file) {
    configFile = file;
  }

  boolean hasWrittenConfigFile() {
    return configFile != null;
  }

  /** Returns why the last start was refused, or null. A refused start is retried every second. */
  public @Nullable StartRefusedException startRefusal() {
    return startRefusal;
  }

  /** Returns the state of the replica's process. */
  public LifecycleState state() {
    return replica == null ? LifecycleState.STOPPED : replica.state();
  }

  /** Returns the life cycle of a replica that is up. */
  ReplicaLifecycle lifecycle() {
    return Objects.requireNonNull(replica);
  }

  /**
   * Shuts the replica down gracefully. Does nothing if it is down.
   *
   * @param then runs after the process has exited, unless it crashes first
   */
  public void shutDown(Runnable then) {
    int stopping = runNumber;
    Runnable exit = () -> dispatchTo(stopping, () -> exit(then));
    dispatchTo(stopping, () -> lifecycle().prepareShutdown(() -> world.after(0, exit::run)));
  }

  private void dispatchTo(int process, Runnable task) {
    dispatch(unused -> {
      if (runNumber == process) {
        task.run();
      }
    });
  }

  private void exit(Runnable then) {
    lifecycle().close();
    world.coverage().hit("node.shut down");
    world.tell(TraceKind.LIFE, id.value(), null, "shuts down", 0);
    clearVolatileState();
    cluster.nodes().stream().filter(this::canReach).forEach(peer -> peer.loseConnection(id));
    world.after(0, then::run);
  }

  /** Returns the components of the backend that this machine runs. */
  NodeBackendComponents backend() {
    return backend;
  }

  /** Returns the generation of the backend that this machine started last. */
  public int generation() {
    return backend.generation();
  }

  /**
   * Keeps this machine running until the given generation starts, because a proposed backend switch
   * lists it as a member.
   */
  public void reserveFor(int nextGeneration) {
    reservedFor = nextGeneration;
  }

  /** Returns true if a proposed backend switch lists this machine as a member. */
  public boolean isReserved() {
    return reservedFor > cluster.switches();
  }

  /** Marks the machine for decommissioning, or returns false if a backend switch may need it. */
  public boolean tryLeave() {
    int current = cluster.switches();
    // Replicas that missed a switch can learn of it only from a peer.
    boolean replaceable =
        current == 0
            || cluster.nodes().stream()
                .anyMatch(node ->
                    node != this
                        && !node.isLeaving()
                        && !node.dead
                        && node.generation() == current);
    leaving = replaceable && !isReserved();
    return leaving;
  }

  /** Returns true if the machine has been, or is about to be, decommissioned. */
  public boolean isLeaving() {
    return leaving || decommissioned;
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
    Membership known = backend.members();
    return replica != null && known != null && known.exclusionReason() != null;
  }

  /**
   * Returns true if the replica has lost its disk and no peer has confirmed yet that it is still a
   * member. A removed replica stays in this state, because no peer contacts it.
   */
  public boolean hasForgotten() {
    Membership known = backend.members();
    return known != null && known.isMembershipUnconfirmed();
  }

  /** Returns the replica's view of the membership, or null if the replica is down or paused. */
  public @Nullable Membership membership() {
    return replica == null || isPaused() ? null : backend.members();
  }

  /** Returns true if this machine was started to join the group, and has not been added. */
  boolean isWaitingToJoin() {
    Membership known = backend.members();
    return known != null && !known.isMember();
  }

  /** Returns true if all other replicas have recorded this replica's current run. */
  public boolean isKnownToAll() {
    Membership known = backend.members();
    return known != null
        && cluster.nodes().stream()
            .allMatch(node -> node == this || node.hasRecordedStartupOf(known));
  }

  private boolean hasRecordedStartupOf(Membership peer) {
    Membership own = backend.members();
    return own != null && own.hasRecordedStartupOf(peer);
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
    Membership known = membership();
    if (!isAside() && startRefusal == null && (known == null || known.waitReason() == null)) {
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

      long seconds = clock.now().wallNanos() / 1_000_000_000;

      Membership.writeAfterLostDisk(disk.members(), cluster.members(), seconds);
    } catch (Backend.CannotRecover e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
    rolledBack = false;
    dead = false;
  }

  /** Simulates a power failure, which stops the replica and discards its unsynced writes. */
  public void crash() {
    stopProcess();
    disk.losePower();
  }

  /** Shuts the machine down permanently. */
  public void retire() {
    decommissioned = true;
    crash();
  }

  private void stopProcess() {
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
    if (isPaused()) {
      scheduler.defer(() -> loseConnection(peer));
      return;
    }
    SimTransport own = backend.transport();
    if (own != null && replica != null) {
      runCatchingCrash(() -> own.breakConnection(peer));
    }
  }

  /** Schedules a crash at the replica's n-th I/O call from now, counting from 1. */
  public void crashWithin(int calls) {
    if (replica != null) {
      crashSwitch.arm(calls);
    }
  }

  /** Pauses the process. The simulation continues, and a sync in progress may still complete. */
  public void pause(boolean ioContinues) {
    if (replica != null) {
      scheduler.pause(ioContinues);
    }
  }

  /** Resumes a paused process, which is unaware of the pause. */
  public void resume() {
    scheduler.resume();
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
    ReplicaLifecycle running = replica;
    return running == null ? null : running.haltReason();
  }

  /** Sets the {@code state-machine} settings. They take effect at the replica's next start. */
  public void useApplyOptions(ApplyOptions options) {
    backend.useApplyOptions(options);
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
    crashSwitch.kill();
    scheduler.stopActors();
    backend.close();
    List<ServerConnection> lost = connections;
    connections = new ArrayList<>();
    lost.forEach(ServerConnection::breakConnection);
    backend.onStopped();
    replica = null;
    stateMachine = null;
    scheduler.reset();
  }

  private void onFrame(NodeId from, SimNetwork.Frame frame) {
    if (isPaused()) {
      scheduler.defer(() -> onFrame(from, frame));
      return;
    }
    SimTransport own = backend.transport();
    if (own != null && replica != null) {
      runCatchingCrash(() -> own.deliver(from, frame));
    }
  }

  /**
   * Passes a call to the replica, or defers it during a pause.
   *
   * @return false if the replica is down
   */
  boolean dispatch(Consumer<ReplicaDoor> call) {
    ReplicaLifecycle running = replica;
    if (running == null) {
      return false;
    }
    if (isPaused()) {
      scheduler.defer(() -> dispatch(call));
      return true;
    }
    runCatchingCrash(() -> call.accept(running.gateway()));
    return true;
  }

  /** Calls the replica directly, bypassing the client API. Returns false if it is down. */
  public boolean ask(Consumer<ReplicaDoor> call) {
    return dispatch(call);
  }

  /** Submits an admin command and ignores the response. */
  public void order(AdminCommand command) {
    dispatch(handler -> handler.admin(command, new DiscardingReplySink(), 0));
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

  int runNumber() {
    return runNumber;
  }

  private void runCatchingCrash(Runnable work) {
    try {
      work.run();
    } catch (SimulatedCrash cut) {
      onPowerCut(cut);
    } catch (RuntimeException bug) {
      world.fail(
          bug, id + " threw an exception to its caller: " + ExceptionFormatter.describe(bug));
    }
  }

  @Override
  public long delayNanos(String actor) {
    return scheduler.delayNanos(actor);
  }

  @Override
  public long heldUntilNanos(String actor) {
    return scheduler.heldUntilNanos(actor);
  }

  @Override
  public boolean frozen(String actor) {
    return scheduler.frozen(actor);
  }

  @Override
  public void onPowerCut(SimulatedCrash cut) {
    if (replica != null || scheduler.hasHost()) {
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
    world.fail(failure, actor + " failed: " + ExceptionFormatter.describe(failure));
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
  void decommission() {
    decommissioned = true;
    world.after(0, this::crash);
  }

  /**
   * Schedules a restart of a halted replica. Only the process restarts, so unsynced writes in the
   * page cache survive.
   */
  void scheduleRestart() {
    int halted = runNumber;
    world.after(
        1 + random.exponential(RESTART_MEAN_NANOS),
        () -> {
          if (runNumber == halted && replica != null && !staysHalted) {
            stopProcess();
            start();
          }
        });
  }
}
