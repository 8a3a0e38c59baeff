// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Paxos as the simulator runs it, for its tests and for {@code ./quorate sim} alike: a
 * configuration for each seed, and the rules that only those check who know its messages.
 *
 * <p>Needs {@code quorate-testkit}, which users of the backend do not get: nothing outside of this
 * package refers to it.
 *
 * <p>Starting point: {@link io.quorate.paxos.world.PaxosWorlds}.
 */
@NullMarked
package io.quorate.paxos.world;

import org.jspecify.annotations.NullMarked;
