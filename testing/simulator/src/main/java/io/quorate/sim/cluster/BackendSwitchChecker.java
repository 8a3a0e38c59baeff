// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.Entry;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.World;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks the actions of one process against the {@link BackendSwitchHistory}. */
final class BackendSwitchChecker implements ReplicaObserver {
  private final SimNode node;
  private final World world;
  private final BackendSwitchHistory history;
  private final Supplier<@Nullable LogSeal> pendingSeal;
  private final Consumer<BackendSwitchStep> steps;

  BackendSwitchChecker(
      SimNode node,
      World world,
      BackendSwitchHistory history,
      Supplier<@Nullable LogSeal> pendingSeal,
      Consumer<BackendSwitchStep> steps) {
    this.node = node;
    this.world = world;
    this.history = history;
    this.pendingSeal = pendingSeal;
    this.steps = steps;
  }

  /** Wraps a state machine so that the run fails if it is used after the log has been sealed. */
  StateMachine observe(StateMachine machine) {
    return new ObservedStateMachine(
        machine,
        index -> history.checkCommand(node.id(), node.generation(), index),
        () -> {
          if (pendingSeal.get() != null) {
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
    LogSeal seal = pendingSeal.get();
    history.onApplied(node.id(), node.generation(), entry, seal);
    haltChecker().onApplied(entry, outbox);
    if (seal != null) {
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
    if (node.backend().usesObjectStore() && history.isSealed(node.generation())) {
      // This exclusion is expected: a backend switch has retired the replica's log, so it must
      // catch up from its peers.
      world.coverage().hit("switch.found a retired log");
      trace("is excluded from the quorum: " + reason);
    } else if (history.wasRemoved(node.id(), node.generation())) {
      trace("was removed: " + reason);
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
    return new HaltChecker(node, world, history.get(node.generation()).oracle());
  }

  private void trace(String what) {
    world.tell(TraceKind.LIFE, node.id().value(), null, what, 0);
  }
}
