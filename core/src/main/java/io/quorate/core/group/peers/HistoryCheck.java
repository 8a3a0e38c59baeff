// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Admission;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupHistory.Relation;
import io.quorate.core.group.peers.AdmissionPolicy.Excluded;
import io.quorate.core.group.peers.AdmissionPolicy.Rejected;
import io.quorate.core.group.peers.AdmissionPolicy.Verdict;
import org.jspecify.annotations.Nullable;

/** The first step of the {@link AdmissionPolicy}, which compares the histories of two replicas. */
record HistoryCheck(
    NodeId self,
    MembershipRecord stored,
    PeerState ours,
    NodeId peer,
    PeerState theirs,
    boolean dialed) {

  /** Returns null unless the peer belongs to another history. */
  @Nullable Verdict decide() {
    if (involvesDestroyedGroup()) {
      return decideDestroyed();
    }
    Relation relation = relation();
    if (!relation.differs()) {
      return null;
    }
    if (!stored.ignored().contains(otherHistory())) {
      // Only a member's address counts, because a test system may descend from this group too.
      if (relation == Relation.ANCESTOR && dialed) {
        return exclude(Exclusion.Kind.SUPERSEDED, supersededMessage(), otherHistory());
      }
      if (isDuplicateGroup()) {
        return excludeAsDuplicate();
      }
    }
    return new Rejected(
        switch (relation) {
          case ANCESTOR -> outdatedMessage(self);
          case DESCENDANT -> outdatedMessage(peer);
          default -> otherGroupMessage();
        });
  }

  boolean involvesDestroyedGroup() {
    return ours.tombstone().contains(theirs) || theirs.tombstone().contains(ours);
  }

  private Verdict decideDestroyed() {
    if (!theirs.tombstone().contains(ours)) {
      return new Rejected(peer + " belongs to an earlier group of this name, which was destroyed");
    }
    String message = "the group was destroyed, according to " + peer + ". " + Tombstone.ADVICE;
    // Only a member's address counts, because a destroyed copy of the group has the same id.
    // A replica on an object store learns of it from the bucket.
    long id = ours.history().id().value();
    return dialed && !ours.usesObjectStore() && !stored.ignored().contains(id)
        ? exclude(Exclusion.Kind.DESTROYED, message, id)
        : new Rejected(message);
  }

  Relation relation() {
    Relation byId = ours.history().relationTo(theirs.history());
    long lineage = stored.memberState().lineage();
    Admission claim = theirs.greeting().admission();
    if (lineage == claim.line() && (lineage != 0 || ours.hasMet(theirs))) {
      // If the ids differ, a replica is replaying an old id or is an old copy, which is checked
      // later.
      return Relation.SAME;
    }
    if (byId.differs() || !stored.memberState().isOtherLineage(claim)) {
      return byId;
    }
    return LegacyPeers.relationByLineage(lineage, ours, theirs);
  }

  /** Returns the number by which an operator's decision refers to the peer's history. */
  private long otherHistory() {
    long lineage = theirs.greeting().admission().line();
    return lineage != 0 ? lineage : theirs.history().id().value();
  }

  /**
   * Returns true if this replica created its group on an empty directory, in the place of a member
   * of the peer's group.
   */
  boolean isDuplicateGroup() {
    MembershipState state = stored.memberState();
    boolean created =
        state.isConfirmed()
            && state.joinSlot() == 0
            && state.lineage() == 0
            && stored.starts().generation() == 0;
    if (!created || !ours.receiver().equals(PeerRecord.NONE) || theirs.excluded()) {
      return false;
    }
    boolean atMemberAddress = dialed && state.committed().has(peer);

    // One old machine of a deleted group must not stop the group that now has its addresses.
    // A replica that is alone after a removal lacks the record only because of that removal.
    boolean knewThisAddress =
        !ours.address().isEmpty()
            && ours.address().equals(theirs.receiver().address())
            && (theirs.leads() || (state.slot() == 0 && state.committed().members().size() == 1));
    if (theirs.usesObjectStore()) {
      // It keeps no records of directories, and can lead without any other replica.
      return atMemberAddress || (knewThisAddress && state.committed().members().size() == 1);
    }
    // A peer drops its records in a removal, a forced recovery and a switch from an object store.
    if (theirs.leads()
        && !ours.address().isEmpty()
        && ours.address().equals(theirs.skippedAddress())) {
      return true;
    }
    Admission claim = theirs.greeting().admission();
    if (atMemberAddress
        && stored.identity().isKnown()
        && !(claim.admits() && theirs.hasMet(ours))
        && (claim.slot() > 0 || !theirs.history().ancestors().isEmpty())) {
      return true;
    }
    return (atMemberAddress || knewThisAddress)
        && !theirs.receiver().equals(PeerRecord.NONE)
        && !theirs.hasMet(ours);
  }

  Excluded excludeAsDuplicate() {
    DataLossDetector.Loss loss = DataLossDetector.compare(ours, theirs);
    String evidence =
        peer
            + (loss == null
                ? " belongs to an existing group"
                : " has recorded " + loss.description());
    if (!stored.identity().isKnown()) {
      return new Excluded(stored.with(Exclusion.dataLost(evidence)));
    }
    return exclude(
        Exclusion.Kind.DUPLICATE_GROUP,
        "this replica has created a second group on an empty or outdated data directory: "
            + evidence
            + ". Mount the original disk and restart. If the new group is the one to keep, stop"
            + " this replica and run 'quorate recover --readmit'. For a lost disk, see 'Second"
            + " group created by mistake' in docs/operating/recovery.md",
        otherHistory());
  }

  private Excluded exclude(Exclusion.Kind kind, String message, long history) {
    return new Excluded(stored.with(new Exclusion(kind, message, history)));
  }

  private String supersededMessage() {
    return "a forced recovery or a restore has replaced this replica's history, according to "
        + peer
        + ". This replica may have writes that the new history lacks, so keep its data. "
        + (ours.usesObjectStore()
            ? "Restart it with the bucket and prefix of that peer, or stop that peer and restart"
            : "Start a replica with an empty data directory and --join. To continue the old history"
                + " instead, stop this replica and run 'quorate recover --readmit'")
        + "; see 'Old replicas after a recovery' in docs/operating/recovery.md";
  }

  private static String outdatedMessage(NodeId outdated) {
    return outdated
        + " has outdated data that predates a forced recovery ('quorate recover"
        + " --force-members') or a restore; see 'Old replicas after a recovery' in"
        + " docs/operating/recovery.md";
  }

  private String otherGroupMessage() {
    GroupHistory own = ours.history();
    boolean related =
        own.id().equals(theirs.history().id())
            || own.ancestors().stream().anyMatch(theirs.history().ancestors()::contains);
    if (related) {
      return self
          + " and "
          + peer
          + " were recovered by different runs of 'quorate recover --force-members' or"
          + " 'quorate admin restore'. Decide which to keep, and stop the other";
    }
    return peer
        + " belongs to another group with the same name (group id "
        + theirs.history().id()
        + "; "
        + self
        + " has "
        + own.id()
        + "). Correct the addresses in quorate.members or the data directory; see 'Group"
        + " id' in docs/operating/recovery.md";
  }
}
