// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.mutant;

import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;

/**
 * Rules without which VSR, or what the runtime adds to it, is wrong; each is broken by itself.
 * Where a check of the shipped code would notice, it is taken out as well: the simulator must see
 * what the protocol does, not that it stumbles.
 */
final class VsrMutants {
  private static final String PROTOCOL = "io.quorate.vsr.protocol.";
  private static final String REPLICA = PROTOCOL + "VsrReplica";
  private static final String PRIMARY = PROTOCOL + "Primary";
  private static final String CHOICE = PROTOCOL + "viewchange.LogChoice";
  private static final String VIEW_CHANGE = PROTOCOL + "viewchange.ViewChange";
  private static final String GATHERING = PROTOCOL + "viewchange.LogGathering";
  private static final String INSTALLER = PROTOCOL + "viewchange.LogInstaller";
  private static final String LOG = PROTOCOL + "log.VsrLog";
  private static final String MESSAGE = "io.quorate.vsr.message.VsrMessage";
  private static final String ROUNDS = "io.quorate.core.quorum.ReadRounds";
  private static final String SESSIONS = "io.quorate.core.session.SessionTable";

  private VsrMutants() {}

  /** A primary whose disk is full leads on, though others have room. */
  static SourceMutant fullPrimaryStays() {
    return SourceMutant.named("lead on with a full disk")
        .replace(
            "io.quorate.core.quorum.FullDisks",
            "return enough && full.contains(self);",
            "return false;");
  }

  /** The clock is read first, and then taken for the time of whatever has arrived meanwhile. */
  static SourceMutant clockBeforeQueues() {
    return SourceMutant.named("read the clock before looking at the queues")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "public long turn(Now read) {",
            "public long turn(Now read) { gather();");
  }

  /** Consensus time goes wherever the clocks of a majority are set. */
  static SourceMutant wallClockBelieved() {
    return SourceMutant.named("believe wall clocks that jump")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "Now steady = time.at(read, ",
            "Now steady = new GroupTime(read).at(read, ")
        .replace(
            "io.quorate.vsr.protocol.clock.GroupClock",
            "begun.follow(shownNanos, now.monotonicNanos())",
            "shownNanos");
  }

  /** Whoever hears of a later view enters it, whatever it promised the primary of its own. */
  static SourceMutant promiseForgotten() {
    return SourceMutant.named(
            "enter a later view within a lease (rule: Outwait a lease before entering a later"
                + " view)")
        .replace(REPLICA, "if (viewChange.postpones(from, message, now)) {", "if (false) {");
  }

  /** VRR §4.1 step 5: the primary commits what only it has. */
  static SourceMutant commitBeforeQuorum() {
    return SourceMutant.named(
            "commit before a quorum (rule: Count acknowledgements in their own view)")
        .replace(
            PRIMARY,
            "long reached = group.replicated(peers::match);",
            "long reached = log.durable();");
  }

  /** What the new view lacks of the own log is cut off before the rest is there. */
  static SourceMutant truncateThenFetch() {
    return SourceMutant.named(
            "truncate, then fetch (rule: Keep the old log until the new one is installed)")
        .replace(
            INSTALLER,
            "    log.install(chosen, agreed, readBackAt(agreed));\n",
            """
                long kept = Math.min(agreed, Math.max(log.commit(), chosen.base()));
                log.install(chosen, kept, readBackAt(kept));
            """);
  }

  /** What a write holds back leaves before it. */
  static SourceMutant acknowledgeBeforeSync() {
    return SourceMutant.named("acknowledge before sync (rule: Promise only what is durable)")
        .replace(
            "io.quorate.core.entries.EntryLog",
            "out.persist(write, released);",
            "out.persist(write, List.of());\n    released.forEach(out::send);");
  }

  /** A command that is logged again is executed again. */
  static SourceMutant noDedupe() {
    return SourceMutant.named("drop dedupe at apply")
        .replace(SESSIONS, "if (kept != Kept.NOTHING) {", "if (false) {");
  }

  /** VRR §4.2 step 3: the longest log wins, whatever the view in which it was whole. */
  static SourceMutant longestLog() {
    return RuleMutants.without(Rule.LAST_NORMAL_VIEW);
  }

  /** A log whose owner knows of no commit is taken for none. */
  static SourceMutant noCommitNoLog() {
    return SourceMutant.named("take commit 0 for none (rule: Choose the log by view before length)")
        .replace(
            CHOICE,
            "LogShape log = longest(canon);",
            """
            if (canon.stream().anyMatch(each -> each.commit() > 0)) {
                  canon.removeIf(each -> each.commit() == 0);
                }
                LogShape log = longest(canon);\
            """);
  }

  /** VRR §4.1 step 5: an acknowledgement counts in any view. */
  static SourceMutant acknowledgedInAnyView() {
    return SourceMutant.named(
            "PrepareOk without view (rule: Count acknowledgements in their own view)")
        .replace(
            REPLICA,
            "if (message.view() < log.view()) {",
            "if (message.view() < log.view() && !(message instanceof PrepareOk)) {")
        .replace(
            PRIMARY,
            "Check.that(op <= log.last(), \"op %s acknowledged beyond the last, %s\", op,"
                + " log.last());",
            "")
        .replace(PRIMARY, "own == null || own.equals(hash),", "true,");
  }

  /** A log is offered to a view that its owner may forget. */
  static SourceMutant offerBeforePersist() {
    return SourceMutant.named("persist the view after sending (rule: Promise only what is durable)")
        .replace(
            VIEW_CHANGE,
            """
                if (!log.muted()) {
                  sendLog(now);
                }
              }
            """,
            """
                NodeId next = group.primaryOf(view);
                if (!log.muted() && !next.equals(group.self())) {
                  out.send(new Outgoing(next, gathering.ownLog()));
                }
              }
            """);
  }

  /** A view is entered, its messages leave, and it is not written. */
  static SourceMutant viewNotWritten() {
    return SourceMutant.named("forget a view (rule: Promise only what is durable)")
        .replace(LOG, "    view = later;\n    superblockChanged = true;", "    view = later;");
  }

  /** The log of a view is installed, and it is not written of which view it is. */
  static SourceMutant normalViewNotWritten() {
    return SourceMutant.named("forget whose log was installed (rule: Promise only what is durable)")
        .replace(
            LOG,
            "    lastNormalView = view;\n"
                + "    superblockChanged = true;\n"
                + "  }\n\n"
                + "  private void cutAfter",
            "    lastNormalView = view;\n  }\n\n  private void cutAfter");
  }

  /** A read is served by a round that had begun before it came. */
  static SourceMutant joinedRound() {
    return SourceMutant.named(
            "join a round that is under way (rule: Serve a read by a later round)")
        .replace(
            ROUNDS,
            "queued.add(new Waiting(null, readId));",
            "(flying.isEmpty() ? queued : flying).add(new Waiting(null, readId));");
  }

  /** A vote moves the voter. */
  static SourceMutant voteMoves() {
    return SourceMutant.named("enter a view alone (rule: Vote without changing the view)")
        .replace(
            VIEW_CHANGE,
            "propose(Math.max(campaign, log.view() + 1), now, out);",
            "enter(log.view() + 1, \"on its own\", now, out);");
  }

  /** A replica that may have lost ops takes part as if it had not. */
  static SourceMutant recoveringVotes() {
    return SourceMutant.named(
            "a recovering replica votes (rule: Take no part with an uncertain log)")
        .replace(LOG, "    return muted;\n", "    return false;\n");
  }

  /** VRR §4.3: a replica whose disk is lost takes part as if it were new. */
  static SourceMutant lostDiskVotes() {
    return SourceMutant.named(
            "a replica without its disk votes (rule: Recover a lost disk from a quorum)")
        .replace(LOG, "    return muted;\n", "    return false;\n")
        .replace(
            REPLICA,
            "if (log.incarnations().diskLost()) {\n      viewChange.explain",
            "if (log.muted()) {\n      viewChange.explain");
  }

  /** Of the runtime: what a write holds back leaves before it. */
  static SourceMutant releaseBeforeSync() {
    return SourceMutant.named("release before sync (rule: Promise only what is durable)")
        .replace(
            "io.quorate.core.runtime.storage.LogWriter",
            "    store.write(group);\n",
            "    sender.flush();\n    store.write(group);\n");
  }

  /** A snapshot stands for the primary's word where the log ends. */
  static SourceMutant sureBySnapshot() {
    return SourceMutant.named(
            "a snapshot makes sure of the log (rule: Take no part with an uncertain log)")
        .replace(
            PROTOCOL + "Following",
            "log.lastNormalView() == log.view() && (!log.muted() || recovery.follows());\n"
                + "    SnapshotRef",
            "log.lastNormalView() == log.view();\n    SnapshotRef");
  }

  /** VRR §4.3 step 3: whoever answers first tells the view, though others may know a later one. */
  static SourceMutant anyAnswerSuffices() {
    return SourceMutant.named("recover by one answer (rule: Recover a lost disk from a quorum)")
        .replace(
            PROTOCOL + "recovery.Amnesia",
            "answers.size() >= group.quorums().viewChange()",
            "!answers.isEmpty()");
  }

  /** VRR §4.3, and why it is not enough: what was said before the loss counts after it. */
  static SourceMutant incarnationsForgotten() {
    return SourceMutant.named(
            "count what an earlier incarnation offered (rule: Number each recovery)")
        .replace(GATHERING, "    dropOutdated(out);\n", "");
  }

  /** What is damaged counts as never had. */
  static SourceMutant corruptNacks() {
    return SourceMutant.named("nack a corrupt slot (rule: Never deny a damaged op)")
        .replace(
            MESSAGE,
            """
                  if (op <= log.base() || faulty.contains(op)) {
                    return false;
                  }
                  return op > log.op() ||\
            """,
            """
                  if (op <= log.base()) {
                    return false;
                  }
                  return faulty.contains(op) || op > log.op() ||\
            """);
  }

  /** The primary serves linearizable reads without asking the group. */
  static SourceMutant readWithoutRound() {
    return SourceMutant.named("serve a read without a round (rule: Serve a read by a later round)")
        .replace(
            ROUNDS,
            "case ReadConsistency.Linearizable linearizable -> false;",
            "case ReadConsistency.Linearizable linearizable -> true;");
  }

  /** A new primary serves reads before it has committed what it inherited. */
  static SourceMutant servableAtOnce() {
    return SourceMutant.named(
            "serve a read before what was inherited (rule: Commit what was inherited before"
                + " reading)")
        .replace(PRIMARY, "if (log.commit() >= inherited) {", "if (true) {");
  }

  /** A member that comes back without its memory is taken for the one it was. */
  static SourceMutant greetingUnheard() {
    return SourceMutant.named("do not look at the greeting")
        .replace(
            "io.quorate.core.group.peers.Recollection",
            "if (met == null || who.starts().isEmpty() || comesAnew(who, met.last())) {",
            "if (who != null) {");
  }

  /** VRR §7: other voters take over as soon as a quorum of theirs agrees. */
  static SourceMutant oldVotersNotAsked() {
    return SourceMutant.named(
            "do not ask the old voters (rule: Let the old voters end with the change)")
        .replace(
            PRIMARY,
            "return next == null || reached < at || group",
            "return next != null && group.isReplicated(next, at, peers::match)\n"
                + "        ? at\n"
                + "        : next == null || reached < at || group");
  }

  /** VRR §7: other voters take over who may lack what was committed. */
  static SourceMutant newVotersNotAsked() {
    return SourceMutant.named(
            "do not ask the new voters (rule: Let the old voters end with the change)")
        .replace(PRIMARY, "return next == null || reached < at", "return next != null || true");
  }

  /** VRR §7: a primary changes the members before it has committed what it inherited. */
  static SourceMutant changedBeforeInherited() {
    return SourceMutant.named(
            "change the members before what was inherited (rule: Commit what was inherited before"
                + " reading)")
        .replace("io.quorate.core.quorum.LeaderDuties", " && rounds.isServable()", "");
  }

  /** VRR §7: the old voters go on after the op that names other ones. */
  static SourceMutant preparedBehindOtherVoters() {
    return SourceMutant.named(
            "prepare behind the configuration of other voters (rule: Let the old voters end with"
                + " the change)")
        .replace(PRIMARY, "return open && log.nextVoters() == null;", "return open;")
        .replace(PRIMARY, "Check.that(log.nextVoters() == null,", "Check.that(true,");
  }

  /** A view begins among the members of before, though the log names others. */
  static SourceMutant membersUnread() {
    return SourceMutant.named(
            "lead the old members (rule: Know the members before the view begins)")
        .replace(GATHERING, "!log.membersUnread()", "true");
  }

  /** The target is applied to a log that is older or newer than the superblock. */
  static SourceMutant oldTargetBelieved() {
    return SourceMutant.named(
            "keep the target after a lost tail (rule: Trust no description of a log that lost its"
                + " tail)")
        .replace(
            LOG,
            "entries.ignoreCommitMarker();",
            "entries.ignoreCommitMarker();\n      restoreTarget(found.target());");
  }

  /** Ops that a lost truncation has revived count as committed. */
  static SourceMutant commitMarkerBelieved() {
    return SourceMutant.named(
            "trust the commit marker after a lost tail (rule: Trust no description of a log that"
                + " lost its tail)")
        .replace(LOG, "entries.ignoreCommitMarker();", "");
  }

  /** A former primary gives its backups ops that it had truncated. */
  static SourceMutant revivedOpsSupplied() {
    return SourceMutant.named(
            "supply ops as the primary after a lost tail (rule: Trust no description of a log that"
                + " lost its tail)")
        .replace(REPLICA, "log.muted() && group.leads(log.view())", "false");
  }

  /** A primary that has committed its own removal keeps its lease. */
  static SourceMutant removedPrimaryStays() {
    return SourceMutant.named("lead after the own removal (rule: Step down when removed)")
        .replace(REPLICA, "primary != null && !group.has(self)", "false");
  }

  /** Old voters that missed the commit of a change let a replica recover. */
  static SourceMutant recoveredAmongOldVoters() {
    return SourceMutant.named(
            "recover during an open change (rule: Recover in no configuration that may have ended)")
        .replace(PRIMARY, "halfHaveEchoed(next.voters(), asked + 1)", "true");
  }

  /** An answer from a voter that was removed counts for a quorum of the new voters. */
  static SourceMutant removedVotersAnswerCounted() {
    return SourceMutant.named(
            "keep answers of earlier voters (rule: Count only answers of the present voters)")
        .replace(
            PROTOCOL + "recovery.Amnesia",
            "number = firstView + 1;\n      answers.clear();",
            "number = firstView + 1;");
  }

  /** New voters are asked for a number that earlier voters may have granted. */
  static SourceMutant incarnationReusedByNewVoters() {
    return SourceMutant.named(
            "reuse an incarnation (rule: Count only answers of the present voters)")
        .replace(PROTOCOL + "recovery.Amnesia", "number = firstView + 1;", "");
  }

  /** A restart during a recovery goes back to a lower number than a member may know. */
  static SourceMutant incarnationRestartsAtOne() {
    return SourceMutant.named("forget the requested incarnation (rule: Number each recovery)")
        .replace(
            PROTOCOL + "recovery.Amnesia",
            "number = incarnations.numberOf(group.self()) + 1;",
            "number = 1;");
  }
}
