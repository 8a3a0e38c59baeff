// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.StopReason;
import org.jspecify.annotations.Nullable;

/**
 * A replica's claim to its name, compared with what a witness knows. Both sides of a handshake
 * evaluate both claims, and get the same results.
 *
 * @param known the witness's roster, with the later records of the claimant
 */
record Claim(PeerState claimant, PeerState witness, Roster known) {

  /** Why a claim fails. */
  sealed interface Objection {
    /** Returns the problem and its fix, for the log of either side. */
    String message();
  }

  /** The claim may hold later. If it is temporary, that needs no operator. */
  record Unproven(String message, boolean temporary) implements Objection {}

  /** The claimant has lost its name. */
  record Displaced(String message, Exclusion exclusion) implements Objection {}

  /** The claimant is an old copy of the right directory, so its own claims count for nothing. */
  record Outdated(String message, Exclusion exclusion) implements Objection {}

  /** Returns null if the witness may count the claimant's votes and acknowledgements. */
  static @Nullable Objection check(PeerState claimant, PeerState witness) {
    var claim = new Claim(claimant, witness, witness.roster().merge(claimant.roster()));
    Objection objection = claim.checkCopy();
    if (objection == null) {
      objection = claim.checkName();
    }
    return objection == null ? claim.checkLog() : objection;
  }

  private NodeId name() {
    return claimant.sender();
  }

  /** Returns the claimant's directory, which may learn of its record only in this handshake. */
  private LocalDirectory directory() {
    MemberDirectory holder = known.holders().get(name());
    LocalDirectory claimed = claimant.directory();
    return holder != null && holder.id() == claimed.id()
        ? claimed.recordedAt(holder.slot())
        : claimed;
  }

  /** An old copy could vote twice, or report acknowledged entries as missing. */
  private @Nullable Objection checkCopy() {
    PeerRecord met = witness.receiver();
    String missing = met == null || met.directory() != directory().id() ? null : findMissing(met);
    if (missing == null) {
      return null;
    }
    String evidence = witness.sender() + " has recorded " + missing;
    return new Outdated(lostDiskMessage(evidence), Exclusion.dataLost(evidence));
  }

  private @Nullable String findMissing(PeerRecord met) {
    if (!claimant.starts().includes(met.last())) {
      return "start "
          + met.last().number()
          + " of the replica, which is missing from the directory";
    }
    PeerState.Progress log = claimant.progress();
    boolean restarted = !met.last().equals(claimant.starts().last());
    return restarted && !log.recovering() && met.acknowledgedSlot() > log.startSlot()
        ? "an acknowledgement of slot %s, but the log ends at slot %s"
            .formatted(met.acknowledgedSlot(), log.startSlot())
        : null;
  }

  private @Nullable Objection checkName() {
    MemberDirectory holder = known.holders().get(name());
    if (known.holderOf(name()) == directory().id()) {
      return null;
    }
    if (holder != null && directory().isDisplacedBy(holder)) {
      return new Displaced(
          lostDiskMessage("the group has recorded another one"), Exclusion.displacedBy(holder));
    }
    if (holder == null && !known.members().has(name())) {
      return checkRemoval();
    }
    if (known.isUnrecordedVoter(name()) && directory().hasHeldName()) {
      PeerRecord met = witness.receiver();
      return met == null || findMissing(met) == null
          ? null
          : new Unproven(lostDiskMessage(witness.sender() + " has met another one"), false);
    }
    if (mayBeRecorded(claimant, known)) {
      return new Unproven(
          "the leader has not recorded the data directory of " + name() + " yet", true);
    }
    return new Unproven(
        "the name is in use: the group knows another data directory of "
            + name()
            + ". If this persists, remove the member with 'quorate admin remove' and add it again,"
            + " or move its directory aside and run 'quorate recover --lost-disk'. If this machine"
            + " was replaced, only shut it down"
            + Membership.SEE_DOCS,
        false);
  }

  /**
   * Returns true if an operator has asked for a new directory to get its name. A replacement may
   * count itself as recorded, because a leader that was then deposed has admitted it early.
   */
  static boolean mayBeRecorded(PeerState candidate, Roster known) {
    return replacesHolder(candidate, known)
        || (!candidate.directory().recorded() && known.isVacant(candidate.sender()));
  }

  /** Returns true if a directory was prepared to replace the one that still has its name. */
  static boolean replacesHolder(PeerState candidate, Roster known) {
    NodeId name = candidate.sender();
    return candidate.directory().origin() == LocalDirectory.Origin.REPLACEMENT
        && known.members().has(name)
        && !known.isVacant(name)
        && known.holderOf(name) == candidate.directory().replaces();
  }

  /** Decides whether a witness that lacks the name has missed its addition. */
  private Objection checkRemoval() {
    long slot = known.view().slot();
    Roster own = claimant.roster();
    boolean witnessIsLater =
        directory().precedesChange(slot)
            && (slot >= own.view().slot() || !own.members().has(name()));
    if (!directory().hasHeldName() || !witnessIsLater) {
      return new Unproven(
          name()
              + " is not a member yet. Add it with 'quorate admin add' or 'quorate admin replace',"
              + " specifying its address",
          true);
    }
    String message =
        ("this replica was removed from the group at slot %s, according to %s. Its data directory"
                + " is no longer needed")
            .formatted(slot, witness.sender());
    return new Displaced(
        name() + " is not a member of the group (members: " + known.members() + ")",
        new Exclusion(StopReason.REMOVED, message, 0));
  }

  /** A lagging witness would count the vote of a new member as that of an earlier holder. */
  private @Nullable Objection checkLog() {
    boolean unsafe =
        directory().isCatchingUp(claimant.progress().lastSlot())
            && !claimant.progress().recovering()
            && witness.progress().commitSlot() < directory().since();
    return unsafe
        ? new Unproven(
            name() + " is still catching up, and " + witness.sender() + " has missed its addition",
            true)
        : null;
  }

  private String lostDiskMessage(String evidence) {
    return name()
        + " has an empty or outdated data directory: "
        + evidence
        + ". Restore its latest files, or run 'quorate recover --lost-disk'"
        + Membership.SEE_DOCS;
  }
}
