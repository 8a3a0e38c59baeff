// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: The simulated external service that executes effects.
 *
 * <p>Starting point: {@link io.quorate.sim.outside.Receiver}.
 */
@NullMarked
package io.quorate.sim.outside;

import org.jspecify.annotations.NullMarked;
