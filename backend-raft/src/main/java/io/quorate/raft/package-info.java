// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: The Raft backend. One leader at a time orders the log, and a majority of replicas stores it
 * on disk.
 *
 * <p>Starting points: {@link io.quorate.raft.RaftConfig}, then the messages in {@code message},
 * then {@code protocol.RaftReplica}, which dispatches them.
 */
@NullMarked
package io.quorate.raft;

import org.jspecify.annotations.NullMarked;
