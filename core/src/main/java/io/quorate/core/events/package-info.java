// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Retains the events that the state machine publishes, and serves them to watchers.
 * Snapshots include the retained events, but replicas need not retain the same ones.
 *
 * <p>Starting point: {@link io.quorate.core.events.EventRingBuffer}.
 */
@NullMarked
package io.quorate.core.events;

import org.jspecify.annotations.NullMarked;
