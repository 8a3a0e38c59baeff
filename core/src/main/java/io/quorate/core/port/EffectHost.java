// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectOptions;
import java.util.Map;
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
          throw new IllegalStateException("there is no handler for " + type);
        }
      };

  /** Receives the outcome of an attempt once, on any thread. */
  interface Listener {
    /** Reports success. The answer is a state machine command, or null. */
    void done(byte @Nullable [] answer);

    /** Reports a failure. If {@code permanent} is true, the effect must not be retried. */
    void failed(String trouble, boolean permanent);
  }

  /** An attempt in progress. */
  interface Running {
    /** Cancels the attempt because its result is no longer needed. */
    void stop();
  }

  /** Returns the options of each effect type that has a handler. The result never changes. */
  Map<String, EffectOptions> types();

  /** Begins an attempt. */
  Running begin(String type, byte[] payload, Attempt attempt, Listener listener);
}
