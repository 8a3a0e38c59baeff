// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The runtime that drives a replica's protocol state machine and performs its I/O. This
 * package contains the limits, the clock and the actor scheduler. The subpackages group classes by
 * the thread that runs them.
 *
 * <p>Start reading at {@code replica.Replica}, which assembles the parts, and {@code
 * loop.ReplicaLoop}, which runs the protocol.
 */
@NullMarked
package io.quorate.core.runtime;

import org.jspecify.annotations.NullMarked;
