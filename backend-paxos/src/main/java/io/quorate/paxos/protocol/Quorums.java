// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The quorum sizes of both phases. Every phase 1 quorum intersects every phase 2 quorum, which is
 * sufficient for safety even if a phase 2 quorum is not a majority (Flexible Paxos). Phase 1
 * quorums also intersect each other, so that a ballot has at most one leader.
 *
 * <p>Rule: Make the quorums of both phases intersect.
 *
 * @param acceptQuorum the phase 2 quorum size, or 0 for a majority
 */
record Quorums(int acceptQuorum) {

  /** Returns the phase 2 quorum size for this number of voters. */
  int phase2Size(int voters) {
    return acceptQuorum == 0 ? voters / 2 + 1 : Math.min(acceptQuorum, voters);
  }

  /** Returns the phase 1 quorum size for this number of voters. */
  int phase1Size(int voters) {
    return Math.max(voters / 2 + 1, voters - phase2Size(voters) + 1);
  }

  /** Returns true if the voters that match the predicate form a phase 1 quorum. */
  boolean hasPhase1Quorum(Configuration members, Predicate<NodeId> hasPromised) {
    return voterSets(members).stream()
        .allMatch(
            voters -> voters.stream().filter(hasPromised).count() >= phase1Size(voters.size()));
  }

  /**
   * Returns the highest value that a phase 2 quorum of acceptors has reached. {@code valueOf}
   * returns each acceptor's value, such as its last accepted slot or heartbeat round.
   */
  long phase2QuorumValue(Configuration members, ToLongFunction<NodeId> valueOf) {
    long reached = Long.MAX_VALUE;
    for (List<NodeId> voters : voterSets(members)) {
      long[] ascending = new long[voters.size()];
      for (int i = 0; i < ascending.length; i++) {
        ascending[i] = valueOf.applyAsLong(voters.get(i));
      }
      Arrays.sort(ascending);
      reached = Math.min(reached, ascending[ascending.length - phase2Size(ascending.length)]);
    }
    return reached;
  }

  /**
   * Returns the sets of voters in which a quorum is required. A joint configuration has two sets,
   * the new and the old voters. Any other configuration has one.
   */
  private static List<List<NodeId>> voterSets(Configuration members) {
    if (!members.isJoint()) {
      return List.of(members.voters());
    }
    List<NodeId> newVoters = new ArrayList<>();
    List<NodeId> oldVoters = new ArrayList<>();
    for (Member member : members.members()) {
      Part part = member.part();
      if (part.votes() && part != Part.OUTGOING) {
        newVoters.add(member.node());
      }
      if (part.votes() && part != Part.ENTERING) {
        oldVoters.add(member.node());
      }
    }
    return List.of(newVoters, oldVoters);
  }
}
