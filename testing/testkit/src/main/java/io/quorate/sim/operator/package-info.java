// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: a simulated operator who makes mistakes. Unlike in {@code sim.cluster}, several
 * machines may have the same name or address, and several histories of a group may run at once.
 */
@NullMarked
package io.quorate.sim.operator;

import org.jspecify.annotations.NullMarked;
