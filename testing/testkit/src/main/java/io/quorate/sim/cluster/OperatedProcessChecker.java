// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.log.Entry;
import io.quorate.core.outbox.Outbox;
import org.jspecify.annotations.Nullable;

/** Gives an operated process the checks of its log. The operator decides whether it may halt. */
record OperatedProcessChecker(SimNode node, OperatedLogs logs, SwitchSupport.PerProcess process)
    implements ProcessChecker {
  @Override
  public @Nullable String storedBackend() {
    return node.disk().logBackend();
  }

  @Override
  public SimBackendGeneration open(int generation, BackendSpec spec) {
    node.disk().setLogBackend(spec.name());
    return logs.open(node, generation, spec);
  }

  @Override
  public void onApplied(Entry entry, Outbox outbox) {
    if (node.pendingSeal() != null) {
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
    node.trace("is excluded from the quorum: " + reason);
  }

  @Override
  public void onHalt(String reason) {
    node.trace("halted: " + reason);
    if (node.process().redeployIfTooOld(reason) || node.process().mayHalt(reason)) {
      node.process().scheduleRestart();
    }
  }
}
