// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What a leader makes of full disks, its own and those of which it was told. While enough others
 * have room, a member without is spared new entries: what is left there is for votes, and for the
 * time when it is needed. A leader without room lets one of those lead that have some. If too few
 * have any, nothing new is taken.
 *
 * <p>Lives as long as one leadership.
 */
final class FullDisks {

  /** Counts members as the protocol does. */
  interface Quorum {
    /** Whether the members for which this holds can commit. */
    boolean holds(Predicate<NodeId> members);
  }

  private final NodeId self;
  private final TreeSet<NodeId> full = new TreeSet<>();
  private boolean enough = true;
  private String withoutRoom = "";

  /** All disks have room, as far as is known. */
  FullDisks(NodeId self) {
    this.self = self;
  }

  /**
   * A member, perhaps this one, says whether its disk is full.
   *
   * @return whether that is news, so that {@link #count} is due
   */
  boolean hear(NodeId member, boolean isFull) {
    return isFull ? full.add(member) : full.remove(member);
  }

  /**
   * Finds out who is needed.
   *
   * @param alive whether another member was heard lately
   */
  void count(Predicate<NodeId> alive, Quorum quorum) {
    if (full.isEmpty()) {
      enough = true;
      withoutRoom = "";
      return;
    }
    enough =
        quorum.holds(
            member -> !full.contains(member) && (member.equals(self) || alive.test(member)));
    String others =
        full.stream()
            .filter(member -> !member.equals(self))
            .map(NodeId::value)
            .collect(Collectors.joining(", "));
    withoutRoom =
        enough || others.isEmpty()
            ? ""
            : "too few disks of the group have room, full are those of "
                + others
                + ": free some space there";
  }

  /** Whether the disk of a member is full. */
  boolean has(NodeId member) {
    return full.contains(member);
  }

  /** Whether a member is to get no entries, because others can commit without it. */
  boolean spares(NodeId member) {
    return enough && full.contains(member);
  }

  /** Whether another member had better lead: one that has room, and enough others with it. */
  boolean yields() {
    return enough && full.contains(self);
  }

  /** Which disks must get room before anything can be committed, for people; empty if none. */
  String withoutRoom() {
    return withoutRoom;
  }
}
