// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Rules of the protocols that can be left out, to see what they are for. The classes that ship
 * know nothing of it: the build makes copies of them that ask {@link
 * io.quorate.sim.rule.Rule#isOff}.
 */
@NullMarked
package io.quorate.sim.rule;

import org.jspecify.annotations.NullMarked;
