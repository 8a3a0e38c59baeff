// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Retry backoff, time units, and a consensus clock that tolerates wrong wall clocks.
 *
 * <p>Starting point: {@link io.quorate.core.time.ConsensusClock}.
 */
@NullMarked
package io.quorate.core.time;

import org.jspecify.annotations.NullMarked;
