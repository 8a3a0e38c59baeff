// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.apply.RocksDigest;
import io.quorate.core.identity.Membership;
import io.quorate.core.port.Backend;
import io.quorate.core.port.EffectHost;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.shared.ReplicaComponents;
import io.quorate.core.runtime.shared.ReplicaStorage;
import io.quorate.core.runtime.switching.InitialMembership;
import io.quorate.core.verify.PeerMessageCodec;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.disk.SimSnapshotStore;
import io.quorate.sim.net.SimTransport;
import io.quorate.sim.objectstore.SimObjectStore;
import io.quorate.sim.oracle.CoreObserver;
import io.quorate.sim.oracle.InstrumentedBackend;
import io.quorate.sim.oracle.ProtocolInvariant;
import io.quorate.sim.outside.Receiver;
import io.quorate.sim.outside.SimEffectHost;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates and holds the components of the backend that a {@link SimNode} is running. */
final class NodeBackendComponents {
  private final SimCluster cluster;
  private final World world;
  private final SimNode node;
  private final NodeId id;
  private final SimDisk disk;
  private @Nullable PeerConnector connector;
  private ApplyOptions applyOptions = ApplyOptions.DEFAULT;
  private @Nullable SimBackendGeneration opened;
  private @Nullable SimTransport transport;
  private @Nullable SimObjectStore store;
  private @Nullable ReplicaCore core;
  private @Nullable Membership members;

  NodeBackendComponents(SimCluster cluster, SimNode node) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.node = node;
    this.id = node.id();
    this.disk = node.disk();
  }

  /**
   * Creates the components for one backend of the running process.
   *
   * @param agreement the value that peers must share in order to connect
   */
  ReplicaComponents open(
      SimNode.ProcessContext process,
      SimBackendGeneration next,
      InitialMembership initial,
      ObjectStore objects,
      String agreement,
      ReplicaObserver observer) {
    CrashSwitch crashSwitch = process.crashSwitch();
    opened = next;
    cluster.timeChecker().allow(next.backend().clockTolerance());
    SimRandom own = process.randomOf(next.number());
    // Skip the protocol invariants if the disk was rolled back. Such a replica is expected to
    // violate them, and safety relies on its peers rejecting it.
    List<ProtocolInvariant> rules =
        node.isRolledBack() && !next.usesObjectStore() ? List.of() : next.invariants();
    Backend backend =
        new InstrumentedBackend(
            next.backend(),
            new CoreObserver(
                world,
                next.oracle(),
                cluster.timeChecker(),
                node.clock(),
                node.machine(),
                rules,
                () -> cluster.settings().beforeRestore(node)),
            made -> core = made);
    members = initial.membership();
    SimTransport ownTransport =
        new SimTransport(
            world,
            cluster.network(),
            id,
            new PeerMessageCodec(next.backend().codec()),
            crashSwitch,
            (to, message) -> onMessageSent(rules, to, message));
    ownTransport.connections().requireAgreement(agreement);
    transport = ownTransport;
    connector =
        new PeerConnector(
            cluster,
            node,
            ownTransport,
            node.process().addresses().atStart(id, initial.contacts(), initial.dialedMembers()));
    ownTransport.connections().useRoutes(connector);
    if (!cluster.isOperated() && next.usesObjectStore()) {
      ownTransport.knowsOnly(initial.contacts());
    }
    if (node.isUp()) { // The process is switching its backend.
      world.after(0, connector::connect);
    }
    PerNodeSettings.Application application =
        cluster
            .settings()
            .decorate(
                node,
                new PerNodeSettings.Application(process.machine(), process.host(), applyOptions));
    return new ReplicaComponents(
        new Seat(
            cluster.group(), id, initial.voters(), node.location().address(), own.child("core")),
        backend,
        application.machine(),
        new ReplicaStorage(
            new SimLogStore(
                disk,
                crashSwitch,
                own.child("disk"),
                (write, discarded) -> next.oracle().onDurable(node.machine(), write, discarded)),
            new SimSnapshotStore(disk, crashSwitch),
            objects,
            initial.membership(),
            disk.results()),
        ownTransport,
        node.clock(),
        application.host(),
        cluster.settings().limitsOf(id, cluster.options().limits(), next.backend().needs()),
        cluster.options().sessionLimits(),
        process.metrics(),
        observer,
        newEffectHost(crashSwitch),
        null,
        application.options().withEvents(cluster.settings().eventRetention()),
        cluster.settings().leaderPreferenceOf(id),
        cluster.settings().snapshotIntervalFactorMax(),
        RocksDigest.AUTO,
        /* accessControl= */ false);
  }

  /** Drops the components after a crash or a switch has stopped the backend. */
  void onStopped() {
    core = null;
    transport = null;
    store = null;
  }

  /** Returns true if the running backend keeps its log in the object store. */
  boolean usesObjectStore() {
    return store != null;
  }

  private void onMessageSent(List<ProtocolInvariant> rules, NodeId to, ProtocolMessage message) {
    for (ProtocolInvariant rule : rules) {
      rule.onLeave(id, to, message);
      rule.onPromise(id, to, message, disk.hardState());
    }
  }

  private EffectHost newEffectHost(CrashSwitch crashSwitch) {
    Receiver called = cluster.receiver();
    int own = node.runNumber();
    Consumer<Runnable> process =
        callback -> {
          if (node.runNumber() == own) {
            node.ask(handler -> callback.run());
          }
        };
    return called == null
        ? EffectHost.NONE
        : new SimEffectHost(id, called, crashSwitch, world, node.clock(), process);
  }

  ObjectStore openStore(CrashSwitch crashSwitch) {
    SimObjectStore opened =
        Objects.requireNonNull(cluster.objectStore())
            .open(node.machine(), node.runNumber(), crashSwitch);
    store = opened;
    return opened;
  }

  /** Starts connecting to the peers. */
  void connect() {
    if (connector != null) {
      connector.connect();
    }
  }

  @Nullable PeerConnector connector() {
    return connector;
  }

  /** Closes the connections to the peers and the object store after a crash. */
  void close() {
    SimTransport own = transport;
    if (own != null) {
      own.close();
    }
    SimObjectStore ownStore = store;
    if (ownStore != null) {
      ownStore.abandon();
    }
  }

  void useApplyOptions(ApplyOptions options) {
    applyOptions = options;
  }

  int generation() {
    return opened == null ? 0 : opened.number();
  }

  /** Returns the backend that was started last, with its checks. */
  SimBackendGeneration opened() {
    return Objects.requireNonNull(opened);
  }

  @Nullable SimTransport transport() {
    return transport;
  }

  @Nullable ReplicaCore core() {
    return core;
  }

  boolean wasStarted() {
    return transport != null
        && members != null
        && (members.awaitsGroupId() || transport.connections().wasStarted());
  }

  /** Returns the membership of the last backend that was started, even if it has stopped. */
  @Nullable Membership members() {
    return members;
  }
}
