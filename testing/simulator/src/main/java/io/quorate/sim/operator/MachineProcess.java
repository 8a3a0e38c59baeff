// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.apply.ControlState;
import io.quorate.core.apply.RocksDigest;
import io.quorate.core.balance.LeaderPreference;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.lifecycle.StartupProbe;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Backend;
import io.quorate.core.port.EffectHost;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.replica.ReplicaStorage;
import io.quorate.core.runtime.switching.InitialMembership;
import io.quorate.core.runtime.switching.ReplicaEnvironment;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.verify.PeerMessageCodec;
import io.quorate.sim.cluster.ExceptionFormatter;
import io.quorate.sim.cluster.SimActorHost;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.SimulatedCrash;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Supplies the I/O for the production {@link ReplicaLifecycle}, from one start until a crash. */
final class MachineProcess
    implements ReplicaEnvironment, ReplicaObserver, SimActorHost.HostMachine {
  private final DataCenter site;
  private final Machine machine;
  private final ConfigFile file;
  private final SimRandom random;
  private final SimActorHost host;
  private final WriteList state = new WriteList();
  private final ConsensusMetrics metrics = new ConsensusMetrics();
  private final ReplicaLifecycle lifecycle;
  private @Nullable DialingTransport transport;

  MachineProcess(DataCenter site, Machine machine, SimRandom random) {
    this.site = site;
    this.machine = machine;
    this.random = random;
    file = machine.file();
    host = new SimActorHost(site.world(), machine.clock(), this);
    var config =
        new StartupConfig(
            DataCenter.GROUP,
            machine.name(),
            machine.toString(),
            file.names(),
            file.joins(),
            file.backend());
    lifecycle = new ReplicaLifecycle(config, this, host, this);
  }

  ReplicaLifecycle lifecycle() {
    return lifecycle;
  }

  String writes() {
    return state.toString();
  }

  @Nullable DialingTransport transport() {
    return transport;
  }

  void kill() {
    host.stopAll();
    if (transport != null) {
      transport.close();
    }
  }

  @Override
  public Replica.Components open(BackendSpec spec, InitialMembership members, ObjectStore objects) {
    machine.setStoredBackend(spec.name());
    SortedMap<NodeId, String> addresses = new TreeMap<>(file.members());
    addresses.keySet().retainAll(members.contacts());
    putAddresses(members.directory().members().configuration(), addresses);
    String agreement =
        "generation "
            + members.directory().generation()
            + " on "
            + spec.name()
            + " "
            + spec.settings();
    machine.trace("runs " + agreement);
    Backend backend = backend(spec);
    transport =
        new DialingTransport(
            site.world(),
            machine,
            addresses,
            agreement,
            new PeerMessageCodec(backend.codec()),
            random);
    return new Replica.Components(
        new Seat(DataCenter.GROUP, machine.name(), members.voters(), machine.address(), random),
        backend,
        state,
        new ReplicaStorage(
            machine.openLog(),
            snapshots(),
            objects,
            members.membership(),
            machine.disk().results()),
        transport,
        machine.clock(),
        host,
        RuntimeLimits.DEFAULT,
        SessionLimits.DEFAULT,
        metrics,
        this,
        EffectHost.NONE,
        null,
        ApplyOptions.DEFAULT,
        LeaderPreference.NONE,
        /* snapshotIntervalFactorMax= */ 1,
        ControlState.LEVEL_MAX,
        RocksDigest.AUTO,
        /* accessControl= */ false);
  }

  private static void putAddresses(Configuration members, Map<NodeId, String> addresses) {
    members.members().stream()
        .filter(member -> !member.address().isEmpty())
        .forEach(member -> addresses.put(member.node(), member.address()));
  }

  private SortedMap<NodeId, String> peerAddresses() {
    SortedMap<NodeId, String> addresses = new TreeMap<>(file.members());
    List<SnapshotRef> saved = snapshots().found();
    if (!saved.isEmpty() && saved.getLast().configuration().length > 0) {
      putAddresses(Configuration.decode(saved.getLast().configuration()), addresses);
    }
    putAddresses(lifecycle.members().membership().configuration(), addresses);
    addresses.remove(machine.name());
    return addresses;
  }

  @Override
  public List<NodeId> peers() {
    return List.copyOf(peerAddresses().keySet());
  }

  @Override
  public Gateway gateway(NodeId peer) {
    Machine other = machine.reach(peerAddresses().get(peer));
    if (other == null) {
      throw new IllegalStateException(peer + " is unreachable");
    }
    return other.gateway();
  }

  @Override
  public StartupProbe probe() {
    return new MachineProbe(site, machine, file);
  }

  @Override
  public @Nullable String storedBackend() {
    return machine.storedBackend();
  }

  @Override
  public long newStartId(int generation) {
    return random.nextLong();
  }

  @Override
  public boolean usesObjectStore(BackendSpec spec) {
    return site.usesObjectStore(spec);
  }

  @Override
  public ObjectStore openObjectStore(BackendSpec spec) {
    return usesObjectStore(spec) ? site.openStore() : ObjectStore.NONE;
  }

  @Override
  public Backend backend(BackendSpec spec) {
    return site.backend(spec);
  }

  @Override
  public @Nullable RemoteLogManager remoteLog(BackendSpec spec) {
    return site.remoteLog(spec);
  }

  @Override
  public SnapshotStore snapshots() {
    return machine.snapshots();
  }

  @Override
  public SmallFile membersFile() {
    return machine.disk().members();
  }

  @Override
  public SmallFile backendFile() {
    return machine.disk().backend();
  }

  @Override
  public void replaceLog(String backend, Consumer<LogStore> initializer) {
    machine.disk().deleteLog();
    machine.setStoredBackend(backend);
    initializer.accept(machine.openLog());
  }

  @Override
  public long freeBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public void onRole(RoleChange change) {
    if (change.role() == Role.LEADER) {
      site.world().coverage().hit(OperatorRun.ELECTIONS);
    }
    site.world().tell(TraceKind.ROLE, machine.toString(), null, change, 0);
  }

  @Override
  public void onHalt(String reason) {
    machine.trace("stops serving: " + reason);
  }

  @Override
  public long delayNanos(String actor) {
    return random.between(1_000, 200_000);
  }

  @Override
  public long heldUntilNanos(String actor) {
    return 0;
  }

  @Override
  public boolean frozen(String actor) {
    return false;
  }

  @Override
  public void onPowerCut(SimulatedCrash crash) {
    throw crash;
  }

  @Override
  public void onFailure(String actor, Throwable failure) {
    if (!(failure instanceof StorageFault)) {
      site.world()
          .fail(actor + " of " + machine + " failed: " + ExceptionFormatter.describe(failure));
    }
  }
}
