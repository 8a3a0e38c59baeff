// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.DeterminismAudit;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.replica.ReplicaStorage;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.core.runtime.switching.BackendSwitchingReplica;
import io.quorate.core.runtime.switching.ObsoleteBackendException;
import io.quorate.core.runtime.switching.ReplicaEnvironment;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.verify.PeerMessageCodec;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the files, the port and the object store of a {@link QuorateNode}, and assembles the
 * components of each backend that the node runs. This class is thread-safe.
 */
final class NodeEnvironment implements ReplicaEnvironment, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(QuorateNode.class);

  /**
   * The components that all backends of a node share.
   *
   * @param onBackend receives the name of each backend before it starts
   */
  record Shared(
      ApplicationComponents application,
      Clock clock,
      ActorHost host,
      ConsensusMetrics metrics,
      ReplicaObserver observer,
      Consumer<String> onBackend) {}

  /** The plugins of a backend, and the configuration from which they were created. */
  private record Selection(
      QuorateConfig config, ReplicaPlugins plugins, @Nullable RemoteLogManager remoteLog) {
    boolean usesObjectStore() {
      return plugins.backend().needs().objects();
    }
  }

  /**
   * The maximum number of cached backend selections. It allows for the previous, current and next
   * backend, plus a few dry runs.
   */
  private static final int SELECTIONS_MAX = 8;

  private final QuorateConfig config;
  private final ReplicaPlugins plugins;
  private final Shared shared;
  private final StateMachine stateMachine;
  private final DataDirectoryBackendInfo initial;
  private final StorageEngine.Opened files;
  private final BackendSwitchConnections connections;
  private final Map<BackendSpec, Selection> selections = new ConcurrentHashMap<>();
  private final Map<NodeId, Endpoint> peerAddresses = new ConcurrentHashMap<>();
  private volatile ObjectStore objects = ObjectStore.NONE;
  private volatile Network.@Nullable ReplicaEnd replicaEndpoint;
  private volatile @Nullable InitialMembership members;

  /** Opens the data directory. */
  NodeEnvironment(QuorateConfig config, ReplicaPlugins plugins, Shared shared) {
    this.config = config;
    this.plugins = plugins;
    this.shared = shared;
    stateMachine = DeterminismAudit.ifAskedFor(shared.application().stateMachine());
    connections = new BackendSwitchConnections(config.group(), plugins.network());
    initial = DataDirectoryBackendInfo.of(config, plugins);
    // Fail before anything is opened if the directory's backend is not available.
    QuorateConfig unused = DataDirectoryBackendInfo.overlay(config, initial.spec());
    files = initial.open(config, plugins.storage());
  }

  /** Starts the replica. Call this method only once. */
  BackendSwitchingReplica start() {
    return new BackendSwitchingReplica(
        config.group(), config.node(), initial.spec(), this, shared.host(), shared.observer());
  }

  /** Binds the port if no backend has done so yet, and starts serving clients. */
  synchronized void serve(BackendSwitchingReplica replica) {
    Selection selected = select(initial.spec());
    if (replicaEndpoint == null) {
      // The replica is resuming a switch. Its peers and operators need its status in the meantime.
      members =
          InitialMembership.load(
              config, files.members(), selected.usesObjectStore(), initial.generation());
      replicaEndpoint = plugins.network().open(networkIdentity(selected));
    } else if (!selected.usesObjectStore()) {
      members().warnIfDifferentFrom(config);
    }
    network().serve(replica.gateway());
  }

  private Selection select(BackendSpec spec) {
    if (selections.size() > SELECTIONS_MAX) {
      selections.clear();
    }
    return selections.computeIfAbsent(spec, this::configure);
  }

  private Selection configure(BackendSpec spec) {
    QuorateConfig effective = BackendSpecs.overlay(config, spec);
    ReplicaPlugins selected = effective.equals(config) ? plugins : ReplicaPlugins.of(effective);
    RemoteLogManager log =
        selected.backend().needs().objects()
            ? QuorateStorage.sharedLog(effective)
                .flatMap(it -> it.remoteLog(config.group()))
                .orElse(null)
            : null;
    return new Selection(effective, selected, log);
  }

  @Override
  public Backend backend(BackendSpec spec) {
    Network.ReplicaEnd bound = replicaEndpoint;
    if (bound != null && !bound.canReplaceTransport()) {
      throw new IllegalArgumentException("this transport does not support switching the backend");
    }
    return select(spec).plugins().backend();
  }

  @Override
  public @Nullable RemoteLogManager remoteLog(BackendSpec spec) {
    return select(spec).remoteLog();
  }

  @Override
  public synchronized Replica.Components open(int generation, BackendSpec spec) {
    Selection selected = select(spec);
    InitialMembership next =
        InitialMembership.load(config, files.members(), selected.usesObjectStore(), generation);
    if (generation == 0 && !selected.usesObjectStore() && files.members() != null) {
      next.probe(config, plugins.network());
    }
    members = next;
    objects = openObjectStore(selected, generation);
    if (generation == 0) {
      checkNewRemoteLog(selected.remoteLog());
    }
    Network.Place place = networkIdentity(selected);
    if (replicaEndpoint == null) {
      replicaEndpoint = plugins.network().open(place);
    }
    if (generation > 0) {
      network().replaceTransport(place, generation, selected.usesObjectStore());
      warnIfOutdated(selected.config());
    }
    shared.onBackend().accept(spec.name());
    Backend backend = selected.plugins().backend();
    Seat seat =
        new Seat(
            config.group(),
            config.node(),
            next.voters(),
            place.address().toString(),
            new SplittableRandom(new SecureRandom().nextLong()));
    return new Replica.Components(
        seat,
        backend,
        stateMachine,
        new ReplicaStorage(
            files.log(), files.snapshots(), objects, next.membership(), files.results()),
        network().transport(),
        shared.clock(),
        shared.host(),
        limits(backend.needs()),
        SessionLimits.DEFAULT,
        shared.metrics(),
        shared.observer(),
        shared.application().effects(),
        shared.application().tracer(),
        config.stateMachine(),
        config.leader().preference(network()::sharesAddress));
  }

  /** Prevents this replica from creating a group in a bucket that was emptied after a switch. */
  private void checkNewRemoteLog(@Nullable RemoteLogManager log) {
    boolean hasPeers =
        config.members().keySet().stream().anyMatch(node -> !node.equals(config.node()));
    if (log != null && hasPeers && snapshots().found().isEmpty() && mayBeMissing(log)) {
      try {
        PeerProbe.checkNotSwitched(config, plugins.network());
      } catch (ObsoleteBackendException e) {
        objects.close();
        throw e;
      }
    }
  }

  private static boolean mayBeMissing(RemoteLogManager log) {
    try {
      return log.id() == null;
    } catch (IOException e) {
      return true;
    }
  }

  private ObjectStore openObjectStore(Selection selected, int generation) {
    try {
      return selected.plugins().objects().open(config.group(), config.node());
    } catch (StartException e) {
      if (replicaEndpoint != null) {
        throw new UncheckedIOException(e.getMessage(), new IOException(e));
      }
      BackendSwitchStatus peer = PeerProbe.findLatestSwitch(config, plugins.network());
      throw peer != null && peer.generation() > generation ? new ObsoleteBackendException(e) : e;
    }
  }

  private Network.Place networkIdentity(Selection selected) {
    return new Network.Place(
        config.group(),
        config.node(),
        members().addresses(),
        selected.config().agreement(),
        selected.config().settingsAgreement(),
        new PeerMessageCodec(selected.plugins().backend().codec()));
  }

  private void warnIfOutdated(QuorateConfig effective) {
    if (!effective.equals(config)) {
      LOG.warn(
          "group {} was switched to the {} backend, but the configuration of {} specifies"
              + " {}. Using the backend settings stored in the data directory until the"
              + " configuration is updated",
          config.group(),
          effective.backend(),
          config.node(),
          effective.backend().equals(config.backend())
              ? "different backend settings"
              : "the " + config.backend() + " backend");
    }
  }

  private RuntimeLimits limits(Backend.Needs needs) {
    RuntimeLimits base = RuntimeLimits.DEFAULT;
    return new RuntimeLimits(
        config.limits().command().toIntBytes(),
        config.limits().inFlight().bytes(),
        needs.batchBytesMax() > 0 ? needs.batchBytesMax() : base.batchBytesMax(),
        needs.batchCommandsMax() > 0 ? needs.batchCommandsMax() : base.batchCommandsMax(),
        base.readsWaitingMax(),
        base.readTimeout(),
        base.inboxMessagesMax(),
        base.applyBacklogBytesMax(),
        config.snapshot().everyLogBytes().bytes(),
        config.snapshot().keep(),
        base.tailBytesMax(),
        config.sessions().max(),
        config.sessions().expireAfter(),
        config.disk().scrubEvery());
  }

  /** Returns the members of the most recently started backend. Valid after {@link #serve}. */
  InitialMembership members() {
    return Objects.requireNonNull(members);
  }

  /** Returns the replica's network endpoint. Valid after {@link #serve}. */
  Network.ReplicaEnd network() {
    return Objects.requireNonNull(replicaEndpoint);
  }

  @Override
  public SnapshotStore snapshots() {
    return files.snapshots();
  }

  @Override
  public @Nullable SmallFile membersFile() {
    return files.members();
  }

  @Override
  public @Nullable SmallFile backendFile() {
    return files.backendFile();
  }

  @Override
  public void replaceLog(String backend, Consumer<LogStore> initializer) {
    files.replaceLog(backend, initializer);
  }

  @Override
  public long freeBytes() {
    return files.freeBytes();
  }

  /** Includes all configured nodes, because they may have joined while this replica was down. */
  @Override
  public List<NodeId> peers() {
    SortedMap<NodeId, Endpoint> known = new TreeMap<>(config.members());
    List<SnapshotRef> snapshots = files.snapshots().found();
    if (!snapshots.isEmpty() && snapshots.getLast().configuration().length > 0) {
      known.putAll(
          InitialMembership.addressesIn(Configuration.decode(snapshots.getLast().configuration())));
    }
    InitialMembership current = members;
    if (current != null) {
      known.putAll(InitialMembership.addressesIn(current.membership().configuration()));
    }
    known.remove(config.node());
    peerAddresses.putAll(known);
    return List.copyOf(known.keySet());
  }

  @Override
  public Gateway gateway(NodeId peer) {
    return connections.gateway(Objects.requireNonNull(peerAddresses.get(peer)));
  }

  /** Releases everything. The replica must have been closed. */
  @Override
  public void close() {
    connections.close();
    if (replicaEndpoint != null) {
      network().close();
    }
    objects.close();
    files.close();
  }
}
