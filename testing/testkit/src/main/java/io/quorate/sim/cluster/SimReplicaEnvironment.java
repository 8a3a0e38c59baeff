// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.lifecycle.StartupProbe;
import io.quorate.core.log.SnapshotRef;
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
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.disk.SimSnapshotStore;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Provides the I/O for the {@link ReplicaLifecycle} of one simulated process. */
final class SimReplicaEnvironment implements ReplicaEnvironment {
  /** The id of the only log in a run without switches. */
  private static final UUID ONLY_LOG = new UUID(0, 1);

  private final SimCluster cluster;
  final SimNode node;
  private final SimNode.ProcessContext process;
  private final ProcessChecker checker;
  private final SwitchSupport.@Nullable PerProcess switching;
  private final SimConnections connections;

  /** The observer that all backends of the process share. */
  private final ReplicaObserver observer;

  /**
   * Creates the environment of a process that is about to start.
   *
   * @param switching null in a run without backend switches
   */
  SimReplicaEnvironment(
      SimCluster cluster,
      SimNode node,
      SimNode.ProcessContext started,
      ProcessChecker checker,
      SwitchSupport.@Nullable PerProcess switching) {
    this.cluster = cluster;
    this.node = node;
    this.checker = checker;
    this.switching = switching;
    process =
        new SimNode.ProcessContext(
            started.crashSwitch(),
            started.random(),
            started.host(),
            checker.observe(started.machine()),
            started.metrics());
    connections = new SimConnections(cluster, node.machine().value(), List.of());
    observer = cluster.settings().decorate(node, checker);
  }

  /** Starts the process. */
  ReplicaLifecycle start() {
    // Without switches, the actors that switch the backend have no work, and are never run.
    ActorHost host =
        switching != null
            ? switching.host
            : (name, actor, onFailure) ->
                name.endsWith("group-id")
                    ? process.host().host(name, actor, onFailure)
                    : new IdleHandle();
    var lifecycle = ReplicaLifecycle.load(node.configFile(), this, host, observer).start();
    lifecycle.onServing();
    return lifecycle;
  }

  /** Returns the id of a backend's live log in the object store, or null if there is none. */
  @Nullable UUID logId(BackendSpec spec) {
    if (switching == null) {
      SimBucket bucket = cluster.bucket();
      return bucket == null || bucket.objects().isEmpty() ? null : ONLY_LOG;
    }
    if (!usesObjectStore(spec)) {
      return null;
    }
    var reader = new InstantBucketReader(Objects.requireNonNull(cluster.objectStore()));
    try {
      return Objects.requireNonNull(
              switching.catalog().remoteLog(spec, reader, switching.random.child("probe")))
          .id();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public StartupProbe probe() {
    return new SimStartupProbe(cluster, node.configFile(), this);
  }

  @Override
  public @Nullable String storedBackend() {
    return checker.storedBackend();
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
    return switching == null
        ? backend(spec).needs().objects()
        : switching.catalog().usesObjectStore(spec);
  }

  @Override
  public ObjectStore openObjectStore(BackendSpec spec) {
    return usesObjectStore(spec)
        ? node.backend().openStore(process.crashSwitch())
        : ObjectStore.NONE;
  }

  @Override
  public Backend backend(BackendSpec spec) {
    return switching == null ? cluster.backend() : switching.catalog().backend(spec);
  }

  @Override
  public @Nullable RemoteLogManager remoteLog(BackendSpec spec) {
    if (cluster.isOperated() && usesObjectStore(spec) && spec.settings().isEmpty()) {
      throw new IllegalArgumentException("no bucket is configured");
    }
    return switching == null
        ? null
        : switching.catalog().remoteLog(spec, switching, switching.random);
  }

  @Override
  public ReplicaComponents open(BackendSpec spec, InitialMembership members, ObjectStore objects) {
    int generation = members.directory().generation();
    SimBackendGeneration opened = checker.open(generation, spec);
    String agreement = "";
    if (switching != null) {
      if (node.isUp()) {
        switching.onStep(BackendSwitchStep.STARTING);
      }
      agreement = "generation " + generation + " of " + spec.name() + " " + spec.settings();
      cluster
          .world()
          .trace(TraceKind.LIFE, node.machine().value(), "runs " + agreement, generation);
    }
    return node.backend().open(process, opened, members, objects, agreement, observer);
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
    SmallFile file = node.disk().backend();
    return switching == null ? file : new CrashingFile(file, process.crashSwitch());
  }

  @Override
  public void replaceLog(String backend, Consumer<LogStore> initializer) {
    if (switching == null) {
      throw new IllegalStateException("this run has no backend switches");
    }
    if (!node.isUp()) {
      cluster.world().coverage().hit("switch.conversion resumed");
    }
    process.crashSwitch().call("delete the log");
    checker.beforeLogDeletion();
    node.disk().deleteLog();
    node.disk().setLogBackend(backend);
    initializer.accept(
        new SimLogStore(node.disk(), process.crashSwitch(), switching.random, (_, _) -> {}));
    process.crashSwitch().call("write the members file");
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
    return cluster.isOperated()
        ? List.copyOf(peerAddresses().keySet())
        : cluster.activeNodes().stream().filter(peer -> !peer.equals(node.id())).toList();
  }

  @Override
  public Gateway gateway(NodeId peer) {
    if (!cluster.isOperated()) {
      return connections.gateway(peer);
    }
    SimNode found = node.location().reach(peerAddresses().get(peer));
    if (found == null) {
      throw new IllegalStateException(peer + " is unreachable");
    }
    return connections.gateway(found.machine());
  }

  /** An operated machine knows nothing but its disk and its configuration file. */
  private SortedMap<NodeId, String> peerAddresses() {
    List<SnapshotRef> saved = snapshots().found();
    return node.process()
        .addresses()
        .ofPossiblePeers(node.id(), node.lifecycle().members().possiblePeers(saved));
  }

  /** The backend file, whose writes can be interrupted by a power failure. */
  private record CrashingFile(SmallFile file, CrashSwitch power) implements SmallFile {
    @Override
    public byte @Nullable [] read() {
      return file.read();
    }

    @Override
    public void replace(byte[] bytes) {
      power.call("write the backend file");
      file.replace(bytes);
    }
  }

  private static final class IdleHandle implements ActorHost.Handle {
    @Override
    public void wake() {}

    @Override
    public void close() {}
  }
}
