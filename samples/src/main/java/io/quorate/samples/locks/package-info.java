// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A lock service with leases, and fencing tokens that identify the latest holder.
 *
 * <p>Starting points: {@link io.quorate.samples.locks.LockService} (the state machine), {@link
 * io.quorate.samples.locks.LockClient}, and {@link io.quorate.samples.locks.FencedStorage}, which
 * checks the tokens.
 */
@NullMarked
package io.quorate.samples.locks;

import org.jspecify.annotations.NullMarked;
