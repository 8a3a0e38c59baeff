// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.mutant;

import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;

/**
 * Mutants that each break one rule of VSR or of the shared runtime. They also remove internal
 * assertions that would catch the bug, so that the simulator must detect the wrong behavior itself.
 */
final class VsrMutants {
  private static final String PROTOCOL = "io.quorate.vsr.protocol.";
  private static final String REPLICA = PROTOCOL + "VsrReplica";
  private static final String PRIMARY = PROTOCOL + "Primary";
  private static final String CHOICE = PROTOCOL + "viewchange.LogSelector";
  private static final String VIEW_CHANGE = PROTOCOL + "viewchange.ViewChange";
  private static final String COLLECTOR = PROTOCOL + "viewchange.DoViewChangeCollector";
  private static final String INSTALLER = PROTOCOL + "viewchange.LogInstaller";
  private static final String LOG = PROTOCOL + "log.VsrLog";
  private static final String MESSAGE = "io.quorate.vsr.message.VsrMessage";
  private static final String ROUNDS = "io.quorate.core.quorum.ReadIndexTracker";
  private static final String SESSIONS = "io.quorate.core.session.SessionTable";

  private VsrMutants() {}

  /** A primary with a full disk stays primary although its backups have free space. */
  static SourceMutant fullPrimaryStays() {
    return SourceMutant.named("keep leading with a full disk")
        .replace(
            "io.quorate.core.quorum.FullDiskTracker",
            "return quorumHasSpace && full.contains(self);",
            "return false;");
  }

  /** The clock is read before the queues are drained, so new inputs get a stale timestamp. */
  static SourceMutant clockBeforeQueues() {
    return SourceMutant.named("read the clock before draining the queues")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "public long turn(Now read) {",
            "public long turn(Now read) { gather();");
  }

  /** Consensus time jumps when the wall clocks of a majority of replicas are changed. */
  static SourceMutant wallClockTrusted() {
    return SourceMutant.named("follow wall clock jumps")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "Now steady = time.at(read, ",
            "Now steady = new ConsensusClock(read).at(read, ")
        .replace(
            "io.quorate.vsr.protocol.clock.GroupClock",
            "begun.slewTowards(shownNanos, now.monotonicNanos())",
            "shownNanos");
  }

  /** A backup enters a later view while its primary may still hold a lease. */
  static SourceMutant promiseForgotten() {
    return SourceMutant.named(
            "enter a later view within a lease (rule: Wait for lease expiry before entering a later"
                + " view)")
        .replace(REPLICA, "if (viewChange.postpones(from, message, now)) {", "if (false) {");
  }

  /** VRR §4.1 step 5: the primary commits ops without waiting for any backup. */
  static SourceMutant commitBeforeQuorum() {
    return SourceMutant.named(
            "commit before a quorum (rule: Count acknowledgements in their own view)")
        .replace(
            PRIMARY,
            "long reached = group.replicated(peers::match);",
            "long reached = log.durable();");
  }

  /** A replica truncates uncommitted ops of the new view's log and then fetches them again. */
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

  /** Acknowledgements are sent before the write is durable. */
  static SourceMutant acknowledgeBeforeSync() {
    return SourceMutant.named("acknowledge before sync (rule: Persist before responding)")
        .replace(
            "io.quorate.core.entries.EntryLog",
            "out.persist(write, released);",
            "out.persist(write, List.of());\n    released.forEach(out::send);");
  }

  /** A retried command is executed twice. */
  static SourceMutant noDedupe() {
    return SourceMutant.named("skip deduplication on apply")
        .replace(SESSIONS, "if (kept != EntryState.NOTHING) {", "if (false) {");
  }

  /** VRR §4.2 step 3: the longest log is selected, regardless of its last normal view. */
  static SourceMutant longestLog() {
    return RuleMutants.without(Rule.LAST_NORMAL_VIEW);
  }

  /** A view change ignores logs whose commit-number is 0. */
  static SourceMutant noCommitNoLog() {
    return SourceMutant.named(
            "ignore logs with commit-number 0 (rule: Choose the log by view before length)")
        .replace(
            CHOICE,
            "LogSummary log = longest(candidates);",
            """
            if (candidates.stream().anyMatch(each -> each.commit() > 0)) {
                  candidates.removeIf(each -> each.commit() == 0);
                }
                LogSummary log = longest(candidates);\
            """);
  }

  /** VRR §4.1 step 5: the primary counts acknowledgements that were sent in other views. */
  static SourceMutant acknowledgedInAnyView() {
    return SourceMutant.named(
            "ignore the view of a PrepareOk (rule: Count acknowledgements in their own view)")
        .replace(
            REPLICA,
            "if (message.view() < log.view()) {",
            "if (message.view() < log.view() && !(message instanceof PrepareOk)) {")
        .replace(
            PRIMARY,
            "Check.that(op <= log.last(), \"acknowledged op %s exceeds last op %s\", op,"
                + " log.last());",
            "")
        .replace(PRIMARY, "own == null || own.equals(hash),", "true,");
  }

  /** DoViewChange is sent before the new view is durable. */
  static SourceMutant offerBeforePersist() {
    return SourceMutant.named("persist the view after sending (rule: Persist before responding)")
        .replace(
            VIEW_CHANGE,
            """
                if (!log.isRecovering()) {
                  sendLog(now);
                }
              }
            """,
            """
                NodeId next = group.primaryOf(view);
                if (!log.isRecovering() && !next.equals(group.self())) {
                  out.send(new Outgoing(next, collector.ownLog()));
                }
              }
            """);
  }

  /** A replica sends messages in a new view without persisting the view-number. */
  static SourceMutant viewNotWritten() {
    return SourceMutant.named("forget a view (rule: Persist before responding)")
        .replace(LOG, "    view = later;\n    superblockChanged = true;", "    view = later;");
  }

  /** A replica installs a view's log without persisting the last normal view. */
  static SourceMutant normalViewNotWritten() {
    return SourceMutant.named(
            "do not persist the last normal view (rule: Persist before responding)")
        .replace(
            LOG,
            "    lastNormalView = view;\n"
                + "    superblockChanged = true;\n"
                + "  }\n\n"
                + "  private void truncateAfter",
            "    lastNormalView = view;\n  }\n\n  private void truncateAfter");
  }

  /** A read is confirmed by a heartbeat round that started before it arrived. */
  static SourceMutant joinedRound() {
    return SourceMutant.named(
            "confirm a read with a round already in flight (rule: Confirm leadership after a read"
                + " arrives)")
        .replace(
            ROUNDS,
            "queued.add(new PendingRead(null, readId));",
            "(inFlight.isEmpty() ? queued : inFlight).add(new PendingRead(null, readId));");
  }

  /** A replica that times out enters the next view without a quorum of votes. */
  static SourceMutant viewEnteredWithoutQuorum() {
    return SourceMutant.named(
            "enter a view without a quorum (rule: Vote without changing the view)")
        .replace(
            VIEW_CHANGE,
            "propose(Math.max(proposedView, log.view() + 1), now, out);",
            "enter(log.view() + 1, \"on its own\", now, out);");
  }

  /** A replica that may have lost ops still counts in quorums. */
  static SourceMutant recoveringVotes() {
    return SourceMutant.named(
            "a recovering replica votes (rule: Do not vote with an uncertain log)")
        .replace(LOG, "    return recovering;\n", "    return false;\n");
  }

  /** VRR §4.3: a replica that has lost its disk rejoins without recovery. */
  static SourceMutant lostDiskVotes() {
    return SourceMutant.named(
            "a replica without its disk votes (rule: Recover a lost disk from a quorum)")
        .replace(LOG, "    return recovering;\n", "    return false;\n")
        .replace(
            REPLICA,
            "if (log.incarnations().diskLost()) {\n      viewChange.updateRecoveryStatus",
            "if (log.isRecovering()) {\n      viewChange.explain");
  }

  /** The runtime sends messages before the write that they depend on is durable. */
  static SourceMutant releaseBeforeSync() {
    return SourceMutant.named("send messages before fsync (rule: Persist before responding)")
        .replace(
            "io.quorate.core.runtime.storage.LogWriter",
            "    store.write(group);\n",
            "    sender.flush();\n    store.write(group);\n");
  }

  /**
   * Receiving a snapshot completes a replica's recovery, even if the primary has not yet reported
   * its last op.
   */
  static SourceMutant snapshotEndsRecovery() {
    return SourceMutant.named(
            "end recovery with a snapshot (rule: Do not vote with an uncertain log)")
        .replace(
            PROTOCOL + "PrimaryMessageHandler",
            "log.lastNormalView() == log.view() && (!log.isRecovering() ||"
                + " recovery.hasInstalledLog());\n"
                + "    SnapshotRef",
            "log.lastNormalView() == log.view();\n    SnapshotRef");
  }

  /**
   * VRR §4.3 step 3: recovery uses the first response, although other replicas may be in a later
   * view.
   */
  static SourceMutant anyAnswerSuffices() {
    return SourceMutant.named(
            "recover after a single response (rule: Recover a lost disk from a quorum)")
        .replace(
            PROTOCOL + "recovery.DiskLossRecovery",
            "responses.size() >= group.quorums().viewChange()",
            "!responses.isEmpty()");
  }

  /** A DoViewChange sent before a disk loss still counts. VRR §4.3 alone does not prevent this. */
  static SourceMutant incarnationsForgotten() {
    return SourceMutant.named(
            "count a DoViewChange from an earlier incarnation (rule: Number each recovery)")
        .replace(COLLECTOR, "    dropOutdated(out);\n", "");
  }

  /** A corrupt op is nacked as if it had never been received. */
  static SourceMutant corruptNacks() {
    return SourceMutant.named("nack a corrupt slot (rule: Never nack a damaged op)")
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

  /** The primary serves linearizable reads without confirming its leadership with a quorum. */
  static SourceMutant readWithoutRound() {
    return SourceMutant.named(
            "serve a read without a heartbeat round (rule: Confirm leadership after a read"
                + " arrives)")
        .replace(
            ROUNDS,
            "case ReadConsistency.Linearizable linearizable -> false;",
            "case ReadConsistency.Linearizable linearizable -> true;");
  }

  /** A new primary serves reads before it has committed the ops of earlier views. */
  static SourceMutant servableAtOnce() {
    return SourceMutant.named(
            "serve a read before inherited ops are committed (rule: Commit what was inherited"
                + " before reading)")
        .replace(PRIMARY, "if (log.commit() >= lastInheritedOp) {", "if (true) {");
  }

  /** A member that has lost its data rejoins without being detected. */
  static SourceMutant handshakeUnchecked() {
    return SourceMutant.named("skip the handshake check")
        .replace(
            "io.quorate.core.group.peers.DataLossDetector",
            "if (met == null || handshake.starts().isEmpty() || needsNewGeneration(handshake,"
                + " met.last())) {",
            "if (handshake != null) {");
  }

  /** VRR §7: a reconfiguration commits without a quorum of the old voters. */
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

  /** VRR §7: the new voters take over although they may lack committed ops. */
  static SourceMutant newVotersNotAsked() {
    return SourceMutant.named(
            "do not ask the new voters (rule: Let the old voters end with the change)")
        .replace(PRIMARY, "return next == null || reached < at", "return next != null || true");
  }

  /** VRR §7: a primary changes the membership before it has committed the ops of earlier views. */
  static SourceMutant changedBeforeInherited() {
    return SourceMutant.named(
            "reconfigure before inherited ops are committed (rule: Commit what was inherited before"
                + " reading)")
        .replace("io.quorate.core.quorum.LeaderCoordinator", " && rounds.readsEnabled()", "");
  }

  /** VRR §7: the old voters keep preparing ops after the reconfiguration op. */
  static SourceMutant preparedBehindOtherVoters() {
    return SourceMutant.named(
            "prepare ops after a reconfiguration op (rule: Let the old voters end with the change)")
        .replace(PRIMARY, "return open && log.nextVoters() == null;", "return open;")
        .replace(PRIMARY, "Check.that(log.nextVoters() == null,", "Check.that(true,");
  }

  /** A view starts with a stale configuration because the latest one is corrupt. */
  static SourceMutant membersUnread() {
    return SourceMutant.named(
            "start a view with a stale configuration (rule: Know the members before the view"
                + " begins)")
        .replace(COLLECTOR, "!log.membersUnread()", "true");
  }

  /** The superblock's list of missing ops is trusted after the log has lost writes. */
  static SourceMutant oldTargetBelieved() {
    return SourceMutant.named(
            "keep the target after a lost tail (rule: Distrust the metadata of a log that lost its"
                + " tail)")
        .replace(
            LOG,
            "entries.ignoreCommitMarker();",
            "entries.ignoreCommitMarker();\n      restoreTarget(found.target());");
  }

  /**
   * Truncated ops that reappear because the disk lost later writes are wrongly treated as
   * committed.
   */
  static SourceMutant commitMarkerBelieved() {
    return SourceMutant.named(
            "trust the commit marker after a lost tail (rule: Distrust the metadata of a log that"
                + " lost its tail)")
        .replace(LOG, "entries.ignoreCommitMarker();", "");
  }

  /**
   * A former primary sends its backups ops that it had truncated, but that reappeared because its
   * disk lost writes.
   */
  static SourceMutant revivedOpsSupplied() {
    return SourceMutant.named(
            "supply ops as the primary after a lost tail (rule: Distrust the metadata of a log that"
                + " lost its tail)")
        .replace(REPLICA, "log.isRecovering() && group.leads(log.view())", "false");
  }

  /** A primary that has committed its own removal keeps its lease. */
  static SourceMutant removedPrimaryStays() {
    return SourceMutant.named("stay primary after being removed (rule: Step down when removed)")
        .replace(REPLICA, "primary != null && !group.has(self)", "false");
  }

  /**
   * A replica completes recovery with responses from old voters that do not know that a membership
   * change has been committed.
   */
  static SourceMutant recoveredAmongOldVoters() {
    return SourceMutant.named(
            "recover during a pending reconfiguration (rule: Do not recover in a configuration that"
                + " may have ended)")
        .replace(PRIMARY, "halfHaveEchoed(next.voters(), asked + 1)", "true");
  }

  /** A recovery response from a removed voter is counted toward a quorum of the new voters. */
  static SourceMutant removedVotersAnswerCounted() {
    return SourceMutant.named(
            "keep answers of earlier voters (rule: Count only responses from current voters)")
        .replace(
            PROTOCOL + "recovery.DiskLossRecovery",
            "number = firstView + 1;\n      responses.clear();",
            "number = firstView + 1;");
  }

  /** A recovering replica reuses an incarnation number that earlier voters may have granted. */
  static SourceMutant incarnationReusedByNewVoters() {
    return SourceMutant.named(
            "reuse an incarnation (rule: Count only responses from current voters)")
        .replace(PROTOCOL + "recovery.DiskLossRecovery", "number = firstView + 1;", "");
  }

  /** A restart during recovery resets the incarnation number below one that a peer may know. */
  static SourceMutant incarnationRestartsAtOne() {
    return SourceMutant.named("forget the requested incarnation (rule: Number each recovery)")
        .replace(
            PROTOCOL + "recovery.DiskLossRecovery",
            "number = incarnations.numberOf(group.self()) + 1;",
            "number = 1;");
  }
}
