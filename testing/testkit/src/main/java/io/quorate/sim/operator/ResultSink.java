// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.Refusal;
import java.util.function.Consumer;

/** Passes on the result of a call, and ignores a refusal. */
record ResultSink(Consumer<byte[]> onResult) implements Gateway.ReplySink {
  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    onResult.accept(result);
  }

  @Override
  public void refused(long tag, Refusal refusal) {}

  @Override
  public void flush() {}
}
