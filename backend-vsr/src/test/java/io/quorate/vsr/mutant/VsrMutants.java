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

  /**
   * Returns a mutant in which a primary with a full disk stays primary although its backups have
   * free space.
   */
  static SourceMutant fullPrimaryStays() {
    return SourceMutant.named("keep leading with a full disk")
        .replace(
            "io.quorate.core.quorum.FullDiskTracker",
            "return quorumHasSpace && full.contains(self);",
            "return false;");
  }

  /**
   * Returns a mutant in which the event loop reads the clock before it drains its input queues, so
   * new inputs get a stale timestamp.
   */
  static SourceMutant clockBeforeQueues() {
    return SourceMutant.named("read the clock before draining the queues")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "public long turn(Now read) {",
            "public long turn(Now read) { gather();");
  }

  /**
   * Returns a mutant in which consensus time jumps when the wall clocks of a majority of replicas
   * are changed.
   */
  static SourceMutant wallClockTrusted() {
    return SourceMutant.named("follow wall clock jumps")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "Now steady = time.at(read, ",
            "Now steady = new ConsensusClock(read).at(read, ")
        .replace(
            "io.quorate.vsr.protocol.clock.GroupClock",
            "clock.slewTowards(estimateNanos, now.monotonicNanos())",
            "estimateNanos");
  }

  /**
   * Returns a mutant in which a backup enters a later view while its primary may still hold a
   * lease.
   */
  static SourceMutant promiseForgotten() {
    return SourceMutant.named(
            "enter a later view within a lease (rule: Wait for lease expiry before entering a later"
                + " view)")
        .replace(
            REPLICA,
            "if (viewChange.postponeViewIfLeaseActive(from, message, now)) {",
            "if (false) {");
  }

  /**
   * Returns a mutant in which the primary commits ops without waiting for any backup, violating
   * §4.1 step 5 of Viewstamped Replication Revisited.
   */
  static SourceMutant commitBeforeQuorum() {
    return SourceMutant.named(
            "commit before a quorum (rule: Count only acknowledgements from the current view)")
        .replace(
            PRIMARY,
            "long reached = group.quorumValue(peers::match);",
            "long reached = log.durable();");
  }

  /**
   * Returns a mutant in which a replica truncates uncommitted ops of the new view's log and then
   * fetches them again.
   */
  static SourceMutant truncateThenFetch() {
    return SourceMutant.named(
            "truncate, then fetch (rule: Keep the old log until the new one is installed)")
        .replace(
            INSTALLER,
            "    log.install(selected, lastCommonOp, loadedEntryAt(lastCommonOp));\n",
            """
                long kept = Math.min(lastCommonOp, Math.max(log.commit(), selected.base()));
                log.install(selected, kept, loadedEntryAt(kept));
            """);
  }

  /** Returns a mutant in which acknowledgements are sent before the write is durable. */
  static SourceMutant acknowledgeBeforeSync() {
    return SourceMutant.named("acknowledge before sync (rule: Persist before responding)")
        .replace(
            "io.quorate.core.entries.EntryLog",
            "out.persist(write, released);",
            "out.persist(write, List.of());\n    released.forEach(out::send);");
  }

  /** Returns a mutant in which a retried command is executed twice. */
  static SourceMutant noDedupe() {
    return SourceMutant.named("skip deduplication on apply")
        .replace(SESSIONS, "if (state != EntryState.NOTHING) {", "if (false) {");
  }

  /**
   * Returns a mutant in which the longest log is selected, regardless of its last normal view,
   * violating §4.2 step 3 of Viewstamped Replication Revisited.
   */
  static SourceMutant longestLog() {
    return RuleMutants.without(Rule.LAST_NORMAL_VIEW);
  }

  /** Returns a mutant in which a view change ignores logs whose commit-number is 0. */
  static SourceMutant noCommitNoLog() {
    return SourceMutant.named(
            "ignore logs with commit-number 0 (rule: Compare logs by last normal view before"
                + " length)")
        .replace(
            CHOICE,
            "LogSummary log = longestLog(candidates);",
            """
            if (candidates.stream().anyMatch(each -> each.commit() > 0)) {
                  candidates.removeIf(each -> each.commit() == 0);
                }
                LogSummary log = longestLog(candidates);\
            """);
  }

  /**
   * Returns a mutant in which the primary counts acknowledgements that were sent in other views,
   * violating §4.1 step 5 of Viewstamped Replication Revisited.
   */
  static SourceMutant acknowledgedInAnyView() {
    return SourceMutant.named(
            "ignore the view of a PrepareOk (rule: Count only acknowledgements from the current"
                + " view)")
        .replace(
            REPLICA,
            "if (message.view() < log.view()) {",
            "if (message.view() < log.view() && !(message instanceof PrepareOk)) {")
        .replace(PRIMARY, "op <= log.last(),", "true,")
        .replace(PRIMARY, "localHash == null || localHash.equals(hash),", "true,");
  }

  /** Returns a mutant in which DoViewChange is sent before the new view is durable. */
  static SourceMutant offerBeforePersist() {
    return SourceMutant.named("persist the view after sending (rule: Persist before responding)")
        .replace(
            VIEW_CHANGE,
            """
                if (!log.isRecovering()) {
                  sendDoViewChange(now);
                }
              }
            """,
            """
                NodeId next = group.primaryOf(view);
                if (!log.isRecovering() && !next.equals(group.self())) {
                  out.send(new Outgoing(next, collector.buildDoViewChange()));
                }
              }
            """);
  }

  /**
   * Returns a mutant in which a replica sends messages in a new view without persisting the
   * view-number.
   */
  static SourceMutant viewNotWritten() {
    return SourceMutant.named("forget a view (rule: Persist before responding)")
        .replace(LOG, "    view = newView;\n    superblockChanged = true;", "    view = newView;");
  }

  /**
   * Returns a mutant in which a replica installs a view's log without persisting the last normal
   * view.
   */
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

  /**
   * Returns a mutant in which a read is confirmed by a heartbeat round that started before it
   * arrived.
   */
  static SourceMutant joinedRound() {
    return SourceMutant.named(
            "confirm a read with a round already in flight (rule: Confirm leadership after a read"
                + " arrives)")
        .replace(
            ROUNDS,
            "queued.add(new PendingRead(null, readId));",
            "(inFlight.isEmpty() ? queued : inFlight).add(new PendingRead(null, readId));");
  }

  /**
   * Returns a mutant in which a replica that times out enters the next view without a quorum of
   * votes.
   */
  static SourceMutant viewEnteredWithoutQuorum() {
    return SourceMutant.named(
            "enter a view without a quorum (rule: Stay in the current view when voting for a view"
                + " change)")
        .replace(
            VIEW_CHANGE,
            "proposeView(Math.max(proposedView, log.view() + 1), now, out);",
            "enter(log.view() + 1, \"on its own\", now, out);");
  }

  /** Returns a mutant in which a replica that may have lost ops still counts in quorums. */
  static SourceMutant recoveringVotes() {
    return SourceMutant.named(
            "a recovering replica votes (rule: Do not count toward a quorum until log recovery"
                + " completes)")
        .replace(LOG, "    return recovering;\n", "    return false;\n");
  }

  /**
   * Returns a mutant in which a replica that has lost its disk rejoins without recovery, violating
   * §4.3 of Viewstamped Replication Revisited.
   */
  static SourceMutant lostDiskVotes() {
    return SourceMutant.named(
            "a replica without its disk votes (rule: Recover a lost disk from a quorum)")
        .replace(LOG, "    return recovering;\n", "    return false;\n")
        .replace(
            REPLICA,
            "if (log.recoveryCounts().diskLost()) {\n      viewChange.updateRecoveryStatus",
            "if (log.isRecovering()) {\n      viewChange.updateRecoveryStatus");
  }

  /**
   * Returns a mutant in which the runtime sends messages before the write that they depend on is
   * durable.
   */
  static SourceMutant releaseBeforeSync() {
    return SourceMutant.named("send messages before fsync (rule: Persist before responding)")
        .replace(
            "io.quorate.core.runtime.storage.LogWriter",
            "    store.write(group);\n",
            "    sender.flush();\n    store.write(group);\n");
  }

  /**
   * Returns a mutant in which receiving a snapshot completes a replica's recovery, even if the
   * primary has not yet reported its last op.
   */
  static SourceMutant snapshotEndsRecovery() {
    return SourceMutant.named(
            "end recovery with a snapshot (rule: Do not count toward a quorum until log recovery"
                + " completes)")
        .replace(
            PROTOCOL + "PrimaryMessageHandler",
            "log.lastNormalView() == log.view() && (!log.isRecovering() ||"
                + " recovery.hasInstalledLog());\n"
                + "    SnapshotRef",
            "log.lastNormalView() == log.view();\n    SnapshotRef");
  }

  /**
   * Returns a mutant in which recovery uses the first response, although other replicas may be in a
   * later view, violating §4.3 step 3 of Viewstamped Replication Revisited.
   */
  static SourceMutant anyAnswerSuffices() {
    return SourceMutant.named(
            "recover after a single response (rule: Recover a lost disk from a quorum)")
        .replace(
            PROTOCOL + "recovery.DiskLossRecovery",
            "responses.size() >= group.quorums().viewChange()",
            "!responses.isEmpty()");
  }

  /**
   * Returns a mutant in which the new primary counts a DoViewChange whose sender has since lost its
   * disk. The original recovery protocol (VRR §4.3) does not prevent this.
   */
  static SourceMutant recoveryCountsForgotten() {
    return SourceMutant.named(
            "count a DoViewChange from before a disk loss (rule: Assign a new recovery count"
                + " to each recovery)")
        .replace(COLLECTOR, "    dropOutdated(out);\n", "");
  }

  /** Returns a mutant in which a corrupt op is nacked as if it had never been received. */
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

  /**
   * Returns a mutant in which the primary serves linearizable reads without confirming its
   * leadership with a quorum.
   */
  static SourceMutant readWithoutRound() {
    return SourceMutant.named(
            "serve a read without a heartbeat round (rule: Confirm leadership after a read"
                + " arrives)")
        .replace(
            ROUNDS,
            "case ReadConsistency.Linearizable linearizable -> false;",
            "case ReadConsistency.Linearizable linearizable -> true;");
  }

  /**
   * Returns a mutant in which a new primary serves reads before it has committed the ops of earlier
   * views.
   */
  static SourceMutant servableAtOnce() {
    return SourceMutant.named(
            "serve a read before inherited ops are committed (rule: Commit ops from earlier views"
                + " before serving reads)")
        .replace(PRIMARY, "if (log.commit() >= lastInheritedOp) {", "if (true) {");
  }

  /** Returns a mutant in which a member that has lost its data rejoins without being detected. */
  static SourceMutant handshakeUnchecked() {
    return SourceMutant.named("skip the handshake check")
        .replace(
            "io.quorate.core.group.peers.DataLossDetector",
            "if (replica.greeting().starts().isEmpty()) {",
            "if (replica != null) {");
  }

  /**
   * Returns a mutant in which a reconfiguration commits without a quorum of the old voters,
   * violating §7 of Viewstamped Replication Revisited.
   */
  static SourceMutant oldVotersNotAsked() {
    return SourceMutant.named(
            "do not ask the old voters (rule: Prepare no ops in the old configuration after a"
                + " reconfiguration op)")
        .replace(PRIMARY, "group.quorumValue(peers::match) >= at", "true");
  }

  /**
   * Returns a mutant in which the new voters take over although they may lack committed ops,
   * violating §7 of Viewstamped Replication Revisited.
   */
  static SourceMutant newVotersNotAsked() {
    return SourceMutant.named(
            "do not ask the new voters (rule: Prepare no ops in the old configuration after a"
                + " reconfiguration op)")
        .replace(PRIMARY, "group.isReplicated(next, at, peers::match)", "true");
  }

  /**
   * Returns a mutant in which a primary changes the membership before it has committed the ops of
   * earlier views, violating §7 of Viewstamped Replication Revisited.
   */
  static SourceMutant changedBeforeInherited() {
    return SourceMutant.named(
            "reconfigure before inherited ops are committed (rule: Commit ops from earlier views"
                + " before serving reads)")
        .replace("io.quorate.core.quorum.LeaderCoordinator", " && rounds.readsEnabled()", "");
  }

  /**
   * Returns a mutant in which the old voters keep preparing ops after the reconfiguration op,
   * violating §7 of Viewstamped Replication Revisited.
   */
  static SourceMutant preparedBehindOtherVoters() {
    return committedByOldVoters(
            "prepare ops after a reconfiguration op (rule: Prepare no ops in the old configuration"
                + " after a reconfiguration op)")
        .replace(
            PRIMARY,
            "return acceptingProposals && log.nextVoters() == null;",
            "return acceptingProposals;")
        .replace(PRIMARY, "Check.that(log.nextVoters() == null,", "Check.that(true,");
  }

  /**
   * Returns a mutant in which a view starts with a stale configuration because the latest one is
   * corrupt.
   */
  static SourceMutant membersUnread() {
    return SourceMutant.named(
            "start a view with a stale configuration (rule: Repair damaged configuration ops before"
                + " starting a view)")
        .replace(COLLECTOR, "!log.membersUnread()", "true");
  }

  /**
   * Returns a mutant in which the superblock's list of missing ops is trusted after the log has
   * lost writes.
   */
  static SourceMutant oldTargetBelieved() {
    return SourceMutant.named(
            "keep the target after a lost tail (rule: Ignore stored log metadata after lost"
                + " writes)")
        .replace(
            LOG,
            "entries.ignoreCommitMarker();",
            "entries.ignoreCommitMarker();\n      restoreTarget(found.target());");
  }

  /**
   * Returns a mutant in which truncated ops that reappear because the disk lost later writes are
   * wrongly treated as committed.
   */
  static SourceMutant commitMarkerBelieved() {
    return SourceMutant.named(
            "trust the commit marker after a lost tail (rule: Ignore stored log metadata after lost"
                + " writes)")
        .replace(LOG, "entries.ignoreCommitMarker();", "");
  }

  /**
   * Returns a mutant in which a former primary sends its backups ops that it had truncated, but
   * that reappeared because its disk lost writes.
   */
  static SourceMutant revivedOpsSupplied() {
    return SourceMutant.named(
            "supply ops as the primary after a lost tail (rule: Ignore stored log metadata after"
                + " lost writes)")
        .replace(REPLICA, "log.isRecovering() && group.isPrimaryOf(log.view())", "false");
  }

  /** Returns a mutant in which a primary that has committed its own removal keeps its lease. */
  static SourceMutant removedPrimaryStays() {
    return SourceMutant.named("stay primary after being removed (rule: Step down when removed)")
        .replace(REPLICA, "primary != null && !group.isMember(self)", "false");
  }

  /**
   * Returns a mutant in which a replica completes recovery with responses from old voters that do
   * not know that a membership change has been committed.
   */
  static SourceMutant recoveredAmongOldVoters() {
    return SourceMutant.named(
            "recover during a pending reconfiguration (rule: Delay recovery while the configuration"
                + " may be obsolete)")
        .replace(PRIMARY, "isRoundAcknowledgedByHalf(next.voters(), requestRound + 1)", "true");
  }

  /**
   * Returns a mutant that commits a change of the voters in the old view, as earlier releases do.
   * Some other bugs show only together with this one.
   */
  static SourceMutant committedByOldVoters(String name) {
    return SourceMutant.named(name)
        .replace(
            PRIMARY,
            "log.nextVoters() == null ? reached",
            "log.nextVoters() == null || decidedVoters() != null ? reached");
  }

  /** Returns a mutant that knows only the commits that its own disk has recorded. */
  static SourceMutant appliedConfigurationForgotten() {
    return committedByOldVoters(
            "ignore the members file (rule: Remember an applied configuration across restarts)")
        .replace(REPLICA, "log.learnMembers(committed);", "");
  }

  /**
   * Returns a mutant in which a recovery response from a removed voter is counted toward a quorum
   * of the new voters.
   */
  static SourceMutant removedVotersAnswerCounted() {
    return SourceMutant.named(
            "keep answers of earlier voters (rule: Count only responses from current voters)")
        .replace(
            PROTOCOL + "recovery.DiskLossRecovery",
            "recoveryCount = firstView + 1;\n      responses.clear();",
            "recoveryCount = firstView + 1;");
  }

  /**
   * Returns a mutant in which a recovering replica reuses a recovery count that the voters of a
   * previous configuration may already have granted.
   */
  static SourceMutant recoveryCountReusedByNewVoters() {
    return SourceMutant.named(
            "reuse a recovery count (rule: Count only responses from current voters)")
        .replace(PROTOCOL + "recovery.DiskLossRecovery", "recoveryCount = firstView + 1;", "");
  }

  /**
   * Returns a mutant in which a replica that restarts during recovery resets its recovery count,
   * although a peer may already have recorded a higher one.
   */
  static SourceMutant recoveryCountRestartsAtOne() {
    return SourceMutant.named(
            "forget the requested recovery count (rule: Assign a new recovery count to each"
                + " recovery)")
        .replace(
            PROTOCOL + "recovery.DiskLossRecovery",
            "recoveryCount = recoveryCounts.numberOf(group.self()) + 1;",
            "recoveryCount = 1;");
  }
}
