// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Assembles a replica. Its entry points run on the threads of callers and of the
 * transport.
 */
@NullMarked
package io.quorate.core.runtime.replica;

import org.jspecify.annotations.NullMarked;
