// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Assembles a replica from its components, and handles incoming client requests and peer
 * messages. The handlers run on client and transport threads.
 */
@NullMarked
package io.quorate.core.runtime.replica;

import org.jspecify.annotations.NullMarked;
