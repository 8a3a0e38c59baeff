// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;

/** Runs an action when a call has ended, whatever its outcome. */
public record OnReply(Runnable action) implements ReplySink {
  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    action.run();
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    action.run();
  }

  @Override
  public void flush() {}
}
