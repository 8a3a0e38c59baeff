// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Simulated clients, their state machine and the checks of their responses.
 *
 * <p>Starting points: {@link io.quorate.sim.workload.KvWorkload}, and {@link
 * io.quorate.sim.workload.Ledger} for the checks.
 */
@NullMarked
package io.quorate.sim.workload;

import org.jspecify.annotations.NullMarked;
