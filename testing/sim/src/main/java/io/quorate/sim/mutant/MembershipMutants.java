// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

/** Mutants that each break one membership rule shared by the disk-based protocols. */
public final class MembershipMutants {
  /**
   * The class that detects removed replicas during the handshake. Mutants disable this check to
   * test the other safeguards against removed replicas.
   */
  public static final String PEER_CHECK = "io.quorate.core.identity.AdmissionPolicy";

  /** The source text of the membership check in the handshake. */
  public static final String ADMIT = "!ours.hasDirectory() || !theirs.hasDirectory()";

  /** A replacement for {@link #ADMIT} that accepts any replica of the same group. */
  public static final String ADMIT_ALL = "true";

  private MembershipMutants() {}

  /** Returns a mutant in which learners count toward the quorum. */
  public static SourceMutant learnersVote() {
    return SourceMutant.named("count a learner's vote")
        .replace("Part", "LEARNER(false, false, \"learner\")", "LEARNER(true, true, \"learner\")")
        // The leader would otherwise never record the directory of that learner.
        .replace("Roster", "&& !isUnrecordedVoter(name)", "");
  }

  /** Returns a mutant in which a removed replica is not notified of its removal. */
  public static SourceMutant removedReplicaKeepsRunning() {
    return SourceMutant.named("keep a removed replica running")
        .replace("Claim", "|| !witnessIsLater", "|| true");
  }

  /**
   * Returns a mutant in which a replica accepts a peer with matching names but a different group
   * id.
   */
  public static SourceMutant groupIdIgnored() {
    return SourceMutant.named("ignore the group id of a peer")
        .replace(
            "AdmissionPolicy",
            "ours.history().relationTo(theirs.history())",
            "ours.history().relationTo(ours.history())")
        .replace("AdmissionPolicy", ADMIT, ADMIT_ALL);
  }

  /**
   * Returns a mutant in which a leader starts a membership change before the previous one is
   * committed.
   */
  public static SourceMutant twoChangesAtOnce() {
    return SourceMutant.named(
            "start a change before the last one commits (rule: Allow only one membership change at"
                + " a time)")
        .replace(
            "MembershipChangeDriver",
            "return leader.configurations().slot() <= leader.commit();",
            "return true;");
  }

  /**
   * Returns a mutant in which a replica keeps its old configuration when a snapshot replaces a
   * damaged configuration entry.
   */
  public static SourceMutant snapshotMembersIgnored() {
    return SourceMutant.named(
            "keep the old members (rule: Reload the membership when its entry is replaced)")
        .replace("EntryLog", "membersUnreadThrough(snapshot.slot())", "false")
        .replace("EntryLog", "!membersUnreadThrough(cut.slot())", "true");
  }

  /**
   * Returns a mutant that removes all voters in a single step, which leaves no leader to complete
   * the membership change.
   */
  public static SourceMutant allVotersRemovedAtOnce() {
    return SourceMutant.named("remove all voters in one step")
        .replace(
            "MembershipChangeRules",
            "allVotersLeaving ? Part.LEAVING : Part.OUTGOING",
            "Part.OUTGOING");
  }

  /**
   * Returns a mutant in which the leader compacts entries that a new member needs, so the new
   * member keeps receiving snapshots and is never promoted.
   */
  public static SourceMutant compactPastSentSnapshot() {
    return SourceMutant.named(
            "compact entries that a new member needs (rule: Retain log entries until a snapshot"
                + " recipient catches up)")
        .replace("CatchUpRetentionPolicy", "snapshotSlot = slot;", "snapshotSlot = NONE;");
  }

  /**
   * Returns a mutant in which the leader does not slow down for lagging voters, so they can fall
   * arbitrarily far behind.
   */
  public static SourceMutant laggingVoterIgnored() {
    return SourceMutant.named("ignore a voter's lag (rule: Throttle writes when a voter lags)")
        .replace("ProposalThrottler", "return waiting;", "return false;");
  }
}
