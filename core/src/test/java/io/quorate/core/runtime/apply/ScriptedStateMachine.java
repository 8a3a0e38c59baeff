// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.GroupId;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.Applier;
import io.quorate.core.session.SessionLimits;
import java.io.InputStream;

/** A state machine that runs the test's code inside each command. */
public class ScriptedStateMachine implements StateMachine {
  Runnable duringApply = () -> {};

  public Applier newApplier() {
    return new Applier(GroupId.of("orders"), this, new SessionLimits(8, 8, 10_000, 100));
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    duringApply.run();
    return command;
  }

  @Override
  public SnapshotSource capture() {
    return out -> {};
  }

  @Override
  public void restore(InputStream in, int version) {}
}
