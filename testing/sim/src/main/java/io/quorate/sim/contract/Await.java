// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits in real time for other threads and processes, and fails the test after a timeout. */
public final class Await {
  /**
   * The default timeout. It is long enough that only a failing test reaches it, even on a busy
   * machine.
   */
  public static final Duration TIMEOUT = Duration.ofSeconds(90);

  private Await() {}

  /** Polls a cheap condition at short intervals. */
  public static void until(String what, BooleanSupplier condition) {
    assertThat(poll(TIMEOUT, 200_000, condition)).as("timed out waiting until %s", what).isTrue();
  }

  /** Polls a condition that may be expensive, such as a call to another process. */
  public static void until(BooleanSupplier condition, Supplier<String> failure) {
    until(TIMEOUT, condition, failure);
  }

  /** Polls a condition that may be expensive, with a custom timeout. */
  public static void until(Duration timeout, BooleanSupplier condition, Supplier<String> failure) {
    assertThat(poll(timeout, 20_000_000, condition)).withFailMessage(failure).isTrue();
  }

  /**
   * Repeats assertions until they pass. If they still fail at the timeout, throws the assertion
   * error.
   */
  public static void untilAsserted(Runnable assertions) {
    if (!poll(TIMEOUT, 20_000_000, () -> passes(assertions))) {
      assertions.run();
    }
  }

  private static boolean passes(Runnable assertions) {
    try {
      assertions.run();
      return true;
    } catch (AssertionError e) {
      return false;
    }
  }

  /** Polls until the condition holds. Returns false after the timeout or an interrupt. */
  static boolean poll(Duration timeout, long intervalNanos, BooleanSupplier condition) {
    long startNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      long waitedNanos = System.nanoTime() - startNanos;
      if (waitedNanos > timeout.toNanos() || Thread.currentThread().isInterrupted()) {
        return false;
      }
      // Back off, so that a long wait does not take the processor from the work that it waits for.
      LockSupport.parkNanos(Math.clamp(waitedNanos / 50, intervalNanos, 10 * intervalNanos));
    }
    return true;
  }

  /** Returns the value of a future that must succeed. */
  public static <T> T value(CompletableFuture<T> future) {
    return assertThat(future).succeedsWithin(TIMEOUT).actual();
  }

  /** Returns the exception of a future that must fail. */
  public static Throwable failure(CompletableFuture<?> future) {
    return assertThat(future).failsWithin(TIMEOUT).withThrowableThat().havingCause().actual();
  }

  /** Sends one request to a store and returns its result. */
  public static ObjectResult call(ObjectStore store, ObjectRequest request) {
    CompletableFuture<ObjectResult> result = new CompletableFuture<>();
    store.submit(request, ObjectStoreTestClient.TIMEOUT_NANOS, result::complete);
    return result.join();
  }
}
