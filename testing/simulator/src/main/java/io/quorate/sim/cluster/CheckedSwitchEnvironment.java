// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.LogSeal;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.shared.ReplicaComponents;
import io.quorate.core.runtime.switching.InitialMembership;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks the backend switches of a process against the {@link BackendSwitchHistory}. */
final class CheckedSwitchEnvironment extends SwitchingReplicaEnvironment {
  private final BackendSwitchHistory history;
  private final Consumer<BackendSwitchStep> steps;
  private final BackendSwitchChecker checker;
  private final SimNode.ProcessContext observed;

  private @Nullable ReplicaLifecycle replica;
  private boolean converted;

  CheckedSwitchEnvironment(
      SimCluster cluster,
      SimNode node,
      SimNode.ProcessContext started,
      BackendSwitchHistory history,
      Consumer<BackendSwitchStep> steps) {
    super(cluster, node, started, history.catalog());
    this.history = history;
    this.steps = steps;
    checker = new BackendSwitchChecker(node, cluster.world(), history, this::pendingSeal, steps);
    observed =
        new SimNode.ProcessContext(
            started.crashSwitch(),
            started.random(),
            started.host(),
            checker.observe(started.machine()),
            started.metrics());
  }

  @Override
  ReplicaLifecycle start() {
    if (node.disk().configuredGeneration() < 0) {
      // A new machine is sometimes configured with the initial backend, which may be outdated. A
      // machine whose disk was replaced is configured with the current backend by default.
      boolean outdated = node.runNumber() == 1 && random.coin() && !node.config().isWritten();
      node.disk().configure(outdated ? 0 : history.generationOf(node.configFile().backend()));
    }
    replica = super.start();
    return replica;
  }

  @Override
  ReplicaObserver checker() {
    return checker;
  }

  private @Nullable LogSeal pendingSeal() {
    Replica running = replica == null ? null : replica.replica();
    return running == null ? null : running.seal();
  }

  @Override
  public String storedBackend() {
    return history.spec(node.disk().configuredGeneration()).name();
  }

  @Override
  public ReplicaComponents open(BackendSpec spec, InitialMembership members, ObjectStore objects) {
    int generation = members.directory().generation();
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
      opened =
          new SimBackendGeneration(
              0,
              configured.backend(),
              configured.usesObjectStore() ? configured.invariants() : List.of(),
              configured.oracle());
    }
    String agreement = announce(generation, spec);
    return node.backend().open(observed, opened, members, objects, agreement, observer());
  }

  @Override
  public void replaceLog(String backend, Consumer<LogStore> initializer) {
    if (replica == null) {
      cluster.world().coverage().hit("switch.conversion resumed");
    }
    super.replaceLog(backend, initializer);
  }

  @Override
  void beforeLogDeletion() {
    history.checkLogDeletion(node);
    converted = true;
  }

  @Override
  public ObjectStore openStore() {
    steps.accept(BackendSwitchStep.STORE_OPENED);
    return super.openStore();
  }
}
