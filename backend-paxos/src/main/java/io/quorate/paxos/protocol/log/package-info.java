// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: What an acceptor must never forget: its promise, and what it has accepted.
 *
 * <p>Starting point: {@link io.quorate.paxos.protocol.log.PaxosLog}.
 */
@NullMarked
package io.quorate.paxos.protocol.log;

import org.jspecify.annotations.NullMarked;
