// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A single-threaded replacement for the client's response future. Callbacks run on the completing
 * thread, as with the {@code DIRECT} executor that the simulator uses.
 */
public final class ResponseFuture<T> extends CompletableFuture<T> {
  private final @Nullable Consumer<T> unclaimed;

  /** Creates an incomplete future. */
  public ResponseFuture(Executor callbacks) {
    this(callbacks, null);
  }

  /**
   * Creates a future. If the caller completes or cancels it before the result arrives, the result
   * is passed to {@code unclaimed}.
   */
  public ResponseFuture(Executor callbacks, @Nullable Consumer<T> unclaimed) {
    this.unclaimed = unclaimed;
  }

  /** Completes this future with a result, unless it is already complete. */
  public void setResult(T result) {
    if (!complete(result) && unclaimed != null) {
      boolean same = !isCompletedExceptionally() && result.equals(join());
      if (!same) {
        unclaimed.accept(result);
      }
    }
  }

  /** Completes this future exceptionally, unless it is already complete. */
  public void setFailure(Throwable cause) {
    completeExceptionally(cause);
  }

  /** Registers a callback for the result or failure. */
  public void onOutcome(BiConsumer<@Nullable T, @Nullable Throwable> listener) {
    var _ = whenComplete(listener);
  }

  /** Returns true if this future is complete. */
  public boolean hasOutcome() {
    return isDone();
  }
}
