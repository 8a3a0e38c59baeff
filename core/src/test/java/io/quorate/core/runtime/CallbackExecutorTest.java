// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class CallbackExecutorTest {
  private static final Executor EXECUTOR = CallbackExecutor.SHARED;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int TASKS = 2_000;

  private static <T> List<T> runBatch(Supplier<T> task) {
    List<CompletableFuture<T>> results = new ArrayList<>();
    CallbackExecutor.of(ProcessResources.SHARED)
        .collect(
            () -> {
              for (int i = 0; i < TASKS; i++) {
                results.add(CompletableFuture.supplyAsync(task, EXECUTOR));
              }
            },
            Runnable::run);
    assertThat(CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)))
        .succeedsWithin(TIMEOUT);
    return results.stream().map(CompletableFuture::join).toList();
  }

  @Test
  void allTasksOfABatchCanBlockAtOnce() {
    Phaser barrier = new Phaser(TASKS);
    List<Thread> threads =
        runBatch(() -> {
          barrier.arriveAndAwaitAdvance();
          return Thread.currentThread();
        });

    assertThat(threads)
        .filteredOn(thread -> !thread.isVirtual())
        .hasSizeBetween(1, CallbackExecutor.THREADS_MAX);
  }

  @Test
  void tasksThatWaitForLaterOnesEndAlsoAfterClose() throws InterruptedException {
    var owner = new ProcessResources(1, 64 << 20);
    Executor executor = CallbackExecutor.of(owner);

    for (int round = 0; round < 100; round++) {
      var last = new CompletableFuture<Boolean>();
      for (int i = 0; i < round % 7; i++) {
        executor.execute(last::join);
      }
      executor.execute(() -> last.complete(Thread.currentThread().isVirtual()));
      if (round >= 80) {
        assertThat(owner.close(TIMEOUT)).as("remaining threads").isEmpty();
      }
      assertThat(last).succeedsWithin(TIMEOUT).isEqualTo(false);
    }
  }

  @Test
  void tasksThatDoNotBlockShareThreads() {
    assertThat(runBatch(Thread::currentThread).stream().distinct().count()).isLessThan(TASKS);
  }

  @Test
  void interruptDoesNotLeakToNextTask() {
    List<Boolean> interrupted =
        runBatch(() -> {
          boolean before = Thread.currentThread().isInterrupted();
          Thread.currentThread().interrupt();
          return before;
        });
    assertThat(interrupted).containsOnly(false);
  }

  @Test
  void tasksRunEvenIfTheProducerThrows() {
    CompletableFuture<String> result = new CompletableFuture<>();
    Runnable producer =
        () -> {
          EXECUTOR.execute(() -> result.complete("done"));
          throw new IllegalStateException();
        };
    assertThatIllegalStateException()
        .isThrownBy(
            () -> CallbackExecutor.of(ProcessResources.SHARED).collect(producer, Runnable::run));
    assertThat(result).succeedsWithin(TIMEOUT);
  }
}
