// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Scripted tests in text files. They extend the fault lines of the simulator with client calls
 * and assertions. {@code docs/learning/scenario-tests.md} describes the steps.
 *
 * <p>Starting point: {@link io.quorate.sim.script.ScenarioSuite}, which a backend's test
 * implements.
 */
@NullMarked
package io.quorate.sim.script;

import org.jspecify.annotations.NullMarked;
