// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Orders that are held for a while, accepted, and paid through a provider that is not to
 * be relied on: timers and effects.
 *
 * <p>Starting points: {@link io.quorate.samples.orderdesk.OrderDesk}, what is replicated; {@link
 * io.quorate.samples.orderdesk.OrderDeskReplica}, how it is started.
 */
@NullMarked
package io.quorate.samples.orderdesk;

import org.jspecify.annotations.NullMarked;
