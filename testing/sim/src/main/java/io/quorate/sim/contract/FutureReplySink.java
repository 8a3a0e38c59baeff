// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import java.util.concurrent.CompletableFuture;

/**
 * A reply sink that completes a future with the result of a call, or exceptionally if the call is
 * rejected.
 */
public record FutureReplySink(CompletableFuture<byte[]> result) implements ReplySink {
  @Override
  public void done(long tag, long index, long epoch, byte[] bytes) {
    result.complete(bytes);
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    result.completeExceptionally(new AssertionError(refusal.toString()));
  }
}
