// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The wire format of Paxos messages.
 *
 * <p>Starting point: {@link io.quorate.paxos.codec.PaxosCodec}.
 */
@NullMarked
package io.quorate.paxos.codec;

import org.jspecify.annotations.NullMarked;
