// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: The Multi-Paxos backend; see {@code docs/protocol/paxos.md}.
 *
 * <p>Paxos decides slots one by one, in any order. The log that all protocols here share is dense,
 * and each entry names by hash all that stands before it. Both hold, by three decisions:
 *
 * <ul>
 *   <li>A value is a sealed entry. Accepting one that links to the log accepts all before it; one
 *       beyond a gap is accepted by itself, and waits in the acceptor's hard state until the gap is
 *       filled. A leader counts each slot, so a slot can be decided before an earlier one.
 *   <li>What is decided counts, and is applied, once everything before it is decided, too.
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
