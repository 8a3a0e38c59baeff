// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The threads that write, read and scrub the log, so that the replica loop never waits
 * for a disk.
 */
@NullMarked
package io.quorate.core.runtime.storage;

import org.jspecify.annotations.NullMarked;
