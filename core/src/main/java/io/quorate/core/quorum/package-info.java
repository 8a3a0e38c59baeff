// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The parts of a replica that Raft, VSR and Paxos share, because no paper prescribes
 * them. They are pure and know no message of any protocol.
 *
 * <p>Starting points: {@link io.quorate.core.quorum.LeaderDuties} and {@link
 * io.quorate.core.quorum.RequestRouter}.
 */
@NullMarked
package io.quorate.core.quorum;

import org.jspecify.annotations.NullMarked;
