// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The pending timers and side effects that commands have requested, and the runner that
 * executes side effects on the leader. The outbox is replicated state, changed only by committed
 * entries.
 *
 * <p>Starting point: {@link io.quorate.core.outbox.Outbox}.
 */
@NullMarked
package io.quorate.core.outbox;

import org.jspecify.annotations.NullMarked;
