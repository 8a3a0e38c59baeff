// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Locks, leader election, counters and maps.
 *
 * <p>Starting point: {@link io.quorate.coordination.Coordination}.
 */
@NullMarked
package io.quorate.coordination;

import org.jspecify.annotations.NullMarked;
