// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Admission;
import io.quorate.core.greeting.Greeting;
import io.quorate.core.greeting.Met;
import io.quorate.core.greeting.Start;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Validates one handshake without side effects. A peer may claim that this replica was removed or
 * has lost data. Such a claim is trusted only after the peer itself has passed validation.
 *
 * @param stored this replica's persisted membership record
 * @param latestConfiguration the latest configuration in the log, committed or not
 * @param ours the handshake that this replica sends to the peer
 * @param dialed whether this replica reached the peer at the address that it has for that member
 */
record HandshakeValidator(
    NodeId self,
    MembershipRecord stored,
    @Nullable Configuration latestConfiguration,
    Greeting ours,
    NodeId peer,
    Greeting theirs,
    boolean dialed) {

  /** The result of validating a handshake. */
  sealed interface Verdict {}

  /** The peer's connection is rejected, and this replica's membership record is left unchanged. */
  record Rejected(String reason) implements Verdict {}

  /**
   * The handshake shows that this replica was removed or has lost data, so it must stop
   * participating in quorums. The caller must persist the updated record, which contains the
   * reason.
   */
  record Excluded(MembershipRecord record) implements Verdict {}

  /** The peer is accepted. The caller must first persist the updated membership record. */
  record Accepted(MembershipRecord record) implements Verdict {}

  Verdict validate() {
    String localDataLoss = DataLossDetector.detectLoss(ours, theirs.receiver());
    if (stored.memberState().isOtherLineage(theirs.admission())) {
      // If this replica restarted with an empty data directory, it has also forgotten any forced
      // recovery. In that case, exclude this replica instead of only rejecting the peer.
      return localDataLoss != null
              && stored.memberState().lineage() == 0
              && mayHaveBootstrappedAgain()
          ? excludeForDataLoss(localDataLoss)
          : new Rejected(otherLineageMessage());
    }
    if (isFromDifferentGroup()) {
      return localDataLoss != null && mayHaveBootstrappedAgain()
          ? excludeForDataLoss(localDataLoss)
          : new Rejected(otherGroupMessage(self, ours.identity(), peer, theirs));
    }
    String peerDataLoss = DataLossDetector.detectLoss(theirs, ours.receiver());
    if (peerDataLoss != null) {
      return new Rejected(
          peer
              + " has an empty or outdated data directory: "
              + self
              + " has recorded "
              + peerDataLoss
              + ". Restore its latest files, or run 'quorate recover --lost-disk'"
              + Membership.SEE_DOCS);
    }
    Verdict verdict = checkMembers();
    if (verdict == null) {
      verdict =
          localDataLoss == null ? new Accepted(updatedRecord()) : excludeForDataLoss(localDataLoss);
    }
    if (verdict instanceof Excluded && mayBeFromDifferentGroup()) {
      return localDataLoss != null && mayHaveBootstrappedAgain()
          ? excludeForDataLoss(localDataLoss)
          : new Rejected(unverifiedClaimMessage());
    }
    return verdict;
  }

  /**
   * Returns true if the peer belongs to another group. If this replica has seen the peer's data
   * directory before, the peer belongs to this group even if its group id differs. Such a
   * difference means that a data directory was restored from an old copy, which the data loss check
   * reports later.
   */
  private boolean isFromDifferentGroup() {
    return ours.identity().conflictsWith(theirs.identity()) && !knowsPeerDirectory();
  }

  /**
   * Returns true if the peer may belong to another group: this replica has a group id, but the peer
   * reports none and has never been seen before. Such a peer runs an earlier release or has just
   * joined. It may connect, but its claim that this replica was removed or has lost data is not
   * trusted.
   */
  private boolean mayBeFromDifferentGroup() {
    return ours.identity().isKnown() && !theirs.identity().isKnown() && !knowsPeerDirectory();
  }

  private boolean knowsPeerDirectory() {
    Met known = ours.receiver();
    return known != null && theirs.starts().contain(known.last());
  }

  /**
   * Returns the error message for a peer whose history has diverged from this replica's because of
   * a forced recovery. The message suggests moving a data directory away only if it is certain
   * which replica is outdated.
   */
  private String otherLineageMessage() {
    if (isFromDifferentGroup()) {
      return otherGroupMessage(self, ours.identity(), peer, theirs);
    }
    long lineage = stored.memberState().lineage();
    if (lineage != 0 && theirs.admission().line() != 0) {
      return self
          + " and "
          + peer
          + " were recovered by different runs of 'quorate recover --force-members'. Stop"
          + " the replica that was recovered first, and add it back to the group with an"
          + " empty data directory";
    }
    return (lineage == 0 ? self : peer)
        + " has outdated data that predates a forced recovery ('quorate recover"
        + " --force-members'). Move its data directory aside, then rejoin the group with"
        + " 'quorate serve --join'";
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

  /**
   * Returns true if this replica may have accidentally bootstrapped a new group after a majority of
   * the original group lost their disks. This is suspected if the peer is an initial member and
   * responds at its configured address, but this replica has no record of it. Such a peer may hold
   * the original data, so it is allowed to exclude this replica.
   */
  private boolean mayHaveBootstrappedAgain() {
    return dialed
        && ours.receiver() == null
        && stored.starts().generation() == 0
        && stored.memberState().joinSlot() == 0
        && stored.memberState().committed().has(peer);
  }

  static String otherGroupMessage(NodeId self, GroupIdentity ours, NodeId peer, Greeting theirs) {
    return peer
        + " belongs to another group with the same name (group id "
        + theirs.identity()
        + "; "
        + self
        + " has "
        + ours
        + "). Correct the addresses in quorate.members or the data directory; see 'Group"
        + " id' in docs/operating/recovery.md";
  }

  /**
   * Checks that both replicas are members of the group. If they disagree, the more recent
   * configuration takes precedence.
   */
  private @Nullable Verdict checkMembers() {
    MembershipState memberState = stored.memberState();
    Admission claim = theirs.admission();
    if (claim.word() == Admission.Word.UNTOLD) {
      return null;
    }
    if (claim.admits()) {
      Admission own = memberState.admissionFor(peer, latestConfiguration);
      return own.admits() || claim.slot() > own.slot()
          ? null
          : new Rejected(
              peer + " is not a member of the group (members: " + memberState.committed() + ")");
    }
    return switch (memberState.resolveNonMemberClaim(claim)) {
      case AHEAD -> null;
      case WAITS ->
          new Rejected(
              self
                  + " is not a member yet. Add it with 'quorate admin add' or"
                  + " 'quorate admin replace', specifying this replica's address");
      case REMOVED ->
          new Excluded(
              stored
                  .with(memberState.afterRemoval())
                  .exclusionReason(
                      "this replica was removed from the group at slot "
                          + claim.slot()
                          + ", according to "
                          + peer
                          + ". Its data directory is no longer needed"));
    };
  }

  private Excluded excludeForDataLoss(String description) {
    return new Excluded(
        stored.exclusionReason(
            "the data directory is empty or outdated: "
                + peer
                + " has recorded "
                + description
                + ". Mount the right disk or restore the latest files, then restart. If they "
                + "are lost, move the directory away and run quorate recover --lost-disk"
                + Membership.SEE_DOCS));
  }

  /**
   * Returns this replica's membership record, updated with the information in the accepted peer's
   * handshake.
   */
  private MembershipRecord updatedRecord() {
    MembershipRecord changed = stored.with(stored.memberState().afterAdmission(theirs.admission()));
    Met peerRecordOfSelf = theirs.receiver();
    if (peerRecordOfSelf != null
        && DataLossDetector.needsNewGeneration(ours, peerRecordOfSelf.last())) {
      changed =
          changed.with(stored.starts().inGeneration(peerRecordOfSelf.last().generation() + 1));
    }
    if (theirs.starts().isEmpty()) {
      return changed;
    }
    Start last = theirs.starts().last();
    Met known = ours.receiver();
    if (known == null) {
      return changed.with(peer, new Met(last, 0));
    }
    if (DataLossDetector.needsNewGeneration(theirs, known.last()) || last.equals(known.last())) {
      return changed;
    }
    boolean sameDirectory = last.generation() == known.last().generation();
    return changed.with(peer, new Met(last, sameDirectory ? known.acknowledgedSlot() : 0));
  }
}
