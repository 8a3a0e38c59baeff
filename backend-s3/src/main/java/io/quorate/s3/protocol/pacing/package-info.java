// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Pacing of the leader's writes: batching, rate limits, timeouts and hedging delays.
 * Nothing here affects safety. All times come from the caller's monotonic clock.
 *
 * <p>Starting point: {@link io.quorate.s3.protocol.pacing.BatchScheduler}.
 */
@NullMarked
package io.quorate.s3.protocol.pacing;

import org.jspecify.annotations.NullMarked;
