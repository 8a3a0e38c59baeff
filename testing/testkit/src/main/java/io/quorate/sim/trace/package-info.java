// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Traces of runs, as readable listings and as hashes for checking determinism.
 *
 * <p>Starting points: {@link io.quorate.sim.trace.TraceLog}, {@link
 * io.quorate.sim.trace.SpaceTime}.
 */
@NullMarked
package io.quorate.sim.trace;

import org.jspecify.annotations.NullMarked;
