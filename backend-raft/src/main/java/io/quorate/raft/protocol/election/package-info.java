// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Leader election, including pre-vote (§5.2, §5.4.1; dissertation §3.10, §4.2.3, §9.6).
 *
 * <p>Starting points: {@link io.quorate.raft.protocol.election.LeaderElection} and its volatile
 * state, {@link io.quorate.raft.protocol.election.SoftState}.
 */
@NullMarked
package io.quorate.raft.protocol.election;

import org.jspecify.annotations.NullMarked;
