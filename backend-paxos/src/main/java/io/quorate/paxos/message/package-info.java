// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The messages that Paxos replicas exchange.
 *
 * <p>Starting point: {@link io.quorate.paxos.message.PaxosMessage}.
 */
@NullMarked
package io.quorate.paxos.message;

import org.jspecify.annotations.NullMarked;
