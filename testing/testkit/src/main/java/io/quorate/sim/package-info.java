// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Deterministic simulation, the entry point of the test kit.
 *
 * <p>Starting point: {@link io.quorate.sim.Simulation}.
 */
@NullMarked
package io.quorate.sim;

import org.jspecify.annotations.NullMarked;
