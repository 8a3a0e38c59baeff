// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

/** Rules of member changes that all protocols with disks share; each is broken by itself. */
public final class MemberMutants {
  /**
   * Where removed replicas are found out as they greet others; what comes after that is tried
   * without it.
   */
  public static final String GREETING = "io.quorate.core.group.peers.PeerCheck";

  /** How. */
  public static final String ADMIT = "Verdict verdict = checkMembers();";

  /** Not at all. */
  public static final String ADMIT_ALL = "Verdict verdict = null;";

  private MemberMutants() {}

  /** Whoever has a copy of the log counts. */
  public static SourceMutant learnersVote() {
    return SourceMutant.named("count a learner's vote")
        .replace(
            "io.quorate.core.group.Part",
            "LEARNER(false, false, \"learner\")",
            "LEARNER(true, true, \"learner\")");
  }

  /** A replica that the group goes on without is not told so. */
  public static SourceMutant removedGoesOn() {
    return SourceMutant.named("let a removed replica go on")
        .replace(
            "io.quorate.core.group.peers.Place",
            "return word.slot() > since ? Fate.REMOVED : Fate.AHEAD;",
            "return Fate.AHEAD;");
  }

  /** A replica believes any peer that has the right names. */
  public static SourceMutant groupIdIgnored() {
    return SourceMutant.named("ignore the group id of a peer")
        .replace(
            "io.quorate.core.group.peers.PeerCheck",
            "ours.identity().conflictsWith(theirs.identity()) &&",
            "false &&");
  }

  /** The next leader may have begun to undo what this one builds on. */
  public static SourceMutant twoChangesAtOnce() {
    return SourceMutant.named(
            "change the members while the last change may be undone (rule: Finish one change before"
                + " the next)")
        .replace(
            "io.quorate.core.quorum.MembershipChange",
            "return leader.configurations().slot() <= leader.commit();",
            "return true;");
  }

  /** A damaged configuration goes unread when a snapshot takes its place. */
  public static SourceMutant snapshotNamesNobody() {
    String log = "io.quorate.core.entries.EntryLog";
    return SourceMutant.named(
            "keep the old members (rule: Take the members from what replaces their entry)")
        .replace(log, "membersUnreadThrough(snapshot.slot())", "false")
        .replace(log, "!membersUnreadThrough(cut.slot())", "true");
  }

  /** All voters are to go in one step, which none of them can lead. */
  public static SourceMutant allVotersGoAtOnce() {
    return SourceMutant.named("let all voters go at once")
        .replace(
            "io.quorate.core.group.ChangeRules",
            "allGo ? Part.LEAVING : Part.OUTGOING",
            "Part.OUTGOING");
  }

  /** A newcomer gets one snapshot after the other, and never its vote. */
  public static SourceMutant cutBehindSentSnapshot() {
    return SourceMutant.named(
            "cut what a newcomer needs next (rule: Keep the log behind a snapshot that was sent)")
        .replace("io.quorate.core.quorum.CatchUp", "sent = slot;", "sent = NONE;");
  }
}
