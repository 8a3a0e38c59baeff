// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Runs a command under a lock.
 *
 * <p>Starting point: {@link io.quorate.cli.lock.LockCommand}.
 */
@NullMarked
package io.quorate.cli.lock;

import org.jspecify.annotations.NullMarked;
