// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Invariants that are checked after every step, with a global view of the cluster.
 *
 * <p>Starting points: {@link io.quorate.sim.oracle.Oracle} for global invariants, and {@link
 * io.quorate.sim.oracle.CoreObserver} for those of one replica.
 */
@NullMarked
package io.quorate.sim.oracle;

import org.jspecify.annotations.NullMarked;
