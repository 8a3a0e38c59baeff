// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Shared support for refinement tests, which check that every step of a simulated replica
 * corresponds to actions of a specification. The specifications are in the tests of each backend.
 *
 * <p>Starting point: {@link io.quorate.sim.refinement.RefinementCheckingBackend}.
 */
@NullMarked
package io.quorate.sim.refinement;

import org.jspecify.annotations.NullMarked;
