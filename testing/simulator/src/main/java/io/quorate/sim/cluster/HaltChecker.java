// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.log.Entry;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Trace;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.Violation;
import io.quorate.sim.world.World;

/**
 * Fails the run if a replica halts or is excluded from the quorum, unless an injected fault or a
 * membership change explains it.
 */
final class HaltChecker implements ReplicaObserver {
  private final SimNode node;
  private final World world;
  private final Oracle oracle;

  HaltChecker(SimNode node, World world, Oracle oracle) {
    this.node = node;
    this.world = world;
    this.oracle = oracle;
  }

  @Override
  public void onRole(RoleChange change) {}

  @Override
  public void onCommit(long slot) {}

  @Override
  public void onApplied(Entry entry, Outbox outbox) {
    oracle.onOutbox(node.id(), entry.slot(), outbox);
  }

  @Override
  public void onTrace(Trace trace) {}

  @Override
  public void onExcluded(String reason) {
    world.coverage().hit("node.stands aside");
    traceLifecycle("is excluded from the quorum: " + reason);
    if (oracle.isRemoved(node.id())) {
      world.coverage().hit("members.removed stops");
      node.decommission();
    } else if (!node.isRolledBack() && world.failure() == null) {
      failSoon("is excluded from the quorum although it lost no data: " + reason);
    }
  }

  @Override
  public void onHalt(String reason) {
    traceLifecycle("halted: " + reason);
    if (!node.process().redeployIfTooOld(reason)
        && !node.process().mayHalt(reason)
        && world.failure() == null) {
      failSoon("halted unexpectedly: " + reason);
    }
    node.process().scheduleRestart();
  }

  private void traceLifecycle(String what) {
    world.tell(TraceKind.LIFE, node.id().value(), null, what, 0);
  }

  private void failSoon(String what) {
    world.after(0, () -> world.fail(Violation.Kind.HALTED, node.id() + " " + what));
  }
}
