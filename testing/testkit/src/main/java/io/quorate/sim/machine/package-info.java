// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Support for testing your own state machine: simulated clients, result checks and diagnosis
 * of divergence.
 *
 * <p>Starting points: {@link io.quorate.sim.machine.TestContext} for unit tests, and {@link
 * io.quorate.sim.machine.Draw} for generating commands in a simulation. Internally, {@code
 * StateMachineTestConfig} configures a test and {@code DivergenceAnalyzer} diagnoses common bugs.
 */
@NullMarked
package io.quorate.sim.machine;

import org.jspecify.annotations.NullMarked;
