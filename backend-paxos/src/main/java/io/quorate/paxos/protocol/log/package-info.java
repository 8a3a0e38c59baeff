// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: An acceptor's persistent state: its promise and its accepted entries.
 *
 * <p>Starting point: {@link io.quorate.paxos.protocol.log.PaxosLog}.
 */
@NullMarked
package io.quorate.paxos.protocol.log;

import org.jspecify.annotations.NullMarked;
