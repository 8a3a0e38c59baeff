// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.log.Entry;
import io.quorate.core.outbox.Outbox;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.world.Violation;
import io.quorate.sim.world.World;
import org.jspecify.annotations.Nullable;

/**
 * Fails the run if a replica halts or is excluded from the quorum, unless an injected fault or a
 * membership change explains it.
 */
final class HaltChecker implements ProcessChecker {
  private final SimCluster cluster;
  private final SimNode node;
  private final World world;
  private final Oracle oracle;

  HaltChecker(SimCluster cluster, SimNode node, Oracle oracle) {
    this.cluster = cluster;
    this.node = node;
    this.world = cluster.world();
    this.oracle = oracle;
  }

  @Override
  public @Nullable String storedBackend() {
    return null;
  }

  @Override
  public SimBackendGeneration open(int generation, BackendSpec spec) {
    return cluster.generation();
  }

  @Override
  public void onApplied(Entry entry, Outbox outbox) {
    oracle.onOutbox(node.id(), entry.slot(), outbox);
  }

  @Override
  public void onExcluded(String reason) {
    world.coverage().hit("node.excluded");
    node.trace("is excluded from the quorum: " + reason);
    if (oracle.isRemoved(node.id())) {
      world.coverage().hit("members.removed stops");
      node.decommission();
    } else if (!node.isRolledBack() && world.failure() == null) {
      failSoon("is excluded from the quorum although it lost no data: " + reason);
    }
  }

  @Override
  public void onHalt(String reason) {
    node.trace("halted: " + reason);
    if (!node.process().redeployIfTooOld(reason)
        && !node.process().mayHalt(reason)
        && world.failure() == null) {
      failSoon("halted unexpectedly: " + reason);
    }
    node.process().scheduleRestart();
  }

  private void failSoon(String what) {
    world.after(0, () -> world.fail(Violation.Kind.HALTED, node.id() + " " + what));
  }
}
