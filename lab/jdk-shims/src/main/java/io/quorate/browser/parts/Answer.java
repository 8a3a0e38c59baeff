// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a caller holds of a call, without threads that could wait for it: who answers runs the
 * callbacks, as with the option {@code DIRECT}, which the simulator sets.
 */
public final class Answer<T> extends CompletableFuture<T> {
  private final @Nullable Consumer<T> unclaimed;

  /** A future without an answer. */
  public Answer(Executor callbacks) {
    this(callbacks, null);
  }

  /** With a use for answers that come when the caller has ended the future. */
  public Answer(Executor callbacks, @Nullable Consumer<T> unclaimed) {
    this.unclaimed = unclaimed;
  }

  /** Ends the call with its result, unless it has ended. */
  public void done(T result) {
    if (!complete(result) && unclaimed != null) {
      boolean same = !isCompletedExceptionally() && result.equals(join());
      if (!same) {
        unclaimed.accept(result);
      }
    }
  }

  /** Ends the call without a result, unless it has ended. */
  public void failed(Throwable why) {
    completeExceptionally(why);
  }

  /** Tells of the answer. */
  public void whenLeft(BiConsumer<@Nullable T, @Nullable Throwable> told) {
    CompletableFuture<T> unused = whenComplete(told);
  }

  /** Whether there is nothing to wait for. */
  public boolean isOver() {
    return isDone();
  }
}
