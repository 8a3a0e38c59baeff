// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.client.ClientOptions;
import io.quorate.core.port.CommandTracer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;

/**
 * How a client waits, retries and answers.
 *
 * <pre>{@code
 * QuorateClient.connect(group, ClientSettings.DEFAULT.withTimeout(Duration.ofSeconds(5)));
 * }</pre>
 */
public final class ClientSettings {
  /** 30 s for a call, 2 s for an attempt, retries after 2 ms to 200 ms, 1,024 unanswered. */
  public static final ClientSettings DEFAULT = new ClientSettings(ClientOptions.DEFAULT);

  /**
   * Runs callbacks on the threads that bring the answers: those of a replica in this process, and
   * of connections. Saves a few microseconds of processor time for each answer. A callback must
   * then neither block nor take long: one that sleeps stops the replica's state machine, one that
   * waits for another answer waits for ever.
   */
  public static final Executor DIRECT = ClientOptions.DIRECT;

  private final ClientOptions options;

  ClientSettings(ClientOptions options) {
    this.options = options;
  }

  /** After this a call ends that was given no time of its own. */
  public ClientSettings withTimeout(Duration timeout) {
    return with(
        timeout,
        options.attemptTimeout(),
        options.retryMin(),
        options.retryMax(),
        options.windowMax());
  }

  /** A replica that answers nothing for so long is left for another one. */
  public ClientSettings withAttemptTimeout(Duration attempt) {
    return with(
        options.timeout(), attempt, options.retryMin(), options.retryMax(), options.windowMax());
  }

  /**
   * Pauses before retries: the first one, and the longest. In between each is twice the last one,
   * with jitter. While no leader is known they stay short for the first dozen.
   */
  public ClientSettings withRetries(Duration first, Duration longest) {
    return with(options.timeout(), options.attemptTimeout(), first, longest, options.windowMax());
  }

  /** Commands of one session that may be unanswered at a time, 1 to 1,024. */
  public ClientSettings withWindow(int commands) {
    return with(
        options.timeout(),
        options.attemptTimeout(),
        options.retryMin(),
        options.retryMax(),
        commands);
  }

  /**
   * Runs what callers attach to their futures. By default each answer gets a virtual thread, so
   * that callbacks may block, and run in no particular order. An executor of one thread runs them
   * in the order in which answers came; {@link #DIRECT} is the fastest.
   */
  public ClientSettings withCallbacks(Executor executor) {
    return new ClientSettings(options.withCallbacks(Objects.requireNonNull(executor, "executor")));
  }

  /** Has the commands of sessions traced. */
  public ClientSettings withTracer(CommandTracer tracer) {
    return new ClientSettings(options.withTracer(Objects.requireNonNull(tracer, "tracer")));
  }

  private ClientSettings with(
      Duration timeout, Duration attempt, Duration retryMin, Duration retryMax, int window) {
    return new ClientSettings(
        new ClientOptions(
            positive("timeout", timeout),
            positive("timeout of an attempt", attempt),
            positive("first pause before a retry", retryMin),
            positive("longest pause before a retry", retryMax),
            window,
            options.callbacks(),
            options.tracer()));
  }

  private static Duration positive(String name, Duration time) {
    if (!time.isPositive()) {
      throw new IllegalArgumentException("the " + name + " must be positive, was " + time);
    }
    return time;
  }

  /** As the runtime takes them. */
  ClientOptions options() {
    return options;
  }
}
