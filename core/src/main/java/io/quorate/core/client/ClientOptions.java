// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.core.port.CommandTracer;
import io.quorate.core.runtime.CallbackExecutor;
import io.quorate.core.runtime.ProcessResources;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A client's timeouts, retries and callback executor. Applications set them with {@code
 * io.quorate.node.ClientSettings}.
 *
 * @param timeout the default timeout of a call
 * @param attemptTimeout how long to wait for one replica before trying another
 * @param retryMin the initial backoff, which doubles up to {@code retryMax} with jitter. While no
 *     leader is known, it stays short for the first 12 retries.
 * @param retryMax the maximum backoff
 * @param windowMax the maximum number of unanswered commands per session
 * @param callbacks runs the dependent actions of futures. By default they run on a shared pool, so
 *     they may block and are unordered. A single-threaded executor runs them in response order.
 *     {@link #DIRECT} is the fastest.
 * @param tracer traces session commands, or null to disable tracing
 */
public record ClientOptions(
    Duration timeout,
    Duration attemptTimeout,
    Duration retryMin,
    Duration retryMax,
    int windowMax,
    Executor callbacks,
    @Nullable CommandTracer tracer) {

  /**
   * Runs callbacks on the replica or connection thread that delivers the response, which saves a
   * few microseconds of CPU time each. Callbacks must then be short and must not block. A callback
   * that sleeps stalls the local state machine, and one that waits for another response deadlocks.
   */
  public static final Executor DIRECT = Runnable::run;

  /**
   * The default options: a timeout of 30 s per call and 2 s per attempt, a backoff of 2 to 200 ms,
   * and at most 1,024 commands in flight per session.
   */
  public static final ClientOptions DEFAULT =
      new ClientOptions(
          Duration.ofSeconds(30),
          Duration.ofSeconds(2),
          Duration.ofMillis(2),
          Duration.ofMillis(200),
          1024);

  /** Creates options that run callbacks on the default pool. */
  public ClientOptions(
      Duration timeout,
      Duration attemptTimeout,
      Duration retryMin,
      Duration retryMax,
      int windowMax) {
    this(timeout, attemptTimeout, retryMin, retryMax, windowMax, CallbackExecutor.SHARED, null);
  }

  /**
   * Validates that {@code windowMax} is between 1 and 1,024, the capacity of a session's ring
   * buffer.
   */
  public ClientOptions {
    if (windowMax < 1 || windowMax > 1024) {
      throw new IllegalArgumentException("windowMax must be between 1 and 1024, was " + windowMax);
    }
  }

  /** Returns a copy with the given callback executor. */
  public ClientOptions withCallbacks(Executor executor) {
    return new ClientOptions(
        timeout, attemptTimeout, retryMin, retryMax, windowMax, executor, tracer);
  }

  /** Returns a copy that uses an owner's threads, unless its own executor accepts the callback. */
  public ClientOptions ownedBy(ProcessResources owner) {
    if (callbacks.equals(DIRECT)) {
      return this;
    }
    Executor owned = CallbackExecutor.of(owner);
    if (callbacks.equals(CallbackExecutor.SHARED)) {
      return withCallbacks(owned);
    }
    return withCallbacks(task -> {
      try {
        callbacks.execute(task);
      } catch (RuntimeException | OutOfMemoryError refused) {
        owned.execute(task);
      }
    });
  }

  /** Returns a copy with the given tracer. */
  public ClientOptions withTracer(CommandTracer newTracer) {
    return new ClientOptions(
        timeout, attemptTimeout, retryMin, retryMax, windowMax, callbacks, newTracer);
  }
}
