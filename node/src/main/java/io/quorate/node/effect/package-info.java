// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Ready-made effect handlers. They pass the idempotency key to the receiver, so an effect
 * happens exactly once if the receiver deduplicates by that key.
 *
 * <p>Starting points: {@link io.quorate.node.effect.HttpEffects} and {@link
 * io.quorate.node.effect.JdbcEffects}.
 */
@NullMarked
package io.quorate.node.effect;

import org.jspecify.annotations.NullMarked;
