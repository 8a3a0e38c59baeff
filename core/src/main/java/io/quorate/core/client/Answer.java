// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.core.runtime.VirtualThreads;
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
 * What a caller holds of a call. The threads of replicas, connections and timers only leave the
 * answer here: the callbacks of the caller may sleep, or wait for other answers, and run on an
 * executor.
 *
 * <p>A thread that waits in {@link #join} or {@link #get} takes the answer itself, so that it is
 * woken without the detour. Who leaves the answer looks afterwards whether somebody waits; who
 * waits says so before, and looks at its end whether the answer is there: one of the two sees the
 * other.
 *
 * @param <T> what a good answer holds
 */
public final class Answer<T> extends CompletableFuture<T> {
  private static final VarHandle WAITING;

  static {
    try {
      WAITING = MethodHandles.lookup().findVarHandle(Answer.class, "waiting", int.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final Executor callbacks;
  private final @Nullable Consumer<T> unclaimed;

  /**
   * The answer until it is taken; cancelled when the caller ended the future. Null if those who
   * answer run the callbacks themselves.
   */
  private final @Nullable CompletableFuture<T> left;

  @SuppressWarnings("UnusedVariable") // by WAITING
  private volatile int waiting;

  private volatile boolean linked;

  /**
   * A future without an answer.
   *
   * @param callbacks runs what hangs on it, unless it is {@link ClientOptions#DIRECT}
   */
  public Answer(Executor callbacks) {
    this(callbacks, null);
  }

  /**
   * With a use for answers that come when the caller has ended the future.
   *
   * @param unclaimed gets them, once or twice
   */
  Answer(Executor callbacks, @Nullable Consumer<T> unclaimed) {
    this.callbacks = callbacks;
    this.unclaimed = unclaimed;
    this.left = callbacks.equals(ClientOptions.DIRECT) ? null : new CompletableFuture<>();
  }

  /** Ends the call with its result, unless it has ended. */
  public void done(T result) {
    if (left == null) {
      claim(result);
    } else if (left.complete(result)) {
      handOver();
    } else if (unclaimed != null && left.state() != State.SUCCESS) {
      unclaimed.accept(result); // the call timed out, or was cancelled
    }
  }

  /** Ends the call without a result, unless it has ended. */
  public void failed(Throwable why) {
    if (left == null) {
      completeExceptionally(why);
    } else if (left.completeExceptionally(why)) {
      handOver();
    }
  }

  /**
   * Tells of the answer on the thread that brings it, whatever the caller does with this future.
   */
  void whenLeft(BiConsumer<? super T, ? super Throwable> told) {
    CompletableFuture<T> unused = (left == null ? this : left).whenComplete(told);
  }

  /** Whether there is nothing to wait for: the call was answered, or the caller gave it up. */
  boolean isOver() {
    return isDone() || (left != null && left.isDone());
  }

  private void handOver() {
    if (waiting != 0 || (isDone() && unclaimed == null)) {
      return;
    }
    try {
      callbacks.execute(this::take);
    } catch (RuntimeException | OutOfMemoryError refused) { // the caller's executor is shut down
      VirtualThreads.INSTANCE.execute(this::take);
    }
  }

  /** Gives the answer that was left to all who wait for it; twice is harmless. */
  private void take() {
    if (left != null) {
      switch (left.state()) {
        case SUCCESS -> claim(left.resultNow());
        case FAILED -> completeExceptionally(left.exceptionNow());
        case CANCELLED, RUNNING -> {}
      }
    }
  }

  private void claim(T result) {
    if (!complete(result)
        && unclaimed != null
        && !(state() == State.SUCCESS && result.equals(resultNow()))) {
      unclaimed.accept(result);
    }
  }

  private CompletableFuture<T> beginWait(CompletableFuture<T> answer) {
    WAITING.getAndAdd(this, 1);
    if (!linked) {
      linked = true;
      CompletableFuture<T> unused = whenComplete((result, failure) -> answer.cancel(false));
    }
    return answer;
  }

  private void endWait(CompletableFuture<T> answer) {
    take(); // before it says that it waits no more, or the executor is troubled for nothing
    WAITING.getAndAdd(this, -1);
    if (answer.isDone() && !isDone()) {
      take();
    }
  }

  @Override
  public T join() {
    CompletableFuture<T> answer = left;
    if (answer != null && !isDone()) {
      try {
        T unused = beginWait(answer).join();
      } catch (CompletionException | CancellationException e) {
        // said below, in the same words
      } finally {
        endWait(answer);
      }
    }
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    CompletableFuture<T> answer = left;
    if (answer != null && !isDone()) {
      try {
        T unused = beginWait(answer).get();
      } catch (ExecutionException | CancellationException e) {
        // said below, in the same words
      } finally {
        endWait(answer);
      }
    }
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<T> answer = left;
    if (answer == null) {
      return super.get(timeout, unit);
    }
    if (!isDone()) {
      try {
        T unused = beginWait(answer).get(timeout, unit);
      } catch (ExecutionException | CancellationException e) {
        // said below, in the same words
      } finally {
        endWait(answer);
      }
    }
    return super.get(0, unit);
  }
}
