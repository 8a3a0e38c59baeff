// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Side effects of a state machine. An effect is committed with the command that emits it, and
 * a handler executes it on the leader.
 *
 * <p>An effect is executed at least once, always with the same key. It takes effect exactly once
 * only if the receiver deduplicates by that key. The fencing token lets a receiver reject a stale
 * leader, but does not prevent duplicates.
 *
 * <p>Starting point: {@link io.quorate.api.effect.Effect}.
 */
@NullMarked
package io.quorate.api.effect;

import org.jspecify.annotations.NullMarked;
