// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.lifecycle.StartupProbe;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.shared.ReplicaComponents;
import io.quorate.core.runtime.switching.InitialMembership;
import io.quorate.core.runtime.switching.ReplicaEnvironment;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.sim.disk.SimSnapshotStore;
import io.quorate.sim.objectstore.SimBucket;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Provides the I/O for the {@link ReplicaLifecycle} of one simulated process. Runs with backend
 * switches use {@link SwitchingReplicaEnvironment}, which needs threads and so cannot run in the
 * lab.
 */
sealed class SimReplicaEnvironment implements ReplicaEnvironment
    permits SwitchingReplicaEnvironment {
  /** The id of the only log in a run without switches. */
  private static final UUID ONLY_LOG = new UUID(0, 1);

  final SimCluster cluster;
  final SimNode node;
  final SimNode.ProcessContext process;
  private final SimConnections connections;
  private @Nullable ReplicaObserver observer;

  SimReplicaEnvironment(SimCluster cluster, SimNode node, SimNode.ProcessContext process) {
    this.cluster = cluster;
    this.node = node;
    this.process = process;
    connections = new SimConnections(cluster, node.machine().value(), List.of());
  }

  /** Starts the process. The actors that switch the backend have no work, and are never run. */
  ReplicaLifecycle start() {
    ActorHost host =
        (name, actor, onFailure) ->
            name.endsWith("group-id")
                ? process.host().host(name, actor, onFailure)
                : new IdleHandle();
    return ReplicaLifecycle.load(node.configFile(), this, host, observer()).start();
  }

  /** Returns the observer that all backends of the process share. */
  final ReplicaObserver observer() {
    if (observer == null) {
      observer = cluster.settings().decorate(node, checker());
    }
    return observer;
  }

  ReplicaObserver checker() {
    return new HaltChecker(node, cluster.world(), cluster.oracle());
  }

  /** Returns the id of a backend's live log in the object store, or null if there is none. */
  @Nullable UUID logId(BackendSpec spec) {
    SimBucket bucket = cluster.bucket();
    return bucket == null || bucket.objects().isEmpty() ? null : ONLY_LOG;
  }

  @Override
  public StartupProbe probe() {
    return new SimStartupProbe(cluster, node.configFile(), this);
  }

  @Override
  public @Nullable String storedBackend() {
    return null;
  }

  @Override
  public byte @Nullable [] storedHardState() {
    return node.disk().hardState();
  }

  @Override
  public long newStartId(int generation) {
    return process.randomOf(generation).child("start").nextLong();
  }

  @Override
  public boolean usesObjectStore(BackendSpec spec) {
    return backend(spec).needs().objects();
  }

  @Override
  public ObjectStore openObjectStore(BackendSpec spec) {
    return usesObjectStore(spec)
        ? node.backend().openStore(process.crashSwitch())
        : ObjectStore.NONE;
  }

  @Override
  public Backend backend(BackendSpec spec) {
    return cluster.backend();
  }

  @Override
  public @Nullable RemoteLogManager remoteLog(BackendSpec spec) {
    return null;
  }

  @Override
  public ReplicaComponents open(BackendSpec spec, InitialMembership members, ObjectStore objects) {
    return node.backend().open(process, cluster.generation(), members, objects, "", observer());
  }

  @Override
  public SnapshotStore snapshots() {
    return new SimSnapshotStore(node.disk(), process.crashSwitch());
  }

  @Override
  public SmallFile membersFile() {
    return node.disk().members();
  }

  @Override
  public SmallFile backendFile() {
    return node.disk().backend();
  }

  @Override
  public void replaceLog(String backend, Consumer<LogStore> initializer) {
    throw new IllegalStateException("this run has no backend switches");
  }

  @Override
  public long freeBytes() {
    return node.disk().isFull() ? 0 : Long.MAX_VALUE;
  }

  @Override
  public SortedMap<NodeId, String> listedAddresses() {
    return node.process().addresses().listed();
  }

  @Override
  public Tombstone tombstone() {
    return node.data().tombstone();
  }

  @Override
  public String address() {
    return node.location().address();
  }

  @Override
  public List<NodeId> peers() {
    return cluster.activeNodes().stream().filter(peer -> !peer.equals(node.id())).toList();
  }

  @Override
  public Gateway gateway(NodeId peer) {
    return connections.gateway(peer);
  }

  private static final class IdleHandle implements ActorHost.Handle {
    @Override
    public void wake() {}

    @Override
    public void close() {}
  }
}
