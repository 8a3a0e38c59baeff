// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

/**
 * A defect that makes a state machine unsafe to replicate.
 *
 * @param cause the likely cause
 * @param symptom the observed symptom
 * @hidden
 */
public record StateMachineDefect(DivergenceCause cause, String symptom) {}
