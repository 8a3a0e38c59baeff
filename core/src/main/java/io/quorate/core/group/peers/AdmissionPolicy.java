// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Admission;
import io.quorate.core.greeting.Met;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.Member;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides one handshake without side effects. It compares the histories first, and then the feature
 * levels, the directories and the members. A peer's claim that this replica was removed or has lost
 * data counts only after the peer itself has passed. See {@code docs/protocol/lifecycle.md}.
 *
 * @param stored this replica's persisted membership record
 * @param latest the latest configuration in the log, committed or not
 * @param ours the handshake that this replica sends to the peer
 * @param dialed whether this replica reached the peer at the address that it has for that member
 * @param catchingUp see {@link MembershipRecord#isCatchingUp}
 * @param witnesses the histories that peers have recently reported
 */
record AdmissionPolicy(
    NodeId self,
    MembershipRecord stored,
    Configuration latest,
    PeerState ours,
    NodeId peer,
    PeerState theirs,
    boolean dialed,
    boolean catchingUp,
    HistoryWitnesses witnesses) {
  AdmissionPolicy {
    ours = ours.inHistoryOf(theirs);
    theirs = theirs.inHistoryOf(ours);
  }

  /** The decision. The caller must persist the record that it contains before it acts on it. */
  sealed interface Verdict {}

  /** The connection is rejected, and nothing changes. */
  record Rejected(String reason) implements Verdict {}

  /** The connection is rejected for as long as the peer knows another directory under this name. */
  record Waiting(MembershipRecord record, String reason) implements Verdict {}

  /** This replica must stop, for the reason in the record. */
  record Excluded(MembershipRecord record) implements Verdict {}

  /** The peer is accepted. */
  record Accepted(MembershipRecord record) implements Verdict {}

  Verdict decide() {
    if (isMisdirected()) {
      return new Rejected(
          peer
              + " expected "
              + theirs.addressee()
              + " at the address of "
              + self
              + ". If this persists, correct the DNS records or quorate.members");
    }
    Verdict verdict = histories().decide();
    if (verdict != null) {
      return verdict;
    }
    if (theirs.levels().readable() < ours.levels().active()) {
      return new Rejected(
          "the group uses feature level %s, but the release of %s supports only level %s. Upgrade %s"
              .formatted(ours.levels().active(), peer, theirs.levels().readable(), peer));
    }
    // A replica without a members file has no votes or entries that it could lose.
    return stored.starts().isEmpty() ? new Accepted(stored) : checkDirectories();
  }

  /**
   * Decides the handshake of a peer that runs another backend or has other settings. Returns null
   * if that is all that is known to differ.
   */
  @Nullable Verdict decideIncompatible() {
    if (isMisdirected()) {
      return null;
    }
    // A replica without an id can still follow a backend switch.
    boolean comparable =
        histories().involvesDestroyedGroup()
            || (ours.history().id().isKnown() && theirs.history().id().isKnown());
    return comparable ? histories().decide() : null;
  }

  /**
   * Returns true if the peer runs on the recorded directory. An S3 replica has only the group id,
   * which a copy of the group shares, so it relies on that only after its own log has ended.
   */
  boolean isRecordedPeer(boolean logRetired) {
    boolean sameGroup =
        ours.history().id().isKnown() && ours.history().id().equals(theirs.history().id());
    return !theirs.excluded()
        && (ours.usesObjectStore() ? logRetired && sameGroup : ours.hasMet(theirs));
  }

  /** Returns true if the peer took its name in this history after the recorded directory did. */
  boolean isLaterHolder() {
    return !isMisdirected()
        && ours.history().relationTo(theirs.history()) == GroupHistory.Relation.SAME
        && !theirs.excluded()
        && !theirs.directory().isWaiting()
        && theirs.asMember().isKnown()
        && theirs.asMember().id() != ours.receiver().directory().id()
        && theirs.asMember().slot() > DataLossDetector.knownAt(theirs, ours);
  }

  /** Returns true if the peer's claims are about another replica, which had this IP address. */
  private boolean isMisdirected() {
    return !theirs.isAddressedTo(self);
  }

  private HistoryCheck histories() {
    // An address that an operator has just added proves nothing, because the machine may have kept
    // the directory of another group.
    boolean neverJoined =
        stored.memberState().isConfirmed()
            && ours.receiver().equals(PeerRecord.NONE)
            && !stored.memberState().committed().isVoter(peer);
    // The address of an S3 member that has left may have been reused.
    boolean left = ours.usesObjectStore() && !latest.members().isEmpty() && !latest.has(peer);
    return new HistoryCheck(self, stored, ours, peer, theirs, dialed && !neverJoined && !left);
  }

  private Verdict checkDirectories() {
    if (ours.cannotAdmit(theirs) || theirs.cannotAdmit(ours)) {
      return new Rejected("a new replica must first reach the leader");
    }
    if (cannotAdmitWipedPeer() || mustWaitAsWipedVoter()) {
      return new Rejected(
          "a voter that has lost its data directory must first reach the leader and a majority");
    }
    if (DataLossDetector.needsNewCreationStamp(ours, theirs)) {
      // A displaced directory may have the next stamp. See PeerRecord.afterApplied.
      long stamp = theirs.receiver().creationStamp() + 2;
      return new Waiting(stored.with(stored.starts().inGeneration(stamp)), newStampMessage(self));
    }
    if (DataLossDetector.needsNewCreationStamp(theirs, ours)) {
      return new Rejected(newStampMessage(peer));
    }
    DataLossDetector.Loss peerLoss = DataLossDetector.compare(theirs, ours);
    if (peerLoss != null) {
      return new Rejected(
          peer
              + " has an empty or outdated data directory: "
              + self
              + " has recorded "
              + peerLoss.description()
              + ". Restore its latest files, or run 'quorate recover --lost-disk'"
              + Membership.SEE_DOCS);
    }
    if (ours.directory().isDisplaced() && theirs.directory().isDisplaced()) {
      return new Rejected(
          self
              + " and "
              + peer
              + " both have empty or outdated data directories"
              + Membership.SEE_DOCS);
    }
    if (mayBeFormerMember()) {
      return new Rejected(
          peer
              + " called from "
              + theirs.address()
              + ", but the group has another address for it."
              + " If it was replaced, shut it down. If it has moved, run 'quorate admin move'");
    }
    Verdict verdict = checkMembers();
    if (verdict == null) {
      verdict = checkOwnDirectory();
    }
    // A peer that sends no id runs an earlier release or has just joined, possibly another group.
    boolean unverified =
        ours.history().id().isKnown() && !theirs.history().id().isKnown() && !ours.hasMet(theirs);
    if (verdict instanceof Excluded && unverified) {
      return histories().isDuplicateGroup()
          ? histories().excludeAsDuplicate()
          : new Rejected(unverifiedClaimMessage());
    }
    return verdict;
  }

  /**
   * Returns true if a record of the wiped peer could exclude its original disk, which may still
   * come back. A leader takes that risk once no quorum can have counted the original.
   */
  private boolean cannotAdmitWipedPeer() {
    if (!theirs.isWipedVoter() || !ours.receiver().equals(PeerRecord.NONE)) {
      return false;
    }
    boolean mayHaveCounted =
        latest.quorumHolds(voter -> !voter.equals(self) && !theirs.clearedBy().contains(voter));
    return !ours.leads() || (mayHaveCounted && LegacyPeers.reportsClearance(theirs));
  }

  /** Returns true until the peer has admitted this wiped voter, which would stop reporting that. */
  private boolean mustWaitAsWipedVoter() {
    return ours.isWipedVoter()
        && theirs.receiver().equals(PeerRecord.NONE)
        && !LegacyPeers.admitsWipedVoter(theirs);
  }

  /**
   * Returns true if the caller may have missed its removal or is left over from an earlier join,
   * and would take the name from a new member that has not connected yet. If its address is only
   * spelled differently, this replica's own call succeeds.
   */
  private boolean mayBeFormerMember() {
    Member member = latest.member(peer);
    return !dialed
        && member != null
        && ours.receiver().equals(PeerRecord.NONE)
        && theirs.asMember().isKnown()
        && (theirs.directory().isWaiting()
            || (!latest.isVoter(peer) && !theirs.leads())
            // After a snapshot, the stored slot may be later than the last change.
            || theirs.membersKnownThrough() < stored.memberState().slot())
        && !member.address().isEmpty()
        && !member.address().equals(theirs.address());
  }

  /** Checks that both replicas are members. If they disagree, the later configuration decides. */
  private @Nullable Verdict checkMembers() {
    MembershipState state = stored.memberState();
    Admission claim = theirs.greeting().admission();
    if (!LegacyPeers.supportsMembershipChanges(theirs)) {
      return null;
    }
    if (claim.admits()) {
      Admission own = ours.greeting().admission();
      return own.admits() || claim.slot() > own.slot()
          ? null
          : new Rejected(
              peer + " is not a member of the group (members: " + state.committed() + ")");
    }
    return switch (state.resolveNonMemberClaim(claim, theirs.leads())) {
      case AHEAD -> null;
      case WAITS ->
          new Rejected(
              self
                  + " is not a member yet. Add it with 'quorate admin add' or"
                  + " 'quorate admin replace', specifying this replica's address");
      case REMOVED -> {
        String message =
            "this replica was removed from the group at slot "
                + claim.slot()
                + ", according to "
                + peer
                + ". Its data directory is no longer needed";
        yield new Excluded(
            stored
                .with(state.afterRemoval())
                .with(new Exclusion(Exclusion.Kind.REMOVED, message, 0)));
      }
    };
  }

  /**
   * Returns true if the peer may have had a member of this name before this directory was added. A
   * leader is exempt, because it supplies the log.
   */
  private boolean knowsEarlierHolder() {
    Admission claim = theirs.greeting().admission();
    return claim.word() == Admission.Word.MEMBER
        && claim.slot() < stored.directory().slot()
        && !theirs.leads();
  }

  /** Returns why the replacement of a lost disk must not follow the peer yet, or null. */
  private @Nullable String historyObjection() {
    if (!stored.memberState().isJoinSlotUnknown() || !LegacyPeers.reportsLeadership(theirs)) {
      return null;
    }
    if (!stored.identity().isKnown()) {
      return witnesses.objectionTo(theirs);
    }
    return theirs.history().id().isKnown() ? null : peer + " does not know the group id yet";
  }

  /**
   * Returns true if the call may have been delayed, so that the caller never gets the reply. A
   * record of it would keep this directory from {@linkplain DataLossDetector#needsNewCreationStamp
   * raising its stamp}. A caller that gets the reply records this directory, even if it is
   * rejected.
   */
  private boolean isFirstCallToReplacement() {
    // A peer without a members file records nothing.
    return !dialed
        && ours.isUnrecordedReplacement()
        && LegacyPeers.confirmsAdmission(theirs)
        && !theirs.greeting().starts().isEmpty()
        && !theirs.hasMet(ours)
        && !ours.hasMet(theirs);
  }

  /**
   * Returns true if the call may be a delayed handshake from an earlier replacement disk. With a
   * fast clock, it would displace its successor. A running caller records the reply and calls
   * again.
   */
  private boolean isFirstCallOfSecondReplacement() {
    return !dialed
        && theirs.isUnrecordedReplacement()
        && LegacyPeers.confirmsAdmission(theirs)
        && ours.receiver().met() != null
        && ours.receiver().directory().creationStamp() > 0
        && ours.receiver().directory().id() != theirs.directory().id()
        && !theirs.hasMet(ours);
  }

  private Verdict checkOwnDirectory() {
    DataLossDetector.Loss loss = DataLossDetector.compare(ours, theirs);
    LocalDirectory own = ours.directory();
    if (loss == null && theirs.excluded()) {
      return new Rejected(peer + " is excluded from its group");
    }
    String objection = loss == null && own.isWaiting() ? historyObjection() : null;
    if (objection != null) {
      return new Waiting(stored, objection);
    }
    if (loss == null
        && own.isWaiting()
        && !stored.identity().isKnown()
        && !dialed
        && !theirs.leads()
        && !LegacyPeers.mayBeLeader(theirs)) {
      // This directory would adopt the history for good, and the caller may be left over from
      // another one.
      return new Rejected(self + " must first reach a configured member, or hear from the leader");
    }
    if (loss == null && catchingUp && knowsEarlierHolder()) {
      // The peer would count this replica's vote as that of the earlier holder, whose log it lacks.
      return new Rejected(self + " is still catching up, and " + peer + " has missed its addition");
    }
    if (loss == null && ours.hasDifferentInitialVoters(theirs)) {
      return new Rejected(
          ("%s has the initial voters %s, but %s has %s. If this persists, correct"
                  + " quorate.members on the new or recovering replica, move its data directory"
                  + " aside, and set it up again")
              .formatted(self, ours.initialVoters(), peer, theirs.initialVoters()));
    }
    if (loss == null && isFirstCallToReplacement()) {
      return new Rejected(self + " replaces a lost disk, and accepts the next call of " + peer);
    }
    if (loss == null && isFirstCallOfSecondReplacement()) {
      return new Rejected(peer + " replaces a lost disk, and " + self + " accepts its next call");
    }
    if (loss == null) {
      return new Accepted(updatedRecord());
    }
    String evidence =
        (theirs.receiver().equals(PeerRecord.NONE) ? "a peer" : peer)
            + " has recorded "
            + loss.description();
    // This replica dials that member too, and the reply is certainly about this replica.
    if (!dialed && latest.has(peer) && LegacyPeers.mayBeMisdirected(ours, theirs)) {
      return new Rejected(
          peer
              + " has recorded another data directory, or expected another replica than "
              + self
              + " at this address");
    }
    if (loss.certain()) {
      return new Excluded(stored.with(Exclusion.dataLost(evidence)));
    }
    // A caller may belong to another group, whose slots mean nothing in this one.
    return new Waiting(
        dialed && own.isWaiting() && theirs.receiver().directory().isKnown()
            ? stored.with(
                own.nameHeldAt(DataLossDetector.knownAt(ours, theirs), theirs.history().id()))
            : stored,
        waitingMessage(evidence));
  }

  /** Returns this replica's record with what the accepted peer has reported. */
  private MembershipRecord updatedRecord() {
    MembershipRecord changed = isRejectingReply() ? stored : afterAdmission();
    if (theirs.admitsAt() >= 0
        && !stored.identity().isKnown()
        && (!theirs.history().ancestors().isEmpty() || stored.memberState().isJoinSlotUnknown())) {
      // The log may start with an ancestor's id, and another history may call before it arrives.
      changed = changed.with(theirs.history());
    }
    changed =
        changed.with(
            stored
                .withRetiredAddressesOf(theirs)
                .addresses()
                .reinstate(List.of(LegacyPeers.addressOf(peer, theirs, latest))));
    return theirs.greeting().starts().isEmpty() ? changed : changed.with(peer, updatedPeer());
  }

  /**
   * Returns true if the peer has replied to this waiting directory without recording it. The reply
   * then lists the name as a member, but means another holder.
   */
  private boolean isRejectingReply() {
    return dialed
        && stored.directory().isWaiting()
        && LegacyPeers.confirmsAdmission(theirs)
        && !theirs.hasMet(ours);
  }

  private MembershipRecord afterAdmission() {
    MembershipRecord changed =
        stored.with(stored.memberState().afterAdmission(theirs.greeting().admission()));
    return stored.directory().isWaiting() && theirs.admitsAt() >= 0
        ? changed.with(ours.directory().as(LocalDirectory.Status.ADMITTED, theirs.admitsAt()))
        : changed;
  }

  private PeerRecord updatedPeer() {
    PeerRecord known = ours.receiver();
    Met met = known.met();
    MemberDirectory announced = theirs.asMember();
    long since = theirs.directory().isWaiting() ? ours.admitsAt() : announced.slot();
    var directory =
        new MemberDirectory(announced.id(), announced.creationStamp(), since)
            .heldAt(known.directory().slot());
    long acknowledged = met != null && ours.hasMet(theirs) ? met.acknowledgedSlot() : 0;
    return new PeerRecord(
        directory, new Met(theirs.greeting().starts().last(), acknowledged), theirs.address());
  }

  private static String newStampMessage(NodeId node) {
    return "the new data directory of "
        + node
        + " appears older than the one that it replaces, and must connect again. If this persists,"
        + " correct its clock and recover it again";
  }

  private static String waitingMessage(String evidence) {
    return "the name is in use, or the data directory is empty or outdated: "
        + evidence
        + ". If this persists, remove the member with 'quorate admin remove' and add it again, or"
        + " treat its disk as lost. If a new replica has contacted another group, empty its"
        + " directory first. If this machine was replaced, only shut it down"
        + Membership.SEE_DOCS;
  }

  private String unverifiedClaimMessage() {
    return peer
        + " reports that "
        + self
        + " was removed or has lost its data. However, the peer did not send a group id,"
        + " so it may belong to a different group with the same name. Correct the"
        + " addresses in quorate.members, or upgrade "
        + peer;
  }
}
