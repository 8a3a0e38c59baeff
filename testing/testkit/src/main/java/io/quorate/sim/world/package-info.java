// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: The simulation core: virtual time, events, named random streams and failures.
 *
 * <p>Starting point: {@link io.quorate.sim.world.World}.
 */
@NullMarked
package io.quorate.sim.world;

import org.jspecify.annotations.NullMarked;
