// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The Raft protocol of one replica, as a deterministic state machine without I/O. Unless
 * the dissertation is named, section numbers (§) refer to Ongaro and Ousterhout, In Search of an
 * Understandable Consensus Algorithm (2014).
 *
 * <p>Starting points: {@link io.quorate.raft.protocol.RaftReplica} dispatches protocol inputs, and
 * {@link io.quorate.raft.protocol.LeaderState} implements the leader.
 */
@NullMarked
package io.quorate.raft.protocol;

import org.jspecify.annotations.NullMarked;
