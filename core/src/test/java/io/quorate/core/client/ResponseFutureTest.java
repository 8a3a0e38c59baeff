// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.error.Closed;
import io.quorate.core.runtime.ProcessResources;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that a caller's callbacks never block the thread that delivers a response. */
@Timeout(60)
class ResponseFutureTest {
  private static final Executor DEFAULT_EXECUTOR = ClientOptions.DEFAULT.callbacks();

  private final List<Runnable> executorTasks = new ArrayList<>();
  private final ResponseFuture<String> future = new ResponseFuture<>(executorTasks::add);

  @Test
  void callbacksMayWaitForLaterResponses() {
    ResponseFuture<String> first = new ResponseFuture<>(DEFAULT_EXECUTOR);
    ResponseFuture<String> second = new ResponseFuture<>(DEFAULT_EXECUTOR);
    CompletableFuture<String> both =
        first.thenApply(one -> one + second.thenApply(two -> two + "!").join());

    first.setResult("a"); // This call returns even though the callback blocks.
    second.setResult("b");

    assertThat(both.join()).isEqualTo("ab!");
  }

  @Test
  void allOfCallbackRunsOnExecutor() {
    CompletableFuture<Thread> ranOn =
        CompletableFuture.allOf(future).thenApply(nothing -> Thread.currentThread());

    future.setResult("a");
    assertThat(ranOn).isNotDone();
    executorTasks.forEach(Runnable::run);
    assertThat(ranOn).isCompleted();
  }

  // A thread that is blocked on the future completes it directly, without submitting a task to the
  // executor.
  @Test
  void blockedThreadCompletesFutureItself() throws Exception {
    FutureTask<String> joined = startBlockedCall(future::join);
    FutureTask<String> got = startBlockedCall(() -> future.get());
    FutureTask<String> gotInTime = startBlockedCall(() -> future.get(1, TimeUnit.HOURS));
    future.setResult("a");

    assertThat(joined.get()).isEqualTo("a");
    assertThat(got.get()).isEqualTo("a");
    assertThat(gotInTime.get()).isEqualTo("a");
    assertThat(executorTasks).isEmpty();
  }

  @Test // With the direct executor, the delivering thread completes the future.
  void timedGetBlocksWithDirectExecutor() throws Exception {
    ResponseFuture<String> direct = new ResponseFuture<>(ClientOptions.DIRECT);
    FutureTask<String> got = startBlockedCall(() -> direct.get(1, TimeUnit.HOURS));
    direct.setResult("a");
    assertThat(got.get()).isEqualTo("a");
  }

  @Test
  void lateJoinDoesNotWaitForExecutor() {
    future.setFailure(new Closed("the client is closed"));
    assertThat(future).isNotDone();
    assertThatThrownBy(future::join).hasCauseInstanceOf(Closed.class);
    assertThat(future).isCompletedExceptionally();
  }

  @Test
  void executorCompletesFutureAfterGetTimesOut() {
    assertThatThrownBy(() -> future.get(1, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    future.setResult("a");
    assertThat(executorTasks).hasSize(1);
    executorTasks.getFirst().run();
    assertThat(future).isCompletedWithValue("a");
  }

  @Test
  void cancellationWakesBlockedThread() throws Exception {
    FutureTask<String> joined = startBlockedCall(future::join);
    future.cancel(false);
    assertThatThrownBy(joined::get).hasMessageContaining("CancellationException");
    future.setResult("late");
    assertThat(future).isCancelled();
  }

  @Test
  void completesEvenIfExecutorIsShutDown() {
    Executor shutDown =
        _ -> {
          throw new RejectedExecutionException("shut down");
        };
    ClientOptions options =
        ClientOptions.DEFAULT.withCallbacks(shutDown).ownedBy(ProcessResources.SHARED);
    ResponseFuture<String> refused = new ResponseFuture<>(options.callbacks());
    CompletableFuture<String> more = refused.thenApply(one -> one + "!");
    refused.setResult("a");
    assertThat(more.join()).isEqualTo("a!");
  }

  @Test
  void resultAfterCancellationGoesToLateResultHandler() {
    List<String> unclaimed = new ArrayList<>();
    for (Executor executor : List.<Executor>of(ClientOptions.DIRECT, Runnable::run)) {
      ResponseFuture<String> wanted = new ResponseFuture<>(executor, unclaimed::add);
      wanted.setResult("wanted");
      ResponseFuture<String> cancelled = new ResponseFuture<>(executor, unclaimed::add);
      cancelled.cancel(false);
      cancelled.setResult("unwanted");
    }
    assertThat(unclaimed).containsExactly("unwanted", "unwanted");
  }

  /** Runs the call on a new thread, and returns once that thread is blocked. */
  private static FutureTask<String> startBlockedCall(java.util.concurrent.Callable<String> wait)
      throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    FutureTask<String> task =
        new FutureTask<>(() -> {
          begun.countDown();
          return wait.call();
        });
    Thread thread = new Thread(task, "waits");
    thread.start();
    begun.await();
    while (thread.getState() != Thread.State.WAITING
        && thread.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    return task;
  }
}
