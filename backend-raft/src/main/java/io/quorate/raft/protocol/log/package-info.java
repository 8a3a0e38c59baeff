// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: A replica's persistent state: term, vote and log (Figure 2). All changes caused by one
 * protocol input are persisted in a single write.
 *
 * <p>Starting point: {@link io.quorate.raft.protocol.log.RaftLog}.
 */
@NullMarked
package io.quorate.raft.protocol.log;

import org.jspecify.annotations.NullMarked;
