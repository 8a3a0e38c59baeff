// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Protocol rules that can be disabled to show why they are needed. Production classes are
 * unaffected: the build generates copies that call {@link io.quorate.sim.rule.Rule#isOff}.
 */
@NullMarked
package io.quorate.sim.rule;

import org.jspecify.annotations.NullMarked;
