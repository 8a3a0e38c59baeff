// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupHistory.Relation;
import io.quorate.core.group.GroupIdentity;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which history the replacement of a lost disk may join. The choice is final, and old
 * machines still call this address, so the replies at the configured addresses come first.
 *
 * <p>A majority of the replies cannot be required, because the configuration file may list members
 * that no longer exist. A leader shows instead that its history has a quorum, and no recovery can
 * advance without one. If the file lists no running member, a leader's calls are the only evidence.
 */
final class HistoryWitnesses {
  /** Covers several attempts to reach each member, because the transport retries within 5 s. */
  private static final long WINDOW_NANOS = 15_000_000_000L;

  /** Consecutive handshakes that have reported the same history. */
  private record Report(
      NodeId peer, GroupHistory history, boolean leads, long firstNanos, long lastNanos) {}

  // A report expires when it has not been repeated within the window.
  private final Map<NodeId, Report> replies = new LinkedHashMap<>();
  private final Map<GroupIdentity, Report> leaderCalls = new LinkedHashMap<>();

  /** Records a handshake that was received at the given monotonic time. */
  void record(NodeId peer, PeerState theirs, boolean dialed, long nowNanos) {
    expire(nowNanos);
    if (dialed && theirs.excluded()) {
      replies.remove(peer);
    } else if (dialed) {
      replies.put(peer, extend(replies.get(peer), peer, theirs, nowNanos));
    } else if (isOurLeader(theirs)) {
      GroupIdentity id = theirs.history().id();
      leaderCalls.put(id, extend(leaderCalls.get(id), peer, theirs, nowNanos));
    }
  }

  private void expire(long nowNanos) {
    replies.values().removeIf(each -> nowNanos - each.lastNanos() > WINDOW_NANOS);
    leaderCalls.values().removeIf(each -> nowNanos - each.lastNanos() > WINDOW_NANOS);
  }

  private static Report extend(
      @Nullable Report earlier, NodeId peer, PeerState theirs, long nowNanos) {
    long firstNanos =
        earlier != null && isSame(earlier, theirs.history()) ? earlier.firstNanos() : nowNanos;
    return new Report(peer, theirs.history(), isOurLeader(theirs), firstNanos, nowNanos);
  }

  /** Returns true if a history can be joined by following its backend switch. */
  boolean confirms(GroupHistory history, boolean needsLeader, long nowNanos) {
    expire(nowNanos);
    boolean isCalling = leaderCalls.containsKey(history.id());
    return objectionTo(history, isCalling || !needsLeader, isCalling) == null;
  }

  /** Returns why the history of a peer cannot be joined yet, or null if it can. */
  @Nullable String objectionTo(PeerState theirs) {
    return objectionTo(theirs.history(), isOurLeader(theirs), theirs.leads());
  }

  private @Nullable String objectionTo(GroupHistory theirs, boolean hasLeader, boolean leads) {
    boolean repeated = false;
    for (Report reply : replies.values()) {
      if (contradicts(reply, theirs)) {
        return otherHistoryMessage(reply);
      }
      if (isSame(reply, theirs)) {
        repeated |= reply.lastNanos() != reply.firstNanos();
        hasLeader |= reply.leads();
      }
    }
    // By a member's second reply, the others have had one retry interval in which to contradict it.
    if (!repeated) {
      return objectionToCaller(theirs, leads);
    }
    return hasLeader
        ? null
        : "the group's history is not confirmed until its leader lists this replica";
  }

  private @Nullable String objectionToCaller(GroupHistory theirs, boolean leads) {
    Report calls = leaderCalls.get(theirs.id());
    if (!leads || calls == null || calls.lastNanos() - calls.firstNanos() < WINDOW_NANOS) {
      return "no configured member has confirmed the group's history yet. If none does, this"
          + " replica follows a leader that keeps calling it";
    }
    for (Report rival : leaderCalls.values()) {
      if (contradicts(rival, theirs)) {
        return otherHistoryMessage(rival);
      }
    }
    return null;
  }

  /** A leader that does not list this replica cannot complete its recovery. */
  private static boolean isOurLeader(PeerState theirs) {
    return theirs.leads() && theirs.admitsAt() >= 0;
  }

  private static boolean isSame(Report report, GroupHistory theirs) {
    return report.history().id().equals(theirs.id());
  }

  private static boolean contradicts(Report report, GroupHistory theirs) {
    Relation relation = theirs.relationTo(report.history());
    return relation == Relation.ANCESTOR || relation == Relation.UNRELATED;
  }

  private static String otherHistoryMessage(Report report) {
    return report.peer() + " reports another history. Stop the machines of the wrong one";
  }
}
