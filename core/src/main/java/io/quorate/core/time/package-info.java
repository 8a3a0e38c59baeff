// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Consensus time that goes on as time does, whatever wall clocks are set to.
 *
 * <p>Starting point: {@link io.quorate.core.time.SteadyTime}.
 */
@NullMarked
package io.quorate.core.time;

import org.jspecify.annotations.NullMarked;
