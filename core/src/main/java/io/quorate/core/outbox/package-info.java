// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: What commands asked for and is not done yet: timers, and effects on the world outside.
 * Part of the replicated state, moved forward by committed entries alone; and the leader's part
 * that has it done.
 *
 * <p>Starting point: {@link io.quorate.core.outbox.Outbox}.
 */
@NullMarked
package io.quorate.core.outbox;

import org.jspecify.annotations.NullMarked;
