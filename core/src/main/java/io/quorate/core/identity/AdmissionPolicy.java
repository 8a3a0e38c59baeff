// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.StopReason;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides one handshake without side effects. It compares the addressee, the histories, and then
 * each side's {@link Claim}. See {@code docs/protocol/lifecycle.md}.
 *
 * @param dialed whether this replica reached the peer at the address of a member. Otherwise the
 *     peer may be any machine that has this replica's address
 */
record AdmissionPolicy(MembershipRecord stored, PeerState ours, PeerState theirs, boolean dialed) {

  /**
   * The decision.
   *
   * @param record what this replica must persist before it acts on the decision
   * @param rejection null if this policy has no objection to the connection
   * @param trusted whether the peer is known to belong to this history
   */
  record Verdict(
      MembershipRecord record, Transport.@Nullable Rejection rejection, boolean trusted) {}

  /**
   * Returns the decision.
   *
   * @param compatible false if the transport rejects the peer in any case
   */
  Verdict decide(boolean compatible) {
    if (!theirs.addressee().equals(self())) {
      return rejected(
          ("%s expected %s at the address of %s. If this persists, correct the DNS records or"
                  + " quorate.members")
              .formatted(peer(), theirs.addressee(), self()));
    }
    Verdict otherHistory = compareHistories();
    if (otherHistory != null) {
      return otherHistory;
    }
    if (!ours.hasDirectory() || !theirs.hasDirectory()) {
      return new Verdict(stored, null, !theirs.excluded());
    }
    if (IdentityReport.differ(ours.creation(), theirs.creation())) {
      return rejected(
          ("%s and %s have the same group id, but were created separately or with different"
                  + " members. Correct quorate.members on the wrong one, move its data directory"
                  + " aside, and set it up again")
              .formatted(self(), peer()));
    }
    if (theirs.excluded()) {
      return rejected(peer() + " is excluded from its group");
    }
    Claim.Objection toPeer = Claim.check(theirs, ours);
    if (toPeer instanceof Claim.Outdated) {
      // The log of another backend generation may rightly end before an acknowledged slot.
      return compatible ? rejected(toPeer.message()) : new Verdict(stored, null, false);
    }
    // The caller's record may displace the machine that is connected under its name.
    MembershipRecord merged = stored.with(self(), stored.roster().merge(theirs.roster()));
    if (compatible) {
      return compareClaims(merged, toPeer);
    }
    return toPeer == null ? new Verdict(merged, null, true) : objected(merged, toPeer);
  }

  private Verdict compareClaims(MembershipRecord merged, Claim.@Nullable Objection toPeer) {
    Claim.Objection toSelf = Claim.check(ours, theirs);
    return switch (toSelf) {
      case Claim.Outdated outdated -> excluded(outdated.exclusion());
      case Claim.Displaced displaced -> excluded(displaced.exclusion());
      case Claim.Unproven unproven -> objected(merged, unproven);
      case null -> toPeer == null ? accepted(merged) : objected(merged, toPeer);
    };
  }

  private Verdict accepted(MembershipRecord merged) {
    PeerRecord met = ours.receiver();
    long acknowledged =
        met != null
                && theirs.starts().includes(met.last())
                && met.directory() == theirs.directory().id()
            ? met.acknowledgedSlot()
            : 0;
    var peer =
        new PeerRecord(
            theirs.directory().id(), theirs.starts().last(), acknowledged, theirs.address());
    MembershipRecord changed =
        merged.edit(next -> {
          next.peers.put(peer(), peer);
          next.creation = next.creation == 0 ? theirs.creation() : next.creation;
          next.addresses =
              next.addresses.reinstate(List.of(new AddressBook.Address(peer(), theirs.address())));
        });
    return new Verdict(changed, null, true);
  }

  /** Returns null unless the peer belongs to another history. */
  private @Nullable Verdict compareHistories() {
    if (ours.destroyed().contains(theirs.history().id())) {
      return rejected(peer() + " belongs to an earlier group of this name, which was destroyed");
    }
    long ownId = ours.history().id().value();
    if (theirs.destroyed().contains(ours.history().id())) {
      String message = "the group was destroyed, according to " + peer() + ". " + Tombstone.ADVICE;
      // A replica on an object store learns of it from the bucket.
      return ours.hasDirectory() && mayExclude(ownId)
          ? excluded(new Exclusion(StopReason.DESTROYED, message, ownId))
          : rejected(message);
    }
    long otherId = theirs.history().id().value();
    return switch (ours.history().relationTo(theirs.history())) {
      // Only a replica that stores nothing can lack its id. Its bucket decides where it belongs.
      case SAME, UNKNOWN -> null;
      case ANCESTOR -> mayExclude(otherId) ? superseded() : rejectedAsOutdated(self());
      case DESCENDANT -> rejectedAsOutdated(peer());
      case UNRELATED -> rejected(otherGroupMessage());
    };
  }

  /** A caller stops nothing, because it may be a test system that was restored from a backup. */
  private boolean mayExclude(long history) {
    return dialed && !stored.ignored().contains(history);
  }

  private Verdict superseded() {
    if (!ours.hasDirectory()
        || ours.directory().hasHeldName()
        || !ours.roster().members().members().isEmpty()) {
      return excluded(
          new Exclusion(StopReason.SUPERSEDED, supersededMessage(), theirs.history().id().value()));
    }
    // A new member has nothing to lose. Its group-id may name the group from before a recovery.
    MembershipRecord following =
        stored.edit(next -> {
          next.history = theirs.history();
          next.creation = theirs.creation();
          next.roster = Roster.of(0, Configuration.UNKNOWN);
        });
    return new Verdict(
        following,
        new Transport.Rejection(self() + " follows a recovery of its group", true),
        false);
  }

  private String supersededMessage() {
    return "a forced recovery or a restore has replaced this replica's history, according to "
        + peer()
        + ". This replica may have writes that the new history lacks, so keep its data. "
        + (ours.hasDirectory()
            ? "Start a replica with an empty data directory and --join. To continue the old history"
                + " instead, stop this replica and run 'quorate recover --readmit'"
            : "Restart it with the bucket and prefix of that peer, or stop that peer and restart")
        + "; see 'Old replicas after a recovery' in docs/operating/recovery.md";
  }

  private Verdict rejectedAsOutdated(NodeId outdated) {
    return rejected(
        ("%s has outdated data that predates a forced recovery ('quorate recover --force-members')"
             + " or a restore; see 'Old replicas after a recovery' in docs/operating/recovery.md")
            .formatted(outdated));
  }

  private String otherGroupMessage() {
    if (!Collections.disjoint(ours.history().ancestors(), theirs.history().ancestors())) {
      return ("%s and %s were recovered by different runs of 'quorate recover --force-members' or"
              + " 'quorate admin restore'. Decide which to keep, and stop the other")
          .formatted(self(), peer());
    }
    return ("%s belongs to another group with the same name (group id %s; %s has %s). Correct the"
            + " addresses in quorate.members or the data directory; see 'Group id' in"
            + " docs/operating/recovery.md")
        .formatted(peer(), theirs.history().id(), self(), ours.history().id());
  }

  private Verdict excluded(Exclusion exclusion) {
    return new Verdict(stored.with(exclusion), exclusion.asRejection(self()), false);
  }

  private static Verdict objected(MembershipRecord record, Claim.Objection objection) {
    boolean temporary = objection instanceof Claim.Unproven unproven && unproven.temporary();
    return new Verdict(record, new Transport.Rejection(objection.message(), temporary), true);
  }

  private Verdict rejected(String reason) {
    return new Verdict(stored, new Transport.Rejection(reason, false), false);
  }

  private NodeId self() {
    return ours.sender();
  }

  private NodeId peer() {
    return theirs.sender();
  }
}
