// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A sample of timers and effects. Orders are reserved, accepted, and paid through an
 * unreliable provider.
 *
 * <p>Starting points: {@link io.quorate.samples.orderdesk.OrderDesk} (the state machine) and {@link
 * io.quorate.samples.orderdesk.OrderDeskReplica}, which starts it.
 */
@NullMarked
package io.quorate.samples.orderdesk;

import org.jspecify.annotations.NullMarked;
