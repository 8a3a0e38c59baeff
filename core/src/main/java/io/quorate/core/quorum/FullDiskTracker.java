// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tracks which members have a full disk, including the leader. A leader creates a new instance for
 * each epoch.
 *
 * <p>While a quorum has free space, a follower with a full disk gets no new entries. Its reserved
 * disk space thus remains available for votes, and for entries that the other members cannot commit
 * on their own. A leader with a full disk transfers leadership. If no quorum has space, new
 * commands are rejected.
 */
final class FullDiskTracker {

  /** The protocol's definition of a commit quorum. */
  interface Quorum {
    /** Returns true if the matching members form a commit quorum. */
    boolean isQuorum(Predicate<NodeId> members);
  }

  private final NodeId self;
  private final TreeSet<NodeId> full = new TreeSet<>();
  private final TreeMap<NodeId, Long> fetchingSinceNanos = new TreeMap<>();
  private boolean quorumHasSpace = true;
  private String diskFullReason = "";

  FullDiskTracker(NodeId self) {
    this.self = self;
  }

  /**
   * Records whether a member's disk is full. The member may be the leader.
   *
   * @return true if the state changed, in which case the caller must call {@link #recompute}
   */
  boolean update(NodeId member, boolean isFull) {
    fetchingSinceNanos.remove(member);
    return isFull ? full.add(member) : full.remove(member);
  }

  /**
   * Records a fetch, and returns the nanoseconds since the first one after the member's last
   * report.
   */
  long recordFetch(NodeId member, long nowNanos) {
    return nowNanos - fetchingSinceNanos.computeIfAbsent(member, _ -> nowNanos);
  }

  /**
   * Recomputes whether the live members with free space form a quorum.
   *
   * @param alive tests whether a follower has responded recently
   */
  void recompute(Predicate<NodeId> alive, Quorum quorum) {
    if (full.isEmpty()) {
      quorumHasSpace = true;
      diskFullReason = "";
      return;
    }
    quorumHasSpace =
        quorum.isQuorum(
            member -> !full.contains(member) && (member.equals(self) || alive.test(member)));
    String others =
        full.stream()
            .filter(member -> !member.equals(self))
            .map(NodeId::value)
            .collect(Collectors.joining(", "));
    diskFullReason =
        quorumHasSpace || others.isEmpty()
            ? ""
            : "too few replicas have free disk space to form a quorum. Free some"
                + " space on "
                + others;
  }

  boolean quorumHasSpace() {
    return quorumHasSpace;
  }

  /** Returns true if the member's disk is full. */
  boolean isFull(NodeId member) {
    return full.contains(member);
  }

  /** Returns true if the member's disk is full and the others can commit without it. */
  boolean shouldPause(NodeId member) {
    return quorumHasSpace && full.contains(member);
  }

  /** Returns true if the leader's disk is full and the others can commit without it. */
  boolean shouldTransferLeadership() {
    return quorumHasSpace && full.contains(self);
  }

  /** Returns a message that lists the full disks that block commits, or an empty string. */
  String diskFullReason(boolean ownDiskFull) {
    return diskFullReason.isEmpty() && ownDiskFull && !quorumHasSpace
        ? "the leader's disk is full, and no replica can take over"
        : diskFullReason;
  }
}
