// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Checks each peer when it connects. A replica stores the members, a history of its own
 * startups, and the latest known startup of each peer. Two replicas compare these records in their
 * handshake, and so detect a peer that belongs to another group, was removed, or runs on an old
 * copy of its data.
 *
 * <p>Starting points: {@link io.quorate.core.group.peers.Membership}, then {@link
 * io.quorate.core.group.peers.AdmissionPolicy}.
 */
@NullMarked
package io.quorate.core.group.peers;

import org.jspecify.annotations.NullMarked;
