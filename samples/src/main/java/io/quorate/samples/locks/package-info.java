// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Locks that are leased for a time, each with a fencing token by which others can tell
 * who had it last.
 *
 * <p>Starting points: {@link io.quorate.samples.locks.LockService}, what is replicated; {@link
 * io.quorate.samples.locks.LockClient}, what its users call; {@link
 * io.quorate.samples.locks.Storage}, what the tokens are for.
 */
@NullMarked
package io.quorate.samples.locks;

import org.jspecify.annotations.NullMarked;
