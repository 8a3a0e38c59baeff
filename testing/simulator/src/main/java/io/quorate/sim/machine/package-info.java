// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Tries a state machine of somebody's own in the simulated world: what its clients do, what
 * they are told, and why replicas of it came apart.
 *
 * <p>Starting points: {@link io.quorate.sim.machine.Setup}, which says what is tried, and {@link
 * io.quorate.sim.machine.Examination}, which finds the usual mistakes.
 */
@NullMarked
package io.quorate.sim.machine;

import org.jspecify.annotations.NullMarked;
