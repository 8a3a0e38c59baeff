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
          throw new IllegalStateException("no handler is registered for effects of type " + type);
        }
      };

  /**
   * Receives the outcome of an attempt to execute a side effect. It is called once, on any thread.
   */
  interface Listener {
    /**
     * Called when the effect succeeds. {@code answer} is a command to apply to the state machine,
     * or null if there is none.
     */
    void done(byte @Nullable [] answer);

    /**
     * Called when the attempt fails. If {@code permanent} is true, the effect must not be retried.
     */
    void failed(String error, boolean permanent);

    /**
     * Called when the attempt fails and the external system asks for a delay before the next
     * attempt.
     */
    void retryAfter(String error, Duration delay);
  }

  /** A handle to a side effect attempt that is in progress. */
  interface Running {
    /** Cancels the attempt because its result is no longer needed. */
    void stop();
  }

  /** Returns the options of each effect type that has a handler. The result never changes. */
  Map<String, EffectOptions> types();

  /**
   * Returns the maximum age of effects of the given type, or empty if there is no limit. Older
   * effects are not executed without an operator's approval.
   */
  default Optional<Duration> maxAge(String type) {
    return Optional.empty();
  }

  /** Starts an attempt to execute a side effect, and reports its outcome to the listener. */
  Running begin(String type, byte[] payload, Attempt attempt, Listener listener);

  /** Called instead of {@link #begin} for an effect that has exceeded its maximum age. */
  default void onExpired(String type, String key, String reason) {}
}
