// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.shared.ReplicaComponents;
import io.quorate.core.runtime.switching.InitialMembership;
import io.quorate.sim.trace.TraceKind;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The environment of a machine that knows nothing but its disk and its configuration file. */
final class OperatedEnvironment extends SwitchingReplicaEnvironment implements ReplicaObserver {
  private final OperatedLogs logs;
  private final Consumer<BackendSwitchStep> steps;

  OperatedEnvironment(
      SimCluster cluster,
      SimNode node,
      SimNode.ProcessContext process,
      BackendCatalog catalog,
      OperatedLogs logs,
      Consumer<BackendSwitchStep> steps) {
    super(cluster, node, process, catalog);
    this.logs = logs;
    this.steps = steps;
  }

  @Override
  ReplicaObserver checker() {
    return this;
  }

  @Override
  public @Nullable String storedBackend() {
    return node.disk().logBackend();
  }

  @Override
  public @Nullable RemoteLogManager remoteLog(BackendSpec spec) {
    if (usesObjectStore(spec) && spec.settings().isEmpty()) {
      throw new IllegalArgumentException("no bucket is configured");
    }
    return super.remoteLog(spec);
  }

  @Override
  public ReplicaComponents open(BackendSpec spec, InitialMembership members, ObjectStore objects) {
    if (node.isUp()) {
      steps.accept(BackendSwitchStep.STARTING);
    }
    node.disk().setLogBackend(spec.name());
    int generation = members.directory().generation();
    SimBackendGeneration opened = logs.open(node, generation, spec);
    return node.backend()
        .open(process, opened, members, objects, announce(generation, spec), observer());
  }

  @Override
  public ObjectStore openStore() {
    steps.accept(BackendSwitchStep.STORE_OPENED);
    return super.openStore();
  }

  @Override
  public List<NodeId> peers() {
    return List.copyOf(peerAddresses().keySet());
  }

  @Override
  public Gateway gateway(NodeId peer) {
    SimNode found = node.location().reach(peerAddresses().get(peer));
    if (found == null) {
      throw new IllegalStateException(peer + " is unreachable");
    }
    return super.gateway(found.machine());
  }

  private SortedMap<NodeId, String> peerAddresses() {
    List<SnapshotRef> saved = snapshots().found();
    return node.process()
        .addresses()
        .ofPossiblePeers(node.id(), node.lifecycle().members().possiblePeers(saved));
  }

  @Override
  public void onApplied(Entry entry, Outbox outbox) {
    Replica running = node.isUp() ? node.lifecycle().replica() : null;
    if (running != null && running.seal() != null) {
      steps.accept(BackendSwitchStep.SEALED);
    }
  }

  @Override
  public void onSwitch(String backend) {
    node.backend().onStopped();
    steps.accept(BackendSwitchStep.STOPPED);
  }

  @Override
  public void onExcluded(String reason) {
    trace(TraceKind.LIFE, "is excluded from the quorum: " + reason);
  }

  @Override
  public void onHalt(String reason) {
    trace(TraceKind.LIFE, "halted: " + reason);
    if (node.process().redeployIfTooOld(reason) || node.process().mayHalt(reason)) {
      node.process().scheduleRestart();
    }
  }

  private void trace(TraceKind kind, Object what) {
    cluster.world().tell(kind, node.machine().value(), null, what, 0);
  }
}
