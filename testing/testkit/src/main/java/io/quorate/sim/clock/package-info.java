// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Simulated clocks with offset, drift and steps.
 *
 * <p>Starting point: {@link io.quorate.sim.clock.SimClock}.
 */
@NullMarked
package io.quorate.sim.clock;

import org.jspecify.annotations.NullMarked;
