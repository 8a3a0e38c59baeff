// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Admission;
import io.quorate.core.group.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * A replica's knowledge of the group's members and of its own membership status.
 *
 * @param slot the slot of the last committed change, or 0 for the initial members
 * @param committed the members as of that slot, or {@link Configuration#UNKNOWN} before joining
 * @param since the slot since which this replica is known to be a member; 0 for an initial member,
 *     -1 if not yet added, -2 if removed, or {@link #FORGOTTEN} if its disk was lost
 * @param expectedAfter the slot of the last change at the time this replica learned that it is
 *     being added, or -1
 * @param line the group's lineage; see {@link Admission#line}
 */
record Place(long slot, Configuration committed, long since, long expectedAfter, long line) {
  private static final long NOT_YET = -1;
  private static final long NO_LONGER = -2;

  /**
   * Marks a member that does not know when it joined. Its removal cannot be detected until it
   * learns that.
   */
  private static final long FORGOTTEN = Long.MAX_VALUE;

  /** Returns the state of an initial member, or of a joining replica if there are no members. */
  static Place founding(Configuration members) {
    return new Place(0, members, members.equals(Configuration.UNKNOWN) ? NOT_YET : 0, NOT_YET, 0);
  }

  /** Returns the state of a member whose disk was lost, given the members in its settings. */
  static Place recovered(Configuration members) {
    return new Place(0, members, FORGOTTEN, NOT_YET, 0);
  }

  boolean isMember() {
    return since >= 0;
  }

  /**
   * Returns true if this replica lost its disk and has not yet learned since when it is a member.
   */
  boolean hasForgotten() {
    return since == FORGOTTEN;
  }

  boolean isRemoved() {
    return since == NO_LONGER;
  }

  /** Returns the state after this replica's removal. */
  Place removed() {
    return new Place(slot, committed, NO_LONGER, expectedAfter, line);
  }

  /**
   * Returns the state after a forced recovery, which starts a new lineage with this replica alone.
   */
  Place alone(long at, Configuration only, long newLine) {
    return new Place(at, only, since == FORGOTTEN ? 0 : since, expectedAfter, newLine);
  }

  /** Returns true if the peer belongs to another lineage of this group. */
  boolean isOfOtherLine(Admission word) {
    return isMember()
        && since != FORGOTTEN
        && word.word() != Admission.Word.UNDECIDED
        && word.line() != line;
  }

  /** Returns the state after a new configuration is committed. */
  Place changed(NodeId self, long at, Configuration members) {
    boolean expected = !isMember() && expectedAfter >= 0 && at > expectedAfter;
    boolean joined = (expected || since == FORGOTTEN) && members.has(self);
    return new Place(at, members, joined ? at : since, expectedAfter, line);
  }

  /** Returns the state after a peer reports that this replica is a member or is being added. */
  Place admitted(Admission word) {
    if (isMember() && (since != FORGOTTEN || word.word() != Admission.Word.MEMBER)) {
      return this;
    }
    return switch (word.word()) {
      case EXPECTED ->
          new Place(slot, committed, since, Math.max(expectedAfter, word.slot()), word.line());
      case MEMBER -> new Place(slot, committed, word.slot(), expectedAfter, word.line());
      case UNTOLD, UNDECIDED, STRANGER -> this;
    };
  }

  /** The conclusion when a peer reports that this replica is not a member. */
  enum Fate {
    /** The peer has not yet learned that this replica was added. */
    AHEAD,
    /** This replica must wait until it is added. */
    WAITS,
    /** This replica was removed. */
    REMOVED
  }

  /** Resolves the disagreement in favor of the replica that knows the later change. */
  Fate amongStrangers(Admission word) {
    if (!isMember()) {
      return Fate.WAITS;
    }
    return word.slot() > since ? Fate.REMOVED : Fate.AHEAD; // FORGOTTEN always yields AHEAD.
  }

  /**
   * Returns the membership status to report to a peer.
   *
   * @param inForce the latest configuration in the log, committed or not, or null if unknown
   */
  Admission wordFor(NodeId other, @Nullable Configuration inForce) {
    if (!isMember() || since == FORGOTTEN || committed.members().isEmpty()) {
      return new Admission(slot, Admission.Word.UNDECIDED, line);
    }
    if (committed.has(other)) {
      return new Admission(Math.max(slot, since), Admission.Word.MEMBER, line);
    }
    // A claim about a non-member is only as recent as the last configuration seen here.
    boolean expected = inForce != null && inForce.has(other);
    return new Admission(slot, expected ? Admission.Word.EXPECTED : Admission.Word.STRANGER, line);
  }
}
