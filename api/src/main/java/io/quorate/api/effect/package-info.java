// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: What a state machine wants done in the world outside: intents that are committed with the
 * command that has them, and handlers that carry them out on the leader.
 *
 * <p>An effect is executed at least once, always with the same key. It takes effect exactly once
 * only if the receiver deduplicates by that key. The fencing number lets a receiver reject a
 * replaced leader, but does not prevent duplicates.
 *
 * <p>Starting point: {@link io.quorate.api.effect.Effect}.
 */
@NullMarked
package io.quorate.api.effect;

import org.jspecify.annotations.NullMarked;
