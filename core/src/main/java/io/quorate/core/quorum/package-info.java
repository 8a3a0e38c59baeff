// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The replica components that Raft, VSR and Paxos share. They perform no I/O and do not
 * depend on any protocol's messages.
 *
 * <p>Starting points: {@link io.quorate.core.quorum.LeaderCoordinator} and {@link
 * io.quorate.core.quorum.RequestRouter}.
 */
@NullMarked
package io.quorate.core.quorum;

import org.jspecify.annotations.NullMarked;
