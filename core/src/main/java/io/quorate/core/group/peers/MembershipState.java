// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Admission;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import org.jspecify.annotations.Nullable;

/**
 * A replica's knowledge of the group's members and of its own membership status.
 *
 * @param slot the slot of the last committed change, or 0 for the initial members
 * @param committed the members as of that slot, or {@link Configuration#UNKNOWN} before joining
 * @param joinSlot the slot since which this replica is known to be a member; 0 for an initial
 *     member, -1 if not yet added, -2 if removed, or {@link #JOIN_SLOT_UNKNOWN} if its disk was
 *     lost
 * @param expectedAfter the slot of the last change at the time this replica learned that it is
 *     being added, or -1
 * @param lineage 0 for the original group, or the random number assigned by its latest forced
 *     recovery; see {@link Admission#line}
 */
record MembershipState(
    long slot, Configuration committed, long joinSlot, long expectedAfter, long lineage) {
  private static final long NOT_ADDED = -1;
  private static final long REMOVED_MARKER = -2;

  /**
   * The placeholder used when a member does not know the slot at which it joined. The member cannot
   * detect its own removal until it learns the actual slot.
   */
  private static final long JOIN_SLOT_UNKNOWN = Long.MAX_VALUE;

  /**
   * Returns the state of a replica that starts for the first time. An empty configuration means
   * that the replica is joining an existing group.
   */
  static MembershipState initial(Configuration members) {
    return new MembershipState(
        0, members, members.equals(Configuration.UNKNOWN) ? NOT_ADDED : 0, NOT_ADDED, 0);
  }

  /** Returns the state of a member whose disk was lost, given the members in its settings. */
  static MembershipState recovered(Configuration members) {
    return new MembershipState(0, members, JOIN_SLOT_UNKNOWN, NOT_ADDED, 0);
  }

  /** Returns the state of a replica that starts a new backend with the given members. */
  static MembershipState afterSwitch(NodeId self, GroupView members, long lineage) {
    long joinSlot = members.configuration().has(self) ? members.slot() : NOT_ADDED;
    return new MembershipState(
        members.slot(), members.configuration(), joinSlot, NOT_ADDED, lineage);
  }

  boolean isMember() {
    return joinSlot >= 0;
  }

  /**
   * Returns true if this replica lost its disk and has not yet learned the slot at which it joined.
   */
  boolean isJoinSlotUnknown() {
    return joinSlot == JOIN_SLOT_UNKNOWN;
  }

  boolean isRemoved() {
    return joinSlot == REMOVED_MARKER;
  }

  /** Returns the state after this replica's removal. */
  MembershipState afterRemoval() {
    return new MembershipState(slot, committed, REMOVED_MARKER, expectedAfter, lineage);
  }

  /**
   * Returns the state after a forced recovery, in which this replica is the only member and has a
   * new lineage number.
   */
  MembershipState afterForcedRecovery(long at, Configuration singleMember, long newLineage) {
    return new MembershipState(
        at, singleMember, joinSlot == JOIN_SLOT_UNKNOWN ? 0 : joinSlot, expectedAfter, newLineage);
  }

  /**
   * Returns true if the peer's lineage number differs from this replica's, which means that a
   * forced recovery has separated them.
   */
  boolean isOtherLineage(Admission admission) {
    return isMember()
        && joinSlot != JOIN_SLOT_UNKNOWN
        && admission.word() != Admission.Word.UNDECIDED
        && admission.line() != lineage;
  }

  /** Returns the state after a new configuration is committed. */
  MembershipState afterChange(NodeId self, long at, Configuration members) {
    boolean expected = !isMember() && expectedAfter >= 0 && at > expectedAfter;
    boolean joined = (expected || joinSlot == JOIN_SLOT_UNKNOWN) && members.has(self);
    return new MembershipState(at, members, joined ? at : joinSlot, expectedAfter, lineage);
  }

  /** Returns the state after a peer reports that this replica is a member or is being added. */
  MembershipState afterAdmission(Admission admission) {
    if (isMember() && !isJoinSlotUnknown()) {
      return this;
    }
    return switch (admission.word()) {
      case EXPECTED ->
          new MembershipState(
              slot,
              committed,
              joinSlot,
              Math.max(expectedAfter, admission.slot()),
              admission.line());
      case MEMBER ->
          new MembershipState(slot, committed, admission.slot(), expectedAfter, admission.line());
      case UNTOLD, UNDECIDED, STRANGER -> this;
    };
  }

  /** The possible explanations for a peer's report that this replica is not a member. */
  enum NonMemberOutcome {
    /** The peer has not yet learned that this replica was added. */
    AHEAD,
    /** This replica must wait until it is added. */
    WAITS,
    /** This replica was removed. */
    REMOVED
  }

  /**
   * Interprets a peer's report that this replica is not a member. The replica that has seen the
   * more recent membership change takes precedence.
   */
  NonMemberOutcome resolveNonMemberClaim(Admission admission) {
    if (!isMember()) {
      return NonMemberOutcome.WAITS;
    }
    return admission.slot() > joinSlot
        ? NonMemberOutcome.REMOVED
        : NonMemberOutcome.AHEAD; // If the join slot is unknown, the result is always AHEAD.
  }

  /**
   * Returns the membership status to report to a peer.
   *
   * @param latestConfiguration the latest configuration in the log, committed or not, or null if
   *     unknown
   */
  Admission admissionFor(NodeId other, @Nullable Configuration latestConfiguration) {
    if (!isMember() || joinSlot == JOIN_SLOT_UNKNOWN || committed.members().isEmpty()) {
      return new Admission(slot, Admission.Word.UNDECIDED, lineage);
    }
    if (committed.has(other)) {
      return new Admission(Math.max(slot, joinSlot), Admission.Word.MEMBER, lineage);
    }
    // Include the slot of the last committed configuration, so that the peer can tell whether this
    // replica's view of the membership is outdated.
    boolean expected = latestConfiguration != null && latestConfiguration.has(other);
    return new Admission(
        slot, expected ? Admission.Word.EXPECTED : Admission.Word.STRANGER, lineage);
  }
}
