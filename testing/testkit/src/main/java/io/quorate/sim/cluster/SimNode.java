// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.Membership;
import io.quorate.core.lifecycle.LifecycleState;
import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.net.Link;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine. It runs one instance of the production {@link ReplicaLifecycle} at a time.
 * Its disk and clock survive restarts. The {@code Node*} classes are its parts.
 */
public final class SimNode {

  private final SimCluster cluster;
  private final World world;
  private final NodeId id;
  private final NodeId machine;
  private final SimDisk disk;
  private final SimClock clock;

  private final NodeScheduler scheduler;
  private final NodeBackendComponents backend;
  private final NodeProcess process;
  private final NodeConfigFile config;
  private final NodeDataLoss data;
  private final NodeLocation location;
  private boolean decommissioned;
  private boolean leaving;
  private int reservedFor;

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

  SimNode(SimCluster cluster, NodeId machine, NodeId id, SimDisk disk, SimClock clock) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.id = id;
    this.machine = machine;
    this.disk = disk;
    this.clock = clock;
    SimRandom random = world.random("node/" + machine);
    this.scheduler = new NodeScheduler(cluster, this, random);
    this.backend = new NodeBackendComponents(cluster, this);
    this.process = new NodeProcess(cluster, this, random, scheduler);
    this.config = new NodeConfigFile(cluster, this);
    this.data = new NodeDataLoss(cluster, this);
    this.location = new NodeLocation(cluster, this);
    cluster
        .network()
        .attach(machine, (from, frame) -> process.toTransport(own -> own.deliver(from, frame)));
  }

  /** Returns the scheduler of the actors. */
  public NodeScheduler scheduler() {
    return scheduler;
  }

  /** Returns the process, which can be stopped and started again. */
  public NodeProcess process() {
    return process;
  }

  /** Returns the configuration file. */
  public NodeConfigFile config() {
    return config;
  }

  /** Returns the record of the data that the machine has lost. */
  public NodeDataLoss data() {
    return data;
  }

  /** Returns the addresses of this machine, and those that it has for the others. */
  public NodeLocation location() {
    return location;
  }

  /**
   * Returns the machine's name in the cluster, the network and traces. It differs from {@link #id}
   * only in operator runs, in which several machines can run replicas of the same name.
   */
  public NodeId machine() {
    return machine;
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
    return process.replica() != null;
  }

  /** Returns true if the replica is running and is neither halted nor paused. */
  public boolean isLive() {
    ReplicaLifecycle running = process.replica();
    return running != null && running.haltReason() == null && !isPaused();
  }

  /** Returns true if the disk is too damaged for a replica to start. */
  public boolean isDead() {
    return data.isDead();
  }

  /** Returns true if the replica was removed from the group and its machine was decommissioned. */
  public boolean isGone() {
    return decommissioned;
  }

  /** Returns true if the replica is an initial member of the group. */
  public boolean isInitialMember() {
    return cluster.isInitialMember(id);
  }

  /** Returns true if the replica's process is paused. */
  public boolean isPaused() {
    return scheduler.isPaused();
  }

  /** Returns the state machine of the running replica. */
  public @Nullable StateMachine stateMachine() {
    return process.stateMachine();
  }

  /** Returns the core's current status, or null if the replica is down. */
  public @Nullable ReplicaStatus status() {
    ReplicaCore running = backend.core();
    return running == null || !isUp() ? null : running.status();
  }

  /** Returns the report that an operator would see, or null if the replica is down. */
  public @Nullable ReplicaReport report() {
    ReplicaLifecycle running = process.replica();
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
    process.start();
  }

  /** Returns the network link from this machine to another. */
  public Link linkTo(SimNode peer) {
    return cluster.network().link(machine.value(), peer.machine.value());
  }

  boolean canReach(SimNode peer) {
    return peer.isUp()
        && !isPaused()
        && !peer.isPaused()
        && !linkTo(peer).isCut()
        && !peer.linkTo(this).isCut();
  }

  /**
   * Returns the machine's configuration file. By default, an initial member lists the initial
   * members, and any other machine joins.
   */
  public StartupConfig configFile() {
    return config.read();
  }

  /**
   * Replaces the configuration file, which is read at the next start and survives the loss of the
   * disk. Pass null to restore the default.
   */
  public void writeConfigFile(@Nullable StartupConfig file) {
    config.write(file);
  }

  /** Returns why the last start was refused, or null. A refused start is retried every second. */
  public @Nullable StartRefusedException startRefusal() {
    return process.startRefusal();
  }

  /** Returns the state of the replica's process. */
  public LifecycleState state() {
    return isUp() ? lifecycle().state() : LifecycleState.STOPPED;
  }

  /** Returns the seal that the running replica has accepted, or null. */
  @Nullable LogSeal pendingSeal() {
    Replica running = isUp() ? lifecycle().replica() : null;
    return running == null ? null : running.seal();
  }

  /** Returns the life cycle of a replica that is up. */
  public ReplicaLifecycle lifecycle() {
    return Objects.requireNonNull(process.replica());
  }

  /**
   * Shuts the replica down gracefully. Does nothing if it is down.
   *
   * @param then runs after the process has exited, unless it crashes first
   */
  public void shutDown(Runnable then) {
    process.shutDown(then);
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
                        && !node.isDead()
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
    data.wipe();
  }

  /** Crashes the machine and replaces its disk with an older copy. */
  public void putBack(SimDisk.Copy copy) {
    data.putBack(copy);
  }

  /**
   * Returns true if the replica is excluded from the quorum because it learned from a peer that it
   * has lost data.
   */
  public boolean isAside() {
    Membership known = backend.members();
    return isUp() && known != null && known.exclusion() != null;
  }

  /**
   * Returns true if the replica has lost its disk, and the group has not recorded the new one yet.
   * A removed replica stays in this state, because no peer contacts it.
   */
  public boolean hasForgotten() {
    Membership known = backend.members();
    return known != null && known.isReplacement() && !known.heldNameBy(Long.MAX_VALUE);
  }

  /**
   * Returns the replica's view of the membership. Returns null if the replica is down or paused, or
   * if its last backend has failed to start.
   */
  public @Nullable Membership membership() {
    return !isUp() || isPaused() || !backend.wasStarted() ? null : backend.members();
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
        && (cluster.isOperated() ? cluster.operator().members() : cluster.nodes())
            .stream().allMatch(node -> node == this || node.hasRecordedStartupOf(known));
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
    data.recoverOnceAside();
  }

  /** Crashes the machine and replaces its disk with a new one that is prepared for recovery. */
  public void loseDisk() {
    data.loseDisk();
  }

  /** Simulates a power failure, which stops the replica and discards its unsynced writes. */
  public void crash() {
    data.beforeCrash();
    process.stop();
    disk.losePower();
  }

  /** Shuts the machine down permanently. */
  public void retire() {
    decommissioned = true;
    crash();
  }

  /**
   * Simulates a reset of this node's connections. Each peer detects the reset with a probability of
   * 80%.
   */
  public void breakConnections(SimRandom chance) {
    for (SimNode other : cluster.nodes()) {
      if (other != this && chance.chance(0.8)) {
        world.after(chance.below(500_000), () -> other.loseConnection(machine));
      }
    }
  }

  /** Breaks the connection to a peer, which may still be running. */
  public void loseConnection(NodeId peer) {
    process.toTransport(transport -> {
      NodeId name = transport.connections().peerOn(peer);
      if (name != null) {
        transport.connections().breakConnection(name);
      }
    });
  }

  /** Schedules a crash at the replica's n-th I/O call from now, counting from 1. */
  public void crashWithin(int calls) {
    process.crashWithin(calls);
  }

  /** Pauses the process. The simulation continues, and a sync in progress may still complete. */
  public void pause(boolean ioContinues) {
    if (isUp()) {
      scheduler.pause(ioContinues);
    }
  }

  /** Resumes a paused process, which is unaware of the pause. */
  public void resume() {
    scheduler.resume();
  }

  /** Allows the replica to halt from now on. An unexpected halt fails the run. */
  public void expectHalt() {
    process.expectHalt(/* withoutRestart= */ false);
  }

  /** Allows the replica to halt, and does not restart it afterwards. */
  public void expectHaltWithoutRestart() {
    process.expectHalt(/* withoutRestart= */ true);
  }

  /** Returns the reason why the replica halted, or null if it is down or has not halted. */
  public @Nullable String haltReason() {
    ReplicaLifecycle running = process.replica();
    return running == null ? null : running.haltReason();
  }

  /** Sets the {@code state-machine} settings. They take effect at the replica's next start. */
  public void useApplyOptions(ApplyOptions options) {
    backend.useApplyOptions(options);
  }

  /** Calls the replica directly, or defers the call during a pause. Returns false if it is down. */
  public boolean ask(Consumer<LocalGateway> call) {
    return process.dispatch(call);
  }

  /** Like {@link #ask}, but also flushes the request, as a client does. */
  public boolean send(Consumer<LocalGateway> call) {
    return ask(call.andThen(LocalGateway::flush));
  }

  /** Submits an admin command and ignores the response. */
  public void order(AdminCommand command) {
    // A replica takes a request with ReplyUtils.IGNORED for its own, not for an operator's.
    ask(handler -> handler.admin(command, ReplyUtils.onReply(_ -> {}), 0));
  }

  /** Adds an event in the life of this machine to the trace. */
  public void trace(String what) {
    world.trace(TraceKind.LIFE, machine.value(), what, 0);
  }

  int runNumber() {
    return process.runNumber();
  }

  /** Returns true if the disk was rolled back, so that the replica has lost state. */
  public boolean isRolledBack() {
    return data.isRolledBack();
  }

  /** Decommissions the machine after its replica was removed from the group. */
  void decommission() {
    decommissioned = true;
    world.after(0, this::crash);
  }

  @Override
  public String toString() {
    return machine.value();
  }
}
