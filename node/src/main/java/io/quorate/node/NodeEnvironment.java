// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.DeterminismAudit;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberAddresses;
import io.quorate.core.group.MembershipChangeRules;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.core.lifecycle.StartupProbe;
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
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.shared.ReplicaComponents;
import io.quorate.core.runtime.shared.ReplicaStorage;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.core.runtime.switching.InitialMembership;
import io.quorate.core.runtime.switching.ReplicaEnvironment;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.verify.PeerMessageCodec;
import io.quorate.node.client.NetworkConnector;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.replica.ApplicationComponents;
import io.quorate.node.replica.BackendSwitchConnections;
import io.quorate.node.replica.StateMachineNameFile;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Owns the files, the port and the object store of a {@link QuorateNode}, and assembles the
 * components of each backend that the node runs. This class is thread-safe.
 */
final class NodeEnvironment implements ReplicaEnvironment, AutoCloseable {
  private static final Logger LOG = ReplicaLogger.of(QuorateNode.class);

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
      NodeDestroyer destroyer,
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
  private final @Nullable String storedBackend;
  private final StorageEngine.Opened files;
  private final BackendSwitchConnections connections;
  private final Map<BackendSpec, Selection> selections = new ConcurrentHashMap<>();
  private final Map<NodeId, Endpoint> peerAddresses = new ConcurrentHashMap<>();
  private volatile ObjectStore objects = ObjectStore.NONE;
  private volatile Network.@Nullable ReplicaEnd replicaEndpoint;
  private volatile @Nullable InitialMembership members;

  private NodeEnvironment(
      QuorateConfig config,
      ReplicaPlugins plugins,
      Shared shared,
      StateMachine stateMachine,
      @Nullable String storedBackend,
      StorageEngine.Opened files) {
    this.config = config;
    this.plugins = plugins;
    this.shared = shared;
    this.stateMachine = stateMachine;
    this.storedBackend = storedBackend;
    this.files = files;
    connections =
        new BackendSwitchConnections(config.group(), plugins.network(), plugins.resources());
  }

  /** Opens and locks the data directory. */
  static NodeEnvironment openDirectory(
      QuorateConfig config, ReplicaPlugins plugins, Shared shared) {
    plugins.network().checkMayOpen(config.members().get(config.node()));
    StateMachine stateMachine = DeterminismAudit.ifAskedFor(shared.application().stateMachine());
    StorageEngine storage = plugins.storage();
    String stored = storage.storedBackend(config.dataDirectory());
    String expected = plugins.backend().name();
    // A plugin's name in the configuration may differ from the name of its backend.
    String storedBackend = expected.equals(stored) ? config.backend() : stored;
    BackendMetadata record = BackendSettingsFile.readRecord(storage, config.dataDirectory());
    if (record != null) {
      // Fail before anything is opened if the directory's backend is not available.
      expected = BackendSpecs.overlayStored(config, record.backend()).backend();
    }
    if (!plugins.backend().needs().objects()
        && storage.filesOfReplica(config.dataDirectory()).isEmpty()) {
      try {
        plugins.policy(config).checkMayStartEmpty();
      } catch (StartRefusedException e) {
        throw new StartException(String.valueOf(e.getMessage()), e);
      }
    }
    StorageEngine.Opened files = plugins.openFiles(config, stored == null ? expected : stored);
    return new NodeEnvironment(config, plugins, shared, stateMachine, storedBackend, files);
  }

  /** Starts the replica. Call this method only once. */
  ReplicaLifecycle start() {
    StateMachineNameFile.verify(files, config.dataDirectory(), stateMachine.name());
    BackendSettingsFile.update(config, files.backendFile());
    try {
      ReplicaLifecycle replica =
          ReplicaLifecycle.load(config.startup(), this, shared.host(), shared.observer());
      members = replica.members();
      forgetOwnTombstone();
      return replica.start();
    } catch (StartRefusedException e) {
      // If the store could not be opened, the cause determines whether a retry can help.
      if (e.reason() == StartRefusedException.Reason.STORE_UNAVAILABLE && e.getCause() == null) {
        throw StartException.retryable(String.valueOf(e.getMessage()), e);
      }
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  /** The next directory here would otherwise stop a destroyed group that was brought back. */
  private void forgetOwnTombstone() {
    SmallFile file = plugins.storage().tombstoneFile(config.dataDirectory());
    Tombstone others = members().membership().tombstone();
    if (file != null && !others.equals(Tombstone.read(file))) {
      file.replace(others.encode());
    }
  }

  /** Binds the port if no backend has done so yet, and starts serving clients. */
  synchronized void serve(ReplicaLifecycle replica) {
    if (replicaEndpoint == null) {
      // The replica is resuming a switch. Its peers and operators need its status in the meantime.
      members = replica.members();
      replicaEndpoint = plugins.network().open(networkIdentity(select(replica.status().backend())));
    } else if (!members().directory().usesObjectStore()) {
      warnIfMembersDiffer();
      warnIfAddressDiffers();
      warnIfAddressesAreMissing();
    }
    StateMachineNameFile.record(files, stateMachine.name());
    network().serve(replica.gateway());
    replica.onServing();
  }

  /** Logs a difference between the configured and the actual members, which may be unintended. */
  private void warnIfMembersDiffer() {
    List<NodeId> group =
        members().membership().configuration().members().stream().map(Member::node).toList();
    List<NodeId> configured = List.copyOf(config.members().keySet());
    if (!config.joins() && !group.isEmpty() && !group.equals(configured)) {
      LOG.warn(MembershipChangeRules.mismatchMessage("its own log", group, configured));
    }
  }

  private void warnIfAddressesAreMissing() {
    SortedMap<NodeId, Endpoint> dialed = addresses();
    for (Member member : members().directory().members().configuration().members()) {
      if (!member.address().isEmpty() && !dialed.containsKey(member.node())) {
        LOG.warn(
            "ignoring the address {} of {}, because an edit of quorate.members has moved or copied"
                + " the whole group. Add {} to quorate.members, or remove it from the group",
            member.address(),
            member.node(),
            member.node());
      }
    }
  }

  /** Logs that the file overrides the replica's logged address, as after a forgotten --join. */
  private void warnIfAddressDiffers() {
    Member self = members().membership().configuration().member(config.node());
    String listed = String.valueOf(config.members().get(config.node()));
    if (config.replica().listsOwnAddress()
        && self != null
        && !self.address().isEmpty()
        && !self.isAt(listed)) {
      LOG.warn(
          "{} of group {} listens at {}, but its log has the address {}. If the log is right,"
              + " update quorate.members and restart. Otherwise, check that 'quorate admin move'"
              + " was run",
          config.node(),
          config.group(),
          listed,
          self.address());
    }
  }

  @Override
  public StartupProbe probe() {
    return new PeerProbe(config, plugins);
  }

  @Override
  public @Nullable String storedBackend() {
    return storedBackend;
  }

  @Override
  public byte @Nullable [] storedHardState() {
    return files.log().peekHardState();
  }

  @Override
  public long newStartId(int generation) {
    return new SecureRandom().nextLong();
  }

  @Override
  public boolean usesObjectStore(BackendSpec spec) {
    if (!selections.containsKey(spec)) {
      // Report a backend that is not installed as a startup error.
      var _ = BackendSpecs.overlayStored(config, spec);
    }
    return select(spec).usesObjectStore();
  }

  private Selection select(BackendSpec spec) {
    if (selections.size() > SELECTIONS_MAX) {
      selections.clear();
    }
    return selections.computeIfAbsent(spec, this::configure);
  }

  private Selection configure(BackendSpec spec) {
    QuorateConfig effective = BackendSpecs.overlay(config, spec);
    ReplicaPlugins selected = effective.equals(config) ? plugins : plugins.afterSwitch(effective);
    RemoteLogManager log =
        selected.backend().needs().objects() ? selected.remoteLog(effective) : null;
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
  public synchronized ReplicaComponents open(
      BackendSpec spec, InitialMembership next, ObjectStore store) {
    Selection selected = select(spec);
    int generation = next.directory().generation();
    members = next;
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
    return new ReplicaComponents(
        seat,
        backend,
        stateMachine,
        new ReplicaStorage(
            files.log(), files.snapshots(), store, next.membership(), files.results()),
        network().transport(),
        shared.clock(),
        shared.host(),
        limits(config, backend.needs()),
        SessionLimits.DEFAULT,
        shared.metrics(),
        shared.observer(),
        shared.application().effects(),
        shared.application().tracer(),
        config.replica().stateMachine(),
        config.replica().leader().preference(network()::sharesAddress),
        config.snapshotIntervalFactorMax(),
        config.replica().rocksDigest(),
        config.replica().accessControl());
  }

  @Override
  public ObjectStore openObjectStore(BackendSpec spec) throws IOException {
    try {
      objects = select(spec).plugins().objects().open(config.group(), config.node());
      return objects;
    } catch (StartException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private Network.Place networkIdentity(Selection selected) {
    return new Network.Place(
        config.group(),
        config.node(),
        addresses(),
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

  static RuntimeLimits limits(QuorateConfig config, Backend.Needs needs) {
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
  public void backUpBeside(RemoteLogManager log, UUID id, LogSeal seal, GroupIdentity group)
      throws IOException {
    Backups.keepBeside(log, id, snapshots(), seal.successor().name(), group);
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
    SmallFile file = files.backendFile();
    return file == null ? null : new BackendSettingsFile(file, BackendSpecs.of(config));
  }

  @Override
  public Tombstone tombstone() {
    return Tombstone.read(plugins.storage().tombstoneFile(config.dataDirectory()));
  }

  @Override
  public void destroy(byte[] request, Gateway.ReplySink sink, long tag) {
    shared.destroyer().handle(members().membership().identity(), request, sink, tag);
  }

  @Override
  public void replaceLog(String backend, Consumer<LogStore> initializer) {
    files.replaceLog(backend, initializer);
  }

  @Override
  public long freeBytes() {
    return files.freeBytes();
  }

  /** Returns the member addresses with which the most recent backend started. */
  SortedMap<NodeId, Endpoint> addresses() {
    InitialMembership initial = members();
    SortedMap<NodeId, Endpoint> known =
        memberAddresses().atStart(config.node(), initial.contacts(), initial.dialedMembers());
    if (!known.containsKey(config.node())) {
      throw new StartException(
          "node "
              + config.node()
              + " has no address. Add it to quorate.members, or pass '--join HOST:PORT'");
    }
    return Collections.unmodifiableSortedMap(known);
  }

  private MemberAddresses<Endpoint> memberAddresses() {
    return new MemberAddresses<>(
        config.members(), config.replica().listsOwnAddress(), Endpoint::parse);
  }

  @Override
  public SortedMap<NodeId, String> listedAddresses() {
    return new TreeMap<>(NetworkConnector.toText(config.members()));
  }

  @Override
  public String address() {
    return Objects.toString(config.members().get(config.node()), "");
  }

  @Override
  public List<NodeId> peers() {
    SortedMap<NodeId, Endpoint> known = possiblePeers(files.snapshots().found());
    peerAddresses.putAll(known);
    return List.copyOf(known.keySet());
  }

  /** Returns the other members, and the nodes in the file. */
  SortedMap<NodeId, Endpoint> possiblePeers(List<SnapshotRef> snapshots) {
    return memberAddresses().ofPossiblePeers(config.node(), members().possiblePeers(snapshots));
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
    if (plugins.objects() instanceof ApplicationObjectStorage storage) {
      storage.close();
    }
    files.close();
  }

  /** Unlocks the data directory, but keeps the port. The replica must have been closed. */
  void closeFiles() {
    files.close();
  }
}
