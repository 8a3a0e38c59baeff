// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: The Multi-Paxos backend; see {@code docs/protocol/paxos.md}.
 *
 * <p>Paxos decides slots independently and in any order, but the log that all backends share is a
 * hash chain without gaps. The backend maps Paxos onto this log as follows:
 *
 * <ul>
 *   <li>A value is a complete log entry, including its predecessor's hash. Accepting an entry that
 *       links to the log also accepts all earlier entries. An entry after a gap is accepted on its
 *       own and kept in the acceptor's hard state until the gap is filled. The leader counts votes
 *       per slot, so a slot can be decided before an earlier one.
 *   <li>A decided slot is committed and applied only when all earlier slots are decided.
 *   <li>A new leader that finds a gap fills it with a no-op. No value after the gap can have been
 *       committed, so those slots get no-ops, too.
 * </ul>
 *
 * <p>Starting points: {@link io.quorate.paxos.PaxosConfig} and {@code
 * io.quorate.paxos.protocol.PaxosReplica}.
 */
@NullMarked
package io.quorate.paxos;

import org.jspecify.annotations.NullMarked;
