// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.mutant;

import static io.quorate.sim.mutant.MutantCase.story;
import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantCase.Worlds;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.OutboxMutants;
import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.RuntimeMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;
import io.quorate.vsr.protocol.DiskLossRecoveryTest;
import io.quorate.vsr.protocol.LostTruncationTest;
import io.quorate.vsr.protocol.MemberChangeTest;
import io.quorate.vsr.protocol.OpRepairTest;
import io.quorate.vsr.protocol.ReadTest;
import io.quorate.vsr.protocol.RestartTest;
import io.quorate.vsr.protocol.StateTransferTest;
import io.quorate.vsr.protocol.ViewChangeTest;
import io.quorate.vsr.scenario.CrashAfterRemovalTest;
import io.quorate.vsr.scenario.DamagedLogScenariosTest;
import io.quorate.vsr.scenario.DiskLossDuringReconfigurationTest;
import io.quorate.vsr.scenario.RecoveryScenariosTest;
import io.quorate.vsr.scenario.RemovedPrimaryTest;
import io.quorate.vsr.scenario.ViewChangeScenariosTest;
import io.quorate.vsr.scenario.VsrScenariosTest;
import io.quorate.vsr.world.VsrWorlds;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a test or the simulator detects each VSR mutant. The mutants also remove internal
 * assertions that would catch the bug, so that the simulator must detect the wrong behavior itself.
 */
final class VsrMutantsTest implements MutantSuite {
  private static final String PROTOCOL = "io.quorate.vsr.protocol.";
  private static final String REPLICA = PROTOCOL + "VsrReplica";
  private static final String PRIMARY = PROTOCOL + "Primary";
  private static final String VIEW_CHANGE = PROTOCOL + "viewchange.ViewChange";
  private static final String COLLECTOR = PROTOCOL + "viewchange.DoViewChangeCollector";
  private static final String LOG = PROTOCOL + "log.VsrLog";

  /** Runs a random configuration under random faults. */
  static final class RandomFaults implements LongFunction<@Nullable String> {
    private final Simulation simulation =
        Simulation.of(VsrWorlds.swarm()).features("none").time(Duration.ofSeconds(6));

    @Override
    public @Nullable String apply(long seed) {
      return simulation.seed(seed).run().failure();
    }
  }

  /** Forces repeated view changes in a randomly configured group. */
  static final class LeaderChurn implements LongFunction<@Nullable String> {
    private final Simulation simulation =
        Simulation.of(VsrWorlds.swarm())
            .features("none")
            .time(Duration.ofSeconds(60))
            .faults("takeover");

    @Override
    public @Nullable String apply(long seed) {
      return simulation.seed(seed).run().failure();
    }
  }

  /** Runs random faults for the default duration of {@code quorate sim}. */
  static final class LongRandomFaults implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation simulation = Simulation.of(VsrWorlds.swarm()).features("none");
      return simulation.time(Duration.ofSeconds(60)).seed(seed).run().failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        story(
            RuntimeMutants.ownClockTrusted(),
            VsrScenariosTest.class,
            "aLeaderThatStartedTwoDaysAheadKeepsTheTime",
            "ahead of the true time"),
        new MutantCase(
            commitMarkerBelieved(),
            new Worlds(LongRandomFaults.class, 242, 150),
            "is excluded from the quorum"),
        // The target is the superblock's list of missing ops.
        story(
            named(
                    "keep the target after a lost tail (rule: Ignore stored log metadata after lost"
                        + " writes)")
                .replace(
                    LOG,
                    "entries.ignoreCommitMarker();",
                    "entries.ignoreCommitMarker();\n      restoreTarget(found.target());"),
            LostTruncationTest.class,
            "discardsTargetThatConflictsWithLog",
            "conflicts with the stored log"),
        story(
            commitMarkerBelieved(),
            DamagedLogScenariosTest.class,
            "aLostTruncationIsRepairedFromPeers",
            "is excluded from the quorum"),
        // A former primary sends its backups ops that it had truncated, but that reappeared because
        // its disk lost writes.
        story(
            named(
                    "supply ops as the primary after a lost tail (rule: Ignore stored log metadata"
                        + " after lost writes)")
                .replace(REPLICA, "log.isRecovering() && group.isPrimaryOf(log.view())", "false"),
            LostTruncationTest.class,
            "recoveringPrimarySendsNoOpsInItsOwnView",
            "previously truncated ops"),
        story(
            named("let a learner wait for the primary of its own view")
                .replace(REPLICA, "message instanceof Commit && !group.isVoter(self)", "false"),
            MemberChangeTest.class,
            "learnerInALaterViewNotifiesThePrimary",
            "the notification of the primary"),
        story(
            MembershipMutants.laggingVoterIgnored(),
            VsrScenariosTest.class,
            "slowFollowerLagStaysBounded",
            "lag of the slower follower"),
        story(
            MembershipMutants.compactPastSentSnapshot(),
            StateTransferTest.class,
            "retainsLogAfterSentSnapshot",
            "first retained slot"),
        member(
            MembershipMutants.allVotersRemovedAtOnce(),
            "theOnlyVoterIsReplaced",
            "the original voter is removed"),
        story(
            MembershipMutants.snapshotMembersIgnored(),
            OpRepairTest.class,
            "snapshotRestoresCorruptConfiguration",
            "members after the snapshot"),
        story(
            named(
                    "start a view with a stale configuration (rule: Repair damaged configuration"
                        + " ops before starting a view)")
                .replace(COLLECTOR, "!log.membersUnread()", "true"),
            OpRepairTest.class,
            "doesNotStartViewWithCorruptConfiguration",
            "StartView"),
        member(
            MembershipMutants.learnersVote(),
            "learnersHaveNoVote",
            "only one of three voters has the entry"),
        member(
            MembershipMutants.removedReplicaKeepsRunning(),
            "whoWasRemovedDisturbsNobody",
            "the removed replica stops"),
        // Violates VRR §7.
        member(
            named(
                    "do not ask the old voters (rule: Prepare no ops in the old configuration after"
                        + " a reconfiguration op)")
                .replace(PRIMARY, "group.quorumValue(peers::match) >= at", "true"),
            "nothingIsDecidedWithoutTheOldVoters",
            "without a quorum of the old voters"),
        // The new voters may lack committed ops (VRR §7).
        member(
            named(
                    "do not ask the new voters (rule: Prepare no ops in the old configuration after"
                        + " a reconfiguration op)")
                .replace(PRIMARY, "group.isReplicated(next, at, peers::match)", "true"),
            "primaryStaysInItsViewUntilTheNewVotersHaveTheOp",
            "the primary's view"),
        // Violates VRR §7.
        member(
            committedByOldVoters(
                    "prepare ops after a reconfiguration op (rule: Prepare no ops in the old"
                        + " configuration after a reconfiguration op)")
                .replace(PRIMARY, "return log.nextVoters() == null;", "return true;")
                .replace(PRIMARY, "Check.that(log.nextVoters() == null,", "Check.that(true,"),
            "oldVotersPrepareNoOpsAfterReconfiguration",
            "without the committed"),
        // Violates VRR §7.
        story(
            named(
                    "reconfigure before inherited ops are committed (rule: Commit ops from earlier"
                        + " views before serving reads)")
                .replace(
                    "io.quorate.core.quorum.LeaderCoordinator", " && rounds.readsEnabled()", ""),
            MemberChangeTest.class,
            "reconfigurationWaitsForInheritedOps",
            "OVERLOADED"),
        story(
            OutboxMutants.effectsRunBeforeCatchUp(),
            VsrScenariosTest.class,
            "aLeaderThatCannotProveItAttemptsNothing",
            "expected: 1L"),
        story(
            named("wait for logs without announcing the view")
                .replace(VIEW_CHANGE, "!isProposingView()", "false"),
            VsrScenariosTest.class,
            "leaderThatCannotHearTheIntactCopyIsReplaced",
            "a new leader"),
        story(
            named("drop the late replies of a relay")
                .replace(
                    "io.quorate.core.quorum.SuccessorProbe",
                    "lastRelay = relay;",
                    "lastRelay = relay; reached.clear();"),
            VsrScenariosTest.class,
            "probeForASuccessorAcceptsSlowReplies",
            "the primary hands over"),
        story(
            committedByOldVoters("commit a removal before it is stored"),
            CrashAfterRemovalTest.class,
            "committedRemovalSurvivesACrash",
            "the remaining voter leads"),
        swarm(OutboxMutants.effectsRunOnFollower(), 2),
        swarm(OutboxMutants.timersNotSaved(), 3),
        swarm(OutboxMutants.effectsNotSaved(), 3),
        story(
            RuntimeMutants.clockBeforeQueues(),
            VsrScenariosTest.class,
            "leaderPausedMidTurnServesNoStaleLeaseRead",
            "stale read"),
        story(
            named("let the only voter wait for a peer")
                .replace(
                    "io.quorate.core.runtime.replica.Replica",
                    "quorumHolds(components.seat().self()::equals)",
                    "quorumHolds(voter -> false)"),
            VsrScenariosTest.class,
            "onlyVoterDoesNotWaitForAPeerToConnect",
            "the only voter leads"),
        story(
            named(
                    "enter a later view within a lease (rule: Wait for lease expiry before entering"
                        + " a later view)")
                .replace(
                    REPLICA,
                    "if (viewChange.postponeViewIfLeaseActive(from, message, now)) {",
                    "if (false) {"),
            ReadTest.class,
            "leaseDelaysEnteringLaterView",
            "expected: 1L"),
        story(
            named("yield a view that a restart can still start")
                .replace(VIEW_CHANGE, "leaseReads && log.lastNormalView() < log.view()", "false"),
            ReadTest.class,
            "forfeitDoesNotEndALaterLease",
            "yields=true"),
        story(
            RuntimeMutants.wallClockTrusted(),
            VsrScenariosTest.class,
            "forwardClockStepExpiresNoLiveSession",
            "did not succeed"),
        story(
            RuntimeMutants.fullLeaderStays(),
            VsrScenariosTest.class,
            "aFullLeaderHandsOver",
            "a new leader replaces"),
        // Violates VRR §4.1 step 5.
        swarm(
            named(
                    "commit before a quorum (rule: Count only acknowledgements from the current"
                        + " view)")
                .replace(
                    PRIMARY,
                    "long reached = group.quorumValue(peers::match);",
                    "long reached = log.durable();"),
            2),
        swarm(
            named("truncate, then fetch (rule: Keep the old log until the new one is installed)")
                .replace(
                    PROTOCOL + "viewchange.LogInstaller",
                    "    log.install(selected, lastCommonOp, loadedEntryAt(lastCommonOp));\n",
                    """
                        long kept = Math.min(lastCommonOp, Math.max(log.commit(), selected.base()));
                        log.install(selected, kept, loadedEntryAt(kept));
                    """),
            2),
        swarm(
            named("acknowledge before sync (rule: Persist before responding)")
                .replace(
                    "io.quorate.core.entries.EntryLog",
                    "out.persist(write, released);",
                    "out.persist(write, List.of());\n    released.forEach(out::send);"),
            2),
        swarm(RuntimeMutants.noDedupe(), 4),
        takeover(
            named("forget a view (rule: Persist before responding)")
                .replace(
                    LOG,
                    "    view = newView;\n    superblockChanged = true;",
                    "    view = newView;"),
            1,
            ""),
        takeover(
            named("do not persist the last normal view (rule: Persist before responding)")
                .replace(
                    LOG,
                    "    lastNormalView = view;\n"
                        + "    superblockChanged = true;\n"
                        + "  }\n\n"
                        + "  private void truncateAfter",
                    "    lastNormalView = view;\n  }\n\n  private void truncateAfter"),
            2,
            "before persisting that state"),
        takeover(RuntimeMutants.joinedRound(), 6, "stale read"),
        // Violates VRR §4.2 step 3.
        story(
            RuleMutants.without(Rule.LAST_NORMAL_VIEW),
            ViewChangeScenariosTest.class,
            "shorterLogFromLaterViewWins",
            "was committed, but leader"),
        story(
            named(
                    "ignore logs with commit-number 0 (rule: Compare logs by last normal view"
                        + " before length)")
                .replace(
                    PROTOCOL + "viewchange.LogSelector",
                    "LogSummary log = longestLog(candidates);",
                    """
                    if (candidates.stream().anyMatch(each -> each.commit() > 0)) {
                          candidates.removeIf(each -> each.commit() == 0);
                        }
                        LogSummary log = longestLog(candidates);\
                    """),
            RecoveryScenariosTest.class,
            "selectsLogOfBackupWithCommitNumberZero",
            "without the committed"),
        // Violates VRR §4.1 step 5.
        story(
            named(
                    "ignore the view of a PrepareOk (rule: Count only acknowledgements from the"
                        + " current view)")
                .replace(
                    REPLICA,
                    "if (message.view() < log.view()) {",
                    "if (message.view() < log.view() && !(message instanceof PrepareOk)) {")
                .replace(PRIMARY, "op <= log.last(),", "true,")
                .replace(PRIMARY, "localHash == null || localHash.equals(hash),", "true,"),
            ViewChangeScenariosTest.class,
            "delayedAckFromEarlierViewDoesNotCommit",
            "is not durable on a quorum of n1, n2, n3"),
        story(
            named("persist the view after sending (rule: Persist before responding)")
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
                    """),
            ViewChangeScenariosTest.class,
            "staysInNewViewAfterDoViewChangeAndCrash",
            "before persisting that state"),
        story(
            named(
                    "enter a view without a quorum (rule: Stay in the current view when voting for"
                        + " a view change)")
                .replace(
                    VIEW_CHANGE,
                    "proposeView(Math.max(proposedView, log.view() + 1), now, out);",
                    "enter(log.view() + 1, \"on its own\", now, out);"),
            ViewChangeScenariosTest.class,
            "isolatedReplicaDoesNotDeposePrimary",
            "expected: 1L"),
        story(
            named(
                    "a recovering replica votes (rule: Do not count toward a quorum until log"
                        + " recovery completes)")
                .replace(LOG, "    return recovering;\n", "    return false;\n"),
            RecoveryScenariosTest.class,
            "excludesReplicaUntilLostOpsAreRecovered",
            "without the committed"),
        // Violates VRR §4.3.
        story(
            named("a replica without its disk votes (rule: Recover a lost disk from a quorum)")
                .replace(LOG, "    return recovering;\n", "    return false;\n")
                .replace(
                    REPLICA,
                    "if (log.recoveryCounts().diskLost()) {\n      viewChange.updateRecoveryStatus",
                    "if (log.isRecovering()) {\n      viewChange.updateRecoveryStatus"),
            DiskLossRecoveryTest.class,
            "sendsOnlyRecoveryRequests",
            "Recovery"),
        story(
            RuntimeMutants.releaseBeforeSync(),
            RecoveryScenariosTest.class,
            "backupCrashDuringSyncSendsNoAck",
            "before persisting that state"),
        // The primary may not have reported its last op yet.
        story(
            named(
                    "end recovery with a snapshot (rule: Do not count toward a quorum until log"
                        + " recovery completes)")
                .replace(
                    PROTOCOL + "PrimaryMessageHandler",
                    "log.lastNormalView() == log.view() && (!log.isRecovering() ||"
                        + " recovery.hasInstalledLog());\n"
                        + "    SnapshotRef",
                    "log.lastNormalView() == log.view();\n    SnapshotRef"),
            RestartTest.class,
            "staleSnapshotDoesNotCompleteRecovery",
            "RECOVERING"),
        // Other replicas may be in a later view (VRR §4.3 step 3).
        story(
            named("recover after a single response (rule: Recover a lost disk from a quorum)")
                .replace(
                    PROTOCOL + "recovery.DiskLossRecovery",
                    "responses.size() >= group.quorums().viewChange()",
                    "!responses.isEmpty()"),
            DiskLossRecoveryTest.class,
            "requiresQuorumOfResponses",
            "RequestStartView"),
        // The original recovery protocol (VRR §4.3) does not prevent this.
        story(
            named(
                    "count a DoViewChange from before a disk loss (rule: Assign a new recovery"
                        + " count to each recovery)")
                .replace(COLLECTOR, "    dropOutdated(out);\n", ""),
            DiskLossRecoveryTest.class,
            "ignoresDoViewChangeFromBeforeDiskLoss",
            "only one valid log"),
        story(
            named("stay primary without a quorum of the proposed voters")
                .replace(PRIMARY, "voters.test(node)", "true"),
            VsrScenariosTest.class,
            "leaderThatCannotReachTheNewVotersIsReplaced",
            "the other voters commit a write"),
        story(
            named("answer only the pings of the proposed voters")
                .replace(
                    "io.quorate.core.quorum.RequestRouter",
                    "healthy ? from",
                    "healthy && log.configurations().current().has(from) ? from"),
            VsrScenariosTest.class,
            "leaderThatCannotReachTheNewVotersIsReplaced",
            "the other voters commit a write"),
        story(
            named("multiply the backoff after late heartbeats")
                .replace(
                    "io.quorate.core.quorum.AdaptiveTimeout",
                    "2.0 * limitNanos",
                    "16 * limitNanos"),
            ViewChangeTest.class,
            "lateHeartbeatsDoNotMultiplyTheBackoff",
            "the vote for the next view"),
        story(
            named("stay primary after being removed (rule: Step down when removed)")
                .replace(REPLICA, "primary != null && !group.isMember(self)", "false"),
            RemovedPrimaryTest.class,
            "removedPrimaryServesNoLeaseRead",
            "the removed primary leads"),
        story(
            committedByOldVoters(
                    "ignore the members file (rule: Remember an applied configuration across"
                        + " restarts)")
                .replace(REPLICA, "log.learnMembers(committed);", ""),
            CrashAfterRemovalTest.class,
            "remainingVoterDoesNotWaitForTheRemovedOne",
            "the remaining voter leads"),
        // The old voters that respond do not know that the change has been committed.
        story(
            named(
                    "recover during a pending reconfiguration (rule: Delay recovery while the"
                        + " configuration may be obsolete)")
                .replace(
                    PRIMARY, "isRoundAcknowledgedByHalf(next.voters(), requestRound + 1)", "true"),
            DiskLossDuringReconfigurationTest.class,
            "votersWithStaleConfigurationCannotCompleteRecovery",
            "decreased to"),
        story(
            named("keep answers of earlier voters (rule: Count only responses from current voters)")
                .replace(
                    PROTOCOL + "recovery.DiskLossRecovery",
                    "recoveryCount = firstView + 1;\n      responses.clear();",
                    "recoveryCount = firstView + 1;"),
            DiskLossRecoveryTest.class,
            "discardsResponsesAfterReconfiguration",
            "requests after one response"),
        // The voters of a previous configuration may already have granted the count.
        story(
            named("reuse a recovery count (rule: Count only responses from current voters)")
                .replace(
                    PROTOCOL + "recovery.DiskLossRecovery", "recoveryCount = firstView + 1;", ""),
            DiskLossRecoveryTest.class,
            "usesHigherRecoveryCountAfterReconfiguration",
            "greater than"),
        // After a restart during recovery, a peer may already have recorded a higher count.
        story(
            named(
                    "forget the requested recovery count (rule: Assign a new recovery count to each"
                        + " recovery)")
                .replace(
                    PROTOCOL + "recovery.DiskLossRecovery",
                    "recoveryCount = recoveryCounts.numberOf(group.self()) + 1;",
                    "recoveryCount = 1;"),
            DiskLossRecoveryTest.class,
            "usesHigherRecoveryCountAfterRestart",
            "greater than"),
        story(
            named("nack a corrupt slot (rule: Never nack a damaged op)")
                .replace(
                    "io.quorate.vsr.message.VsrMessage",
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
                    """),
            DamagedLogScenariosTest.class,
            "twoCorruptCopiesBlockViewChange",
            "without the committed"),
        story(
            RuntimeMutants.readWithoutRound(),
            ViewChangeScenariosTest.class,
            "deposedPrimaryServesNoStaleRead",
            "stale read"),
        story(
            RuntimeMutants.handshakeUnchecked(),
            RecoveryScenariosTest.class,
            "excludesReplicaWithStaleDiskUntilRecovered",
            ""),
        story(
            named(
                    "serve a read before inherited ops are committed (rule: Commit ops from earlier"
                        + " views before serving reads)")
                .replace(PRIMARY, "if (log.commit() >= lastInheritedOp) {", "if (true) {"),
            ViewChangeScenariosTest.class,
            "newPrimaryCommitsInheritedOpsBeforeServingReads",
            "stale read"));
  }

  private static MutantCase member(SourceMutant mutant, String test, String found) {
    return story(mutant, VsrScenariosTest.class, test, found);
  }

  private static MutantCase takeover(SourceMutant mutant, long seed, String found) {
    return new MutantCase(mutant, new Worlds(LeaderChurn.class, seed, 20), found);
  }

  private static MutantCase swarm(SourceMutant mutant, long seed) {
    return new MutantCase(mutant, new Worlds(RandomFaults.class, seed, 30), "");
  }

  /**
   * Returns a mutant that commits a change of the voters in the old view, as earlier releases do.
   * Some other bugs show only together with this one.
   */
  private static SourceMutant committedByOldVoters(String name) {
    return named(name)
        .replace(
            PRIMARY,
            "log.nextVoters() == null ? reached",
            "log.nextVoters() == null || decidedVoters() != null ? reached");
  }

  /**
   * Returns a mutant in which truncated ops that reappear because the disk lost later writes are
   * wrongly treated as committed.
   */
  private static SourceMutant commitMarkerBelieved() {
    return named(
            "trust the commit marker after a lost tail (rule: Ignore stored log metadata after lost"
                + " writes)")
        .replace(LOG, "entries.ignoreCommitMarker();", "");
  }
}
