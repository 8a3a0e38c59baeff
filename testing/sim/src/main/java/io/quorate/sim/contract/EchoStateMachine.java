// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.InputStream;

/** A stateless state machine that echoes each command and query. */
public class EchoStateMachine implements StateMachine {
  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    return command;
  }

  @Override
  public byte[] query(byte[] query) {
    return query;
  }

  @Override
  public SnapshotSource capture() {
    return out -> {};
  }

  @Override
  public void restore(InputStream in, int version) {}
}
