// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.client.ClientOptions;
import io.quorate.core.port.CommandTracer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;

/**
 * Immutable timeout, retry and callback settings of a client.
 *
 * <pre>{@code
 * QuorateClient.connect(group, ClientSettings.DEFAULT.withTimeout(Duration.ofSeconds(5)));
 * }</pre>
 */
public final class ClientSettings {
  /**
   * The defaults: 30 s per call, 2 s per attempt, a retry backoff from 2 ms to 200 ms, and 1,024
   * in-flight commands per session.
   */
  public static final ClientSettings DEFAULT = new ClientSettings(ClientOptions.DEFAULT);

  /**
   * An executor that runs callbacks directly on the replica or network thread that delivers the
   * response. This saves a few microseconds of CPU time per response.
   *
   * <p>Callbacks must be short and must not block. A callback that sleeps stalls the local
   * replica's state machine, and one that waits for another response deadlocks.
   */
  public static final Executor DIRECT = ClientOptions.DIRECT;

  private final ClientOptions options;

  private ClientSettings(ClientOptions options) {
    this.options = options;
  }

  /** Returns a copy with the given timeout for calls that do not specify one. */
  public ClientSettings withTimeout(Duration timeout) {
    return with(
        timeout,
        options.attemptTimeout(),
        options.retryMin(),
        options.retryMax(),
        options.windowMax());
  }

  /**
   * Returns a copy with the given timeout per attempt, after which the client tries another
   * replica.
   */
  public ClientSettings withAttemptTimeout(Duration attempt) {
    return with(
        options.timeout(), attempt, options.retryMin(), options.retryMax(), options.windowMax());
  }

  /**
   * Returns a copy with the given initial and maximum retry backoff. The backoff doubles with each
   * retry and has jitter. While no leader is known, it stays short for the first twelve retries.
   */
  public ClientSettings withRetries(Duration first, Duration longest) {
    return with(options.timeout(), options.attemptTimeout(), first, longest, options.windowMax());
  }

  /** Returns a copy with the given limit on in-flight commands per session, from 1 to 1,024. */
  public ClientSettings withWindow(int commands) {
    return with(
        options.timeout(),
        options.attemptTimeout(),
        options.retryMin(),
        options.retryMax(),
        commands);
  }

  /**
   * Returns a copy that runs the callbacks of futures on the given executor. By default they run on
   * a shared pool, where they may block and run in no particular order. A single-threaded executor
   * runs them in response order. {@link #DIRECT} is the fastest.
   */
  public ClientSettings withCallbacks(Executor executor) {
    return new ClientSettings(options.withCallbacks(Objects.requireNonNull(executor, "executor")));
  }

  /** Returns a copy that traces session commands with the given tracer. */
  public ClientSettings withTracer(CommandTracer tracer) {
    return new ClientSettings(options.withTracer(Objects.requireNonNull(tracer, "tracer")));
  }

  private ClientSettings with(
      Duration timeout, Duration attempt, Duration retryMin, Duration retryMax, int window) {
    return new ClientSettings(
        new ClientOptions(
            requirePositive("timeout", timeout),
            requirePositive("attempt timeout", attempt),
            requirePositive("initial retry backoff", retryMin),
            requirePositive("maximum retry backoff", retryMax),
            window,
            options.callbacks(),
            options.tracer()));
  }

  private static Duration requirePositive(String name, Duration time) {
    if (!time.isPositive()) {
      throw new IllegalArgumentException("the " + name + " must be positive, was " + time);
    }
    return time;
  }

  /** Returns the internal form of these settings. */
  ClientOptions options() {
    return options;
  }
}
