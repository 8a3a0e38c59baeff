// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.StateMachineWrapper;
import io.quorate.sim.machine.PrefixedSnapshot;
import java.io.IOException;
import java.io.InputStream;

/**
 * Runs a user's state machine beside the {@link WriteList}, from which the operator learns the
 * history of a replica. The user's commands, queries and results pass through unchanged.
 */
record CombinedStateMachine(WriteList writes, StateMachine user) implements StateMachineWrapper {
  private StateMachine receiverOf(byte[] request) {
    return WriteList.isOwn(request) ? writes : user;
  }

  @Override
  public void upgrade(int fromVersion, ApplyContext context) {
    writes.upgrade(fromVersion, context);
    user.upgrade(fromVersion, context);
  }

  @Override
  public StateMachine wrapped() {
    return user;
  }

  @Override
  public int requiredVersion(byte[] command) {
    return receiverOf(command).requiredVersion(command);
  }

  @Override
  public boolean frees(byte[] command) {
    return receiverOf(command).frees(command);
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    return receiverOf(command).apply(command, context);
  }

  @Override
  public byte[] query(byte[] query, QueryContext context) {
    return receiverOf(query).query(query, context);
  }

  @Override
  public SnapshotSource capture() {
    return new PrefixedSnapshot(writes.capture(), /* comparesPrefix= */ true, user.capture());
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    writes.restore(in, version);
    user.restore(in, version);
  }

  @Override
  public String toString() {
    return writes.toString();
  }
}
