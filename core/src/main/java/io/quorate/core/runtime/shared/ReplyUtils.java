// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import java.util.function.Consumer;

/** Utility methods for sending the response to a single request. */
public final class ReplyUtils {
  /** Discards all replies. */
  public static final ReplySink IGNORED = onReply(succeeded -> {});

  private ReplyUtils() {}

  /** Sends a result and flushes the sink. */
  public static void done(ReplySink sink, long tag, long index, long epoch, byte[] result) {
    sink.done(tag, index, epoch, result);
    sink.flush();
  }

  /** Sends a refusal and flushes the sink. */
  public static void reject(ReplySink sink, long tag, Refusal refusal) {
    sink.refused(tag, refusal);
    sink.flush();
  }

  /** Returns a sink that calls {@code action} with true for a result and false for a refusal. */
  public static ReplySink onReply(Consumer<Boolean> action) {
    return new ReplySink() {
      @Override
      public void done(long tag, long index, long epoch, byte[] result) {
        action.accept(true);
      }

      @Override
      public void refused(long tag, Refusal refusal) {
        action.accept(false);
      }

      @Override
      public void flush() {}
    };
  }
}
