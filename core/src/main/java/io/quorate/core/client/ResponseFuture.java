// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The future returned to a caller. Replica, connection and timer threads only store the result. The
 * caller's callbacks run on an executor, so they may block or wait for other results.
 *
 * <p>A thread blocked in {@link #join} or {@link #get} completes the future itself, which avoids
 * the handoff to the executor. The producer stores the result and then reads {@code waiting}. A
 * waiter increments {@code waiting} first, and checks for a result after decrementing it. At least
 * one of them sees the other's write.
 *
 * @param <T> the result type
 */
public final class ResponseFuture<T> extends CompletableFuture<T> {
  private static final VarHandle WAITING;

  static {
    try {
      WAITING = MethodHandles.lookup().findVarHandle(ResponseFuture.class, "waiting", int.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final Executor callbacks;
  private final @Nullable Consumer<T> lateResultHandler;

  /**
   * Holds the result until the callback executor completes this future. It is cancelled if the
   * caller completes this future first. Null if callbacks run directly on the thread that receives
   * the response.
   */
  private final @Nullable CompletableFuture<T> outcome;

  @SuppressWarnings("UnusedVariable") // This field is accessed only through the WAITING VarHandle.
  private volatile int waiting;

  private volatile boolean linked;

  /**
   * Creates an incomplete future.
   *
   * @param callbacks runs dependent actions, unless it is {@link ClientOptions#DIRECT}
   */
  public ResponseFuture(Executor callbacks) {
    this(callbacks, null);
  }

  /**
   * Creates an incomplete future with a handler for late results.
   *
   * @param lateResultHandler receives a result that arrives after the future was cancelled or
   *     otherwise completed; it may be called twice
   */
  ResponseFuture(Executor callbacks, @Nullable Consumer<T> lateResultHandler) {
    this.callbacks = callbacks;
    this.lateResultHandler = lateResultHandler;
    this.outcome = callbacks.equals(ClientOptions.DIRECT) ? null : new CompletableFuture<>();
  }

  /** Completes the call with a result, unless it is already complete. */
  public void setResult(T result) {
    if (outcome == null) {
      completeOrReportLate(result);
    } else if (outcome.complete(result)) {
      dispatch();
    } else if (lateResultHandler != null && outcome.state() != State.SUCCESS) {
      // The call has already timed out or been cancelled, so the caller will not see this result.
      lateResultHandler.accept(result);
    }
  }

  /** Fails the call, unless it is already complete. */
  public void setFailure(Throwable cause) {
    if (outcome == null) {
      completeExceptionally(cause);
    } else if (outcome.completeExceptionally(cause)) {
      dispatch();
    }
  }

  /**
   * Registers an internal listener that runs on the thread that receives the response, bypassing
   * the callback executor.
   */
  void onOutcome(BiConsumer<? super T, ? super Throwable> listener) {
    var _ = (outcome == null ? this : outcome).whenComplete(listener);
  }

  /** Returns true if the call has an outcome or the caller has abandoned it. */
  boolean hasOutcome() {
    return isDone() || (outcome != null && outcome.isDone());
  }

  private void dispatch() {
    if (waiting == 0 && (!isDone() || lateResultHandler != null)) {
      callbacks.execute(this::deliver);
    }
  }

  /** Completes this future with the stored outcome. Idempotent. */
  private void deliver() {
    if (outcome != null) {
      switch (outcome.state()) {
        case SUCCESS -> completeOrReportLate(outcome.resultNow());
        case FAILED -> completeExceptionally(outcome.exceptionNow());
        case CANCELLED, RUNNING -> {}
      }
    }
  }

  private void completeOrReportLate(T result) {
    if (!complete(result)
        && lateResultHandler != null
        && !(state() == State.SUCCESS && result.equals(resultNow()))) {
      lateResultHandler.accept(result);
    }
  }

  private CompletableFuture<T> beginWait(CompletableFuture<T> future) {
    WAITING.getAndAdd(this, 1);
    if (!linked) {
      linked = true;
      var _ = whenComplete((result, failure) -> future.cancel(false));
    }
    return future;
  }

  private void endWait(CompletableFuture<T> future) {
    deliver(); // Deliver before decrementing the waiter count, to avoid a needless executor task.
    WAITING.getAndAdd(this, -1);
    if (future.isDone() && !isDone()) {
      deliver();
    }
  }

  @Override
  public T join() {
    CompletableFuture<T> future = outcome;
    if (future != null && !isDone()) {
      try {
        var _ = beginWait(future).join();
      } catch (CompletionException | CancellationException e) {
        // Ignore the exception here, because the superclass call below throws it again.
      } finally {
        endWait(future);
      }
    }
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    CompletableFuture<T> future = outcome;
    if (future != null && !isDone()) {
      try {
        var _ = beginWait(future).get();
      } catch (ExecutionException | CancellationException e) {
        // Ignore the exception here, because the superclass call below throws it again.
      } finally {
        endWait(future);
      }
    }
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<T> future = outcome;
    if (future == null) {
      return super.get(timeout, unit);
    }
    if (!isDone()) {
      try {
        var _ = beginWait(future).get(timeout, unit);
      } catch (ExecutionException | CancellationException e) {
        // Ignore the exception here, because the superclass call below throws it again.
      } finally {
        endWait(future);
      }
    }
    return super.get(0, unit);
  }
}
