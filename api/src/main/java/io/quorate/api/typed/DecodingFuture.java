// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.typed;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * A future that completes with the decoded value of a source future. Unlike {@link #thenApply}, it
 * propagates cancellation to the source and does not wrap exceptions. Blocking calls wait directly
 * on the source, which is faster.
 *
 * @param <S> the source type
 * @param <T> the decoded type
 */
final class DecodingFuture<S, T> extends CompletableFuture<T> {
  private final CompletableFuture<S> source;

  private DecodingFuture(CompletableFuture<S> source) {
    this.source = source;
  }

  static <S, T> CompletableFuture<T> of(CompletableFuture<S> source, Function<S, T> decode) {
    DecodingFuture<S, T> decoded = new DecodingFuture<>(source);
    var _ =
        source.whenComplete((value, failure) -> {
          if (failure != null) {
            decoded.completeExceptionally(failure);
            return;
          }
          try {
            decoded.complete(decode.apply(value));
          } catch (Throwable e) {
            decoded.completeExceptionally(e);
          }
        });
    // Cancel the source if the returned future is cancelled or times out.
    var _ = decoded.whenComplete((value, failure) -> source.cancel(false));
    return decoded;
  }

  @Override
  public T join() {
    if (!isDone()) {
      try {
        var _ = source.join();
      } catch (CompletionException | CancellationException e) {
        // Ignored, because super.join() below throws the same exception.
      }
    }
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    if (!isDone()) {
      try {
        var _ = source.get();
      } catch (ExecutionException | CancellationException e) {
        // Ignored, because super.get() below throws the same exception.
      }
    }
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    long end = System.nanoTime() + unit.toNanos(timeout);
    if (!isDone()) {
      try {
        var _ = source.get(timeout, unit);
      } catch (ExecutionException | CancellationException e) {
        // Ignored, because super.get() below throws the same exception.
      }
    }
    return super.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
  }
}
