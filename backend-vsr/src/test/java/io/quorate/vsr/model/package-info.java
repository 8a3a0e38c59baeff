// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Refinement tests: {@code docs/protocol/models/Vsr.tla} must allow every step of a simulated
 * replica.
 *
 * <p>{@link io.quorate.vsr.model.VsrSpecification} implements the model's variables and actions,
 * and {@link io.quorate.vsr.model.VsrRefinementMapping} maps replica steps to those actions.
 *
 * <p>Starting point: {@link io.quorate.vsr.model.RefinementTest}.
 */
package io.quorate.vsr.model;
