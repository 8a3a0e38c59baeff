// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Fault schedules, which can be generated, scripted, printed and minimised.
 *
 * <p>Starting points: {@link io.quorate.sim.fault.FaultKind} lists the faults, and {@link
 * io.quorate.sim.fault.FaultInjector} applies them.
 */
@NullMarked
package io.quorate.sim.fault;

import org.jspecify.annotations.NullMarked;
