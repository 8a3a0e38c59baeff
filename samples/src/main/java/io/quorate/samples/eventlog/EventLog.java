// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.eventlog;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.InputStream;

/**
 * A state machine that publishes every command as an event. It needs no state of its own, because
 * Quorate includes the retained events in snapshots.
 */
public final class EventLog implements StateMachine {
  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    context.publish(command);
    return new byte[0];
  }

  @Override
  public SnapshotSource capture() {
    return out -> {};
  }

  @Override
  public void restore(InputStream in, int version) {}
}
