// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The messages that Raft replicas exchange.
 *
 * <p>Starting point: {@link io.quorate.raft.message.RaftMessage}.
 */
@NullMarked
package io.quorate.raft.message;

import org.jspecify.annotations.NullMarked;
