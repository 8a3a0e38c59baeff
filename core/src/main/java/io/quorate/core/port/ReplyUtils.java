// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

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
    return sink(_ -> action.accept(true), _ -> action.accept(false));
  }

  /** Returns a sink for one request, which passes the response to one of two callbacks. */
  public static ReplySink sink(Consumer<byte[]> onResult, Consumer<Refusal> onRefusal) {
    return new ReplySink() {
      @Override
      public void done(long tag, long index, long epoch, byte[] result) {
        onResult.accept(result);
      }

      @Override
      public void refused(long tag, Refusal refusal) {
        onRefusal.accept(refusal);
      }
    };
  }
}
