// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: The simulated network between replicas and clients.
 *
 * <p>Starting points: {@link io.quorate.sim.net.SimNetwork}, and {@link io.quorate.sim.net.Link}
 * for the faults.
 */
@NullMarked
package io.quorate.sim.net;

import org.jspecify.annotations.NullMarked;
