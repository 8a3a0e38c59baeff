// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Mutation testing. A mutant breaks one rule in the source of a production class, and the
 * tests must detect it. Production code needs no test switches for this.
 *
 * <p>Starting points: {@link io.quorate.sim.mutant.SourceMutant}, and {@link
 * io.quorate.sim.mutant.MutantSuite}, which a backend's test implements.
 */
@NullMarked
package io.quorate.sim.mutant;

import org.jspecify.annotations.NullMarked;
