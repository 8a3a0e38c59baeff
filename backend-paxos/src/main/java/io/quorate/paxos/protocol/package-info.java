// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The Paxos protocol as a deterministic state machine without I/O, with one class for
 * each role in the paper.
 *
 * <p>Starting point: {@link io.quorate.paxos.protocol.PaxosReplica}, which dispatches each message
 * to the {@code Proposer} (phase 1), the {@code Leader} (phase 2), the {@code Acceptor} or the
 * {@code Learner}.
 */
@NullMarked
package io.quorate.paxos.protocol;

import org.jspecify.annotations.NullMarked;
