// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.LogSeal;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.core.runtime.switching.BackendSwitchingReplica;
import io.quorate.core.runtime.switching.ObsoleteBackendException;
import io.quorate.core.runtime.switching.ReplicaEnvironment;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.disk.SimSnapshotStore;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the production {@link BackendSwitchingReplica} on a simulated machine. */
final class BackendSwitchingReplicaProcess
    implements ReplicaProcess, ReplicaEnvironment, RemoteLogPlugin.BlockingContext {
  private final SimCluster cluster;
  private final SimNode node;
  private final BackendSwitchHistory history;
  private final Consumer<BackendSwitchStep> steps;
  private final BackendSwitchChecker observer;
  private final SimNode.Incarnation incarnation;
  private final BlockingActorHost host;
  private final SimConnections connections;
  private final SimRandom random;
  private @Nullable BackendSwitchingReplica replica;
  private boolean converted;

  BackendSwitchingReplicaProcess(
      SimCluster cluster,
      SimNode node,
      SimNode.Incarnation started,
      BackendSwitchHistory history,
      Consumer<BackendSwitchStep> steps) {
    this.cluster = cluster;
    this.node = node;
    this.history = history;
    this.steps = steps;
    observer = new BackendSwitchChecker(node, cluster.world(), history, this::pendingSeal, steps);
    incarnation =
        new SimNode.Incarnation(
            started.crashSwitch(),
            started.random(),
            started.host(),
            observer.observe(started.machine()),
            started.metrics());
    host = new BlockingActorHost(started.host());
    connections = new SimConnections(cluster, node.id().value(), List.of());
    random = started.random().child("switch");
  }

  void start() {
    if (node.disk().configuredGeneration() < 0) {
      // A new machine is sometimes configured with the initial backend, which may be outdated. A
      // machine whose disk was replaced is always configured with the current backend.
      boolean outdated = node.incarnation() == 1 && random.coin();
      node.disk().configure(outdated ? 0 : cluster.switches());
    }
    replica =
        new BackendSwitchingReplica(
            cluster.group(),
            node.id(),
            history.spec(node.disk().configuredGeneration()),
            this,
            host,
            observer);
  }

  /** Releases the threads of a process that has crashed, or whose run has ended. */
  void close() {
    incarnation.crashSwitch().kill();
    host.close();
  }

  BackendSwitchStatus status() {
    return Objects.requireNonNull(replica).status();
  }

  private @Nullable LogSeal pendingSeal() {
    Replica running = replica == null ? null : replica.replica();
    return running == null ? null : running.seal();
  }

  @Override
  public @Nullable String haltReason() {
    return Objects.requireNonNull(replica).haltReason();
  }

  @Override
  public ReplicaDoor gateway() {
    return Objects.requireNonNull(replica).gateway();
  }

  @Override
  public Gateway gateway(NodeId peer) {
    return connections.gateway(peer);
  }

  @Override
  public List<NodeId> peers() {
    return cluster.activeNodes().stream().filter(peer -> !peer.equals(node.id())).toList();
  }

  @Override
  public Backend backend(BackendSpec spec) {
    return history.catalog().backend(spec);
  }

  @Override
  public @Nullable RemoteLogManager remoteLog(BackendSpec spec) {
    return history.catalog().remoteLog(spec, this, random);
  }

  @Override
  public Replica.Components open(int generation, BackendSpec spec) {
    history.checkSuccessor(node.id().value(), generation, spec);
    history.checkStart(node, generation, converted);
    if (replica != null) {
      steps.accept(BackendSwitchStep.STARTING);
    }
    SimBackendGeneration opened = history.get(generation);
    if (generation == 0 && node.disk().configuredGeneration() > 0) {
      // A new data directory starts in generation 0, even if the configuration names a later
      // backend.
      SimBackendGeneration configured = history.get(node.disk().configuredGeneration());
      if (!configured.usesObjectStore()) {
        probePeers();
      }
      opened =
          new SimBackendGeneration(
              0,
              configured.backend(),
              configured.usesObjectStore() ? configured.invariants() : List.of(),
              configured.oracle());
    }
    String agreement = "generation " + generation + " of " + spec.name() + " " + spec.settings();
    cluster.world().tell(TraceKind.LIFE, node.id().value(), null, "runs " + agreement, generation);
    return node.backend().open(incarnation, opened, agreement, observer);
  }

  /**
   * Simulates how a replica with an empty disk queries its peers before it bootstraps a group. The
   * query may go unanswered on only a minority of the replicas, because a majority of empty
   * replicas would form a new group.
   */
  private void probePeers() {
    if (node.isFounder() && node.disk().members().read() == null && !cluster.expend(node.id())) {
      throw new ObsoleteBackendException("a peer reports a backend switch");
    }
  }

  @Override
  public SnapshotStore snapshots() {
    return new SimSnapshotStore(node.disk(), incarnation.crashSwitch());
  }

  @Override
  public SmallFile membersFile() {
    return new CrashingFile("members", node.disk().members(), incarnation.crashSwitch());
  }

  @Override
  public SmallFile backendFile() {
    return new CrashingFile("backend", node.disk().backend(), incarnation.crashSwitch());
  }

  @Override
  public void replaceLog(String backend, Consumer<LogStore> initializer) {
    if (replica == null) {
      cluster.world().coverage().hit("switch.conversion resumed");
    }
    incarnation.crashSwitch().call("delete the log");
    history.checkLogDeletion(node);
    node.disk().deleteLog();
    converted = true;
    initializer.accept(
        new SimLogStore(node.disk(), incarnation.crashSwitch(), random, (write, discarded) -> {}));
  }

  @Override
  public long freeBytes() {
    return node.disk().isFull() ? 0 : Long.MAX_VALUE;
  }

  @Override
  public ObjectStore openStore() {
    steps.accept(BackendSwitchStep.STORE_OPENED);
    return Objects.requireNonNull(cluster.objectStore())
        .open(node.id(), node.incarnation(), incarnation.crashSwitch(), random);
  }

  @Override
  public void await(CompletableFuture<?> future, Duration timeout) {
    host.await(future, nanoTime() + timeout.toNanos());
  }

  @Override
  public long nanoTime() {
    return node.clock().now().monotonicNanos();
  }

  /** A file whose writes can be interrupted by a power failure. */
  private record CrashingFile(String name, SmallFile file, CrashSwitch power) implements SmallFile {
    @Override
    public byte @Nullable [] read() {
      return file.read();
    }

    @Override
    public void replace(byte[] bytes) {
      power.call("write the " + name + " file");
      file.replace(bytes);
    }
  }
}
