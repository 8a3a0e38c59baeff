// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupHistory.Relation;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which history the replacement of a lost disk may join, from the recent replies at the
 * configured addresses. The choice is final, and a caller proves nothing, because old machines
 * still call this address.
 *
 * <p>A majority of the replies cannot be required, because the configuration file may list members
 * that no longer exist. A leader shows instead that its history has a quorum, and no recovery can
 * advance without one.
 */
final class HistoryWitnesses {
  /** Enough for several replies from each member. The reply of a stopped machine thus expires. */
  private static final int REPLIES_MAX = 32;

  private record Reply(NodeId peer, GroupHistory history, boolean leads) {}

  private final ArrayDeque<Reply> replies = new ArrayDeque<>();

  /** Records the reply of a peer that this replica has dialed. */
  void record(NodeId peer, PeerState theirs) {
    replies.removeIf(each ->
        each.peer().equals(peer)
            && (theirs.excluded() || !each.history().id().equals(theirs.history().id())));
    if (!theirs.excluded()) {
      replies.addLast(new Reply(peer, theirs.history(), theirs.leads()));
    }
    if (replies.size() > REPLIES_MAX) {
      replies.removeFirst();
    }
  }

  /** Returns why the history of a peer cannot be joined yet, or null if it can. */
  @Nullable String objectionTo(PeerState theirs) {
    Set<NodeId> witnesses = new HashSet<>();
    boolean repeated = false;
    boolean hasLeader = theirs.leads();
    for (Reply reply : replies) {
      Relation relation = theirs.history().relationTo(reply.history());
      if (relation == Relation.ANCESTOR || relation == Relation.UNRELATED) {
        return reply.peer() + " reports another history. Stop the machines of the wrong one";
      }
      if (reply.history().id().equals(theirs.history().id())) {
        repeated |= !witnesses.add(reply.peer());
        hasLeader |= reply.leads();
      }
    }
    // By a member's second reply, the others have had one retry interval in which to contradict it.
    if (!repeated) {
      // The directory keeps the names with which it was prepared, so a restart is not enough.
      return "no configured member has confirmed the group's history yet. If this persists, list"
          + " a running member in quorate.members, empty the data directory and recover it again";
    }
    return hasLeader ? null : "the group's history is not confirmed until it has a leader";
  }
}
