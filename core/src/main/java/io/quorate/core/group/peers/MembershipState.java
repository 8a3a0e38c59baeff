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
 * @param joinSlot the slot since which a confirmed member is known to be one; 0 for an initial
 *     member
 * @param expectedAfter the slot of the last change at the time this replica learned that it is
 *     being added, or -1
 * @param lineage 0 for the original group, or the random number assigned by its latest forced
 *     recovery; see {@link Admission#line}
 */
record MembershipState(
    long slot,
    Configuration committed,
    Status status,
    long joinSlot,
    long expectedAfter,
    long lineage) {
  private static final long NOT_EXPECTED = -1;

  /** Whether this replica is a member. */
  enum Status {
    /** It is waiting to be added. */
    JOINING,
    /**
     * It has lost its disk, and cannot detect its own removal until a peer confirms its membership.
     */
    UNCONFIRMED,
    MEMBER,
    REMOVED
  }

  /**
   * Returns the state of a replica that starts for the first time. An empty configuration means
   * that the replica is joining an existing group.
   */
  static MembershipState initial(Configuration members) {
    return new MembershipState(
        0,
        members,
        members.equals(Configuration.UNKNOWN) ? Status.JOINING : Status.MEMBER,
        0,
        NOT_EXPECTED,
        0);
  }

  /** Returns the state of a member whose disk was lost, given the members in its settings. */
  static MembershipState recovered(Configuration members) {
    return new MembershipState(0, members, Status.UNCONFIRMED, 0, NOT_EXPECTED, 0);
  }

  /** Returns the state of a replica that starts a new backend with the given members. */
  static MembershipState afterSwitch(NodeId self, GroupView members, long lineage) {
    var joining =
        new MembershipState(
            members.slot(), members.configuration(), Status.JOINING, 0, NOT_EXPECTED, lineage);
    return members.configuration().has(self)
        ? joining.memberSince(members.slot(), lineage)
        : joining;
  }

  private MembershipState memberSince(long at, long inLineage) {
    return new MembershipState(slot, committed, Status.MEMBER, at, expectedAfter, inLineage);
  }

  boolean isMember() {
    return isConfirmed() || isJoinSlotUnknown();
  }

  boolean isConfirmed() {
    return status == Status.MEMBER;
  }

  /**
   * Returns true if this replica lost its disk and has not yet learned the slot at which it joined.
   */
  boolean isJoinSlotUnknown() {
    return status == Status.UNCONFIRMED;
  }

  boolean isRemoved() {
    return status == Status.REMOVED;
  }

  /** Returns the state after this replica's removal. */
  MembershipState afterRemoval() {
    return new MembershipState(slot, committed, Status.REMOVED, 0, expectedAfter, lineage);
  }

  /**
   * Returns the state after a forced recovery, in which this replica is the only member and has a
   * new lineage number.
   */
  MembershipState afterForcedRecovery(long at, Configuration singleMember, long newLineage) {
    return new MembershipState(
        at,
        singleMember,
        Status.MEMBER,
        Math.min(joinSlot, at),
        Math.min(expectedAfter, at),
        newLineage);
  }

  /**
   * Returns true if the peer's lineage number differs from this replica's, which means that a
   * forced recovery has separated them.
   */
  boolean isOtherLineage(Admission admission) {
    return isConfirmed()
        && admission.word() != Admission.Word.UNDECIDED
        && admission.line() != lineage;
  }

  /** Returns the state after a new configuration is committed. */
  MembershipState afterChange(NodeId self, long at, Configuration members) {
    boolean expected = !isMember() && expectedAfter >= 0 && at > expectedAfter;
    boolean joined = (expected || isJoinSlotUnknown()) && members.has(self);
    var changed = new MembershipState(at, members, status, joinSlot, expectedAfter, lineage);
    return joined ? changed.memberSince(at, lineage) : changed;
  }

  /** Returns the state after a peer reports that this replica is a member or is being added. */
  MembershipState afterAdmission(Admission admission) {
    if (isConfirmed()) {
      return this;
    }
    long absentAt = admission.line() == lineage ? expectedAfter : NOT_EXPECTED;
    return switch (admission.word()) {
      case EXPECTED ->
          new MembershipState(
              slot,
              committed,
              status,
              joinSlot,
              Math.max(absentAt, admission.slot()),
              admission.line());
      // A peer that has not reached that slot means an earlier holder of the name.
      case MEMBER ->
          admission.slot() > absentAt ? memberSince(admission.slot(), admission.line()) : this;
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
  NonMemberOutcome resolveNonMemberClaim(Admission admission, boolean fromLeader) {
    if (!isMember()) {
      return NonMemberOutcome.WAITS;
    }
    if (isJoinSlotUnknown()) {
      return NonMemberOutcome.AHEAD;
    }
    // A new peer that replays old configurations confirms their members at its own join slot. A
    // leader at that slot knows better, but a follower may have missed a later addition.
    long certainSlot = fromLeader && joinSlot > slot ? joinSlot - 1 : joinSlot;
    // An earlier release may have stored the join slot of an earlier holder of the name.
    return admission.slot() > Math.max(certainSlot, expectedAfter)
        ? NonMemberOutcome.REMOVED
        : NonMemberOutcome.AHEAD;
  }

  /**
   * Returns the membership status to report to a peer.
   *
   * @param latestConfiguration the latest configuration in the log, committed or not, or null if
   *     unknown
   */
  Admission admissionFor(NodeId other, @Nullable Configuration latestConfiguration) {
    if (!isConfirmed() || committed.members().isEmpty()) {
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
