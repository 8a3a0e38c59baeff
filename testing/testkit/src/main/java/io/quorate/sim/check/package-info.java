// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Client histories and consistency checkers.
 *
 * <p>Starting points: {@link io.quorate.sim.check.History} records operations, and {@link
 * io.quorate.sim.check.Linearizability} checks them against a {@link io.quorate.sim.check.Model}.
 */
@NullMarked
package io.quorate.sim.check;

import org.jspecify.annotations.NullMarked;
