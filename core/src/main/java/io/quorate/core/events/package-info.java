// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Events that the state machine publishes: kept for a while by each replica, and handed
 * to those who ask for them. No part of the replicated state.
 *
 * <p>Starting point: {@link io.quorate.core.events.EventRing}.
 */
@NullMarked
package io.quorate.core.events;

import org.jspecify.annotations.NullMarked;
