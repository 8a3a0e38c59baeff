// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Checks each peer when it connects. A replica stores the members, its own starts, and
 * the last start that it saw of each peer. Two replicas compare these records in their handshake,
 * and so detect a foreign, removed or rolled-back peer.
 *
 * <p>Starting points: {@link io.quorate.core.group.peers.Membership}, then {@link
 * io.quorate.core.group.peers.HandshakeValidator}.
 */
@NullMarked
package io.quorate.core.group.peers;

import org.jspecify.annotations.NullMarked;
