// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.Entry;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.protocol.RoleChange;
import io.quorate.sim.world.World;
import java.util.List;

/** Checks the actions of one process against the {@link BackendSwitchHistory}. */
final class BackendSwitchChecker implements ProcessChecker {
  private final SimCluster cluster;
  private final SimNode node;
  private final World world;
  private final BackendSwitchHistory history;
  private final SwitchSupport.PerProcess process;
  private boolean converted;

  BackendSwitchChecker(
      SimCluster cluster,
      SimNode node,
      BackendSwitchHistory history,
      SwitchSupport.PerProcess process) {
    this.cluster = cluster;
    this.node = node;
    this.history = history;
    this.process = process;
    world = cluster.world();
  }

  @Override
  public String storedBackend() {
    return history.spec(node.disk().configuredGeneration()).name();
  }

  @Override
  public SimBackendGeneration open(int generation, BackendSpec spec) {
    history.checkSuccessor(node.id().value(), generation, spec);
    history.checkStart(node, generation, converted);
    if (generation > 0 || node.disk().configuredGeneration() <= 0) {
      return history.get(generation);
    }
    // A new data directory starts in generation 0, even if the configuration names a later backend.
    SimBackendGeneration configured = history.get(node.disk().configuredGeneration());
    return new SimBackendGeneration(
        0,
        configured.backend(),
        configured.usesObjectStore() ? configured.invariants() : List.of(),
        configured.oracle());
  }

  @Override
  public void beforeLogDeletion() {
    history.checkLogDeletion(node);
    converted = true;
  }

  /** Wraps a state machine so that the run fails if it is used after the log has been sealed. */
  @Override
  public StateMachine observe(StateMachine machine) {
    return new ObservedStateMachine(
        machine,
        index -> history.checkCommand(node.id(), node.generation(), index),
        () -> {
          if (node.pendingSeal() != null) {
            world.fail(node.id() + " served a read after its log was sealed");
          }
        });
  }

  @Override
  public void onRole(RoleChange change) {
    world.after(0, history::checkEpochs);
  }

  @Override
  public void onApplied(Entry entry, Outbox outbox) {
    LogSeal seal = node.pendingSeal();
    history.onApplied(node.id(), node.generation(), entry, seal);
    haltChecker().onApplied(entry, outbox);
    if (seal != null) {
      process.onStep(BackendSwitchStep.SEALED);
    }
  }

  @Override
  public void onSwitch(String backend) {
    node.backend().onStopped();
    process.onStep(BackendSwitchStep.STOPPED);
  }

  @Override
  public void onExcluded(String reason) {
    if (node.backend().usesObjectStore() && history.isSealed(node.generation())) {
      // This exclusion is expected: a backend switch has retired the replica's log, so it must
      // catch up from its peers.
      world.coverage().hit("switch.found a retired log");
      node.trace("is excluded from the quorum: " + reason);
    } else if (history.wasRemoved(node.id(), node.generation())) {
      node.trace("was removed: " + reason);
      node.decommission();
    } else {
      haltChecker().onExcluded(reason);
    }
  }

  @Override
  public void onHalt(String reason) {
    haltChecker().onHalt(reason);
  }

  private HaltChecker haltChecker() {
    return new HaltChecker(cluster, node, history.get(node.generation()).oracle());
  }
}
