// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Simulator support for Paxos, used by its tests and by {@code ./quorate sim}. It
 * provides random settings for each seed and the protocol-specific invariant checks.
 *
 * <p>This package needs {@code quorate-testkit}, which is not a transitive dependency of the
 * backend, so the rest of the backend must not refer to it.
 *
 * <p>Starting point: {@link io.quorate.paxos.world.PaxosWorlds}.
 */
@NullMarked
package io.quorate.paxos.world;

import org.jspecify.annotations.NullMarked;
