// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectOptions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs a replica's side effect handlers. Its methods never block. */
public interface EffectHost {
  /** A host without handlers. */
  EffectHost NONE =
      new EffectHost() {
        @Override
        public Map<String, EffectOptions> types() {
          return Map.of();
        }

        @Override
        public Running begin(String type, byte[] payload, Attempt attempt, Listener listener) {
          throw new IllegalStateException("no handler is registered for " + type);
        }
      };

  /**
   * Receives the outcome of an attempt to execute a side effect. It is called once, on any thread.
   */
  interface Listener {
    /**
     * Reports that the effect succeeded. {@code answer} is a command to apply to the state machine,
     * or null if there is none.
     */
    void done(byte @Nullable [] answer);

    /** Reports a failure. If {@code permanent} is true, the effect must not be retried. */
    void failed(String trouble, boolean permanent);

    /**
     * Reports that the attempt failed and that the external system asked for a delay before the
     * next attempt.
     */
    default void retryAfter(String trouble, Duration delay) {
      failed(trouble, false);
    }
  }

  /** A handle to a side effect attempt that is in progress. */
  interface Running {
    /** Cancels the attempt because its result is no longer needed. */
    void stop();
  }

  /** Returns the options of each effect type that has a handler. The result never changes. */
  Map<String, EffectOptions> types();

  /** Returns the age after which effects of a type need an operator's approval, if there is one. */
  default Optional<Duration> maxAge(String type) {
    return Optional.empty();
  }

  /** Starts an attempt to execute a side effect, and reports its outcome to the listener. */
  Running begin(String type, byte[] payload, Attempt attempt, Listener listener);

  /** Called instead of {@link #begin} for an effect that has exceeded its maximum age. */
  default void onExpired(String type, String key, String reason) {}
}
