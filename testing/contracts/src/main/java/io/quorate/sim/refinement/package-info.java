// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Holds simulated replicas against a specification: whatever one does in a step must be
 * what some actions of the specification do, too. What a protocol's specification says, its own
 * tests know; here is what they share.
 *
 * <p>Starting point: {@link io.quorate.sim.refinement.ExplainedBackend}.
 */
@NullMarked
package io.quorate.sim.refinement;

import org.jspecify.annotations.NullMarked;
