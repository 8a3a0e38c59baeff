// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Runs a replica: the threads around a pure protocol core. This package has the limits,
 * the clock and the thread host; the subpackages are divided by thread.
 *
 * <p>Start reading at {@code replica.Replica}, which assembles the parts, and {@code
 * loop.ReplicaLoop}, which runs the protocol.
 */
@NullMarked
package io.quorate.core.runtime;

import org.jspecify.annotations.NullMarked;
