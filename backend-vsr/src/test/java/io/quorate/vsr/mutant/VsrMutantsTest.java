// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.mutant;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.sim.Simulation;
import io.quorate.sim.contract.QuorumMutants;
import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.MutantCase;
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
import io.quorate.vsr.scenario.VsrScenariosTest;
import io.quorate.vsr.world.VsrWorlds;
import java.time.Duration;
import java.util.List;

/**
 * Checks that a test or the simulator detects each VSR mutant. The mutants also remove internal
 * assertions that would catch the bug, so that the simulator must detect the wrong behavior itself.
 */
final class VsrMutantsTest implements MutantSuite {
  /** Runs a random configuration under random faults. */
  private static final Simulation RANDOM_FAULTS =
      Simulation.of(VsrWorlds.swarm()).features("none").time(Duration.ofSeconds(6));

  /** Forces repeated view changes in a randomly configured group. */
  private static final Simulation LEADER_CHURN =
      Simulation.of(VsrWorlds.swarm())
          .features("none")
          .time(Duration.ofSeconds(60))
          .faults("takeover");

  /** Runs random faults for the default duration of {@code quorate sim}. */
  private static final Simulation LONG_RANDOM_FAULTS =
      Simulation.of(VsrWorlds.swarm()).features("none").time(Duration.ofSeconds(60));

  @Override
  public List<MutantCase> mutants() {
    return QuorumMutants.with(VsrWorlds.swarm(), VsrScenariosTest.class, ownMutants());
  }

  private static List<MutantCase> ownMutants() {
    return List.of(
        named("complete a VSR recovery before it is durable")
            .replace("VsrLog", "recovering = !superblockDurable();", "recovering = false;")
            .failsTest(
                VsrScenariosTest.class,
                "aCompletedRecoverySurvivesAPowerFailure",
                "the recovery is durable"),
        named("keep a restored group in the first configuration term")
            .replace("GroupConfiguration", "if (view < VIEW_RANGE_SIZE ||", "if (true ||")
            .failsSeeds(QuorumMutants.disasters(VsrWorlds.swarm()), 1, 10, "no progress"),
        commitMarkerBelieved()
            .failsSeeds(LONG_RANDOM_FAULTS, 242, 150, "is excluded from the quorum"),
        // The target is the superblock's list of missing ops.
        named(
                "keep the target after a lost tail (rule: Ignore stored log metadata after lost"
                    + " writes)")
            .replace(
                "VsrLog",
                "entries.ignoreCommitMarker();",
                "entries.ignoreCommitMarker();\n      restoreTarget(found.target());")
            .failsTest(
                LostTruncationTest.class,
                "discardsTargetThatConflictsWithLog",
                "conflicts with the stored log"),
        commitMarkerBelieved()
            .failsTest(
                VsrScenariosTest.class,
                "aLostTruncationIsRepairedFromPeers",
                "is excluded from the quorum"),
        // A former primary sends its backups ops that it had truncated, but that reappeared because
        // its disk lost writes.
        named(
                "supply ops as the primary after a lost tail (rule: Ignore stored log metadata"
                    + " after lost writes)")
            .replace("VsrReplica", "log.isRecovering() && group.isPrimaryOf(log.view())", "false")
            .failsTest(
                LostTruncationTest.class,
                "recoveringPrimarySendsNoOpsInItsOwnView",
                "previously truncated ops"),
        named("let a learner wait for the primary of its own view")
            .replace("VsrReplica", "message instanceof Commit && !group.isVoter(self)", "false")
            .failsTest(
                MemberChangeTest.class,
                "learnerInALaterViewNotifiesThePrimary",
                "the notification of the primary"),
        MembershipMutants.compactPastSentSnapshot()
            .failsTest(
                StateTransferTest.class, "retainsLogAfterSentSnapshot", "first retained slot"),
        MembershipMutants.allVotersRemovedAtOnce()
            .failsTest(
                VsrScenariosTest.class, "theOnlyVoterIsReplaced", "the original voter is removed"),
        MembershipMutants.snapshotMembersIgnored()
            .failsTest(
                OpRepairTest.class,
                "snapshotRestoresCorruptConfiguration",
                "members after the snapshot"),
        named(
                "start a view with a stale configuration (rule: Repair damaged configuration"
                    + " ops before starting a view)")
            .replace("DoViewChangeCollector", "!log.membersUnread()", "true")
            .failsTest(OpRepairTest.class, "doesNotStartViewWithCorruptConfiguration", "StartView"),
        // Violates VRR §7.
        named(
                "do not ask the old voters (rule: Prepare no ops in the old configuration after"
                    + " a reconfiguration op)")
            .replace("Primary", "group.quorumValue(peers::match) >= at", "true")
            .failsTest(
                VsrScenariosTest.class,
                "nothingIsDecidedWithoutTheOldVoters",
                "without a quorum of the old voters"),
        // The new voters may lack committed ops (VRR §7).
        named(
                "do not ask the new voters (rule: Prepare no ops in the old configuration after"
                    + " a reconfiguration op)")
            .replace("Primary", "group.isReplicated(next, at, peers::match)", "true")
            .failsTest(
                VsrScenariosTest.class,
                "primaryStaysInItsViewUntilTheNewVotersHaveTheOp",
                "the primary's view"),
        // Violates VRR §7.
        committedByOldVoters(
                "prepare ops after a reconfiguration op (rule: Prepare no ops in the old"
                    + " configuration after a reconfiguration op)")
            .replace("Primary", "return log.nextVoters() == null;", "return true;")
            .replace("Primary", "Check.that(log.nextVoters() == null,", "Check.that(true,")
            .failsTest(
                VsrScenariosTest.class,
                "oldVotersPrepareNoOpsAfterReconfiguration",
                "without the committed"),
        // Violates VRR §7.
        named(
                "reconfigure before inherited ops are committed (rule: Commit ops from earlier"
                    + " views before serving reads)")
            .replace("LeaderCoordinator", " && rounds.readsEnabled()", "")
            .failsTest(MemberChangeTest.class, "reconfigurationWaitsForInheritedOps", "OVERLOADED"),
        named("wait for logs without announcing the view")
            .replace("ViewChange", "!isProposingView()", "false")
            .failsTest(
                VsrScenariosTest.class,
                "leaderThatCannotHearTheIntactCopyIsReplaced",
                "a new leader"),
        named("drop the late replies of a relay")
            .replace("SuccessorProbe", "lastRelay = relay;", "lastRelay = relay; reached.clear();")
            .failsTest(
                VsrScenariosTest.class,
                "probeForASuccessorAcceptsSlowReplies",
                "the primary hands over"),
        committedByOldVoters("commit a removal before it is stored")
            .failsTest(
                VsrScenariosTest.class,
                "committedRemovalSurvivesACrash",
                "the remaining voter leads"),
        OutboxMutants.effectsRunOnFollower().failsSeeds(RANDOM_FAULTS, 2, 30, ""),
        OutboxMutants.timersNotSaved().failsSeeds(RANDOM_FAULTS, 3, 30, ""),
        OutboxMutants.effectsNotSaved().failsSeeds(RANDOM_FAULTS, 3, 30, ""),
        named("let the only voter wait for a peer")
            .replace(
                "Replica",
                "quorumHolds(components.seat().self()::equals)",
                "quorumHolds(voter -> false)")
            .failsTest(
                VsrScenariosTest.class,
                "onlyVoterDoesNotWaitForAPeerToConnect",
                "the only voter leads"),
        named(
                "enter a later view within a lease (rule: Wait for lease expiry before entering"
                    + " a later view)")
            .replace(
                "VsrReplica",
                "if (viewChange.postponeViewIfLeaseActive(from, message, now)) {",
                "if (false) {")
            .failsTest(ReadTest.class, "leaseDelaysEnteringLaterView", "expected: 1L"),
        named("yield a view that a restart can still start")
            .replace("ViewChange", "leaseReads && log.lastNormalView() < log.view()", "false")
            .failsTest(ReadTest.class, "forfeitDoesNotEndALaterLease", "yields=true"),
        // Violates VRR §4.1 step 5.
        named(
                "commit before a quorum (rule: Count only acknowledgements from the current"
                    + " view)")
            .replace(
                "Primary",
                "long reached = group.quorumValue(peers::match);",
                "long reached = log.durable();")
            .failsSeeds(RANDOM_FAULTS, 2, 30, ""),
        named("truncate, then fetch (rule: Keep the old log until the new one is installed)")
            .replace(
                "LogInstaller",
                "    log.install(selected, lastCommonOp, loadedEntryAt(lastCommonOp));\n",
                """
                    long kept = Math.min(lastCommonOp, Math.max(log.commit(), selected.base()));
                    log.install(selected, kept, loadedEntryAt(kept));
                """)
            .failsSeeds(RANDOM_FAULTS, 2, 30, ""),
        named("acknowledge before sync (rule: Persist before responding)")
            .replace(
                "EntryLog",
                "out.persist(write, released);",
                "out.persist(write, List.of());\n    released.forEach(out::send);")
            .failsSeeds(RANDOM_FAULTS, 2, 30, ""),
        RuntimeMutants.noDedupe().failsSeeds(RANDOM_FAULTS, 4, 30, ""),
        named("forget a view (rule: Persist before responding)")
            .replace(
                "VsrLog",
                "    view = newView;\n    superblockChanged = true;",
                "    view = newView;")
            .failsSeeds(LEADER_CHURN, 1, 20, ""),
        named("do not persist the last normal view (rule: Persist before responding)")
            .replace(
                "VsrLog",
                "    lastNormalView = view;\n"
                    + "    superblockChanged = true;\n"
                    + "  }\n\n"
                    + "  private void truncateAfter",
                "    lastNormalView = view;\n  }\n\n  private void truncateAfter")
            .failsSeeds(LEADER_CHURN, 2, 20, "before persisting that state"),
        RuntimeMutants.joinedRound().failsSeeds(LEADER_CHURN, 6, 20, "stale read"),
        // Violates VRR §4.2 step 3.
        RuleMutants.without(Rule.LAST_NORMAL_VIEW)
            .failsTest(
                VsrScenariosTest.class, "shorterLogFromLaterViewWins", "was committed, but leader"),
        named(
                "ignore logs with commit-number 0 (rule: Compare logs by last normal view"
                    + " before length)")
            .replace(
                "LogSelector",
                "LogSummary log = longestLog(candidates);",
                """
                if (candidates.stream().anyMatch(each -> each.commit() > 0)) {
                      candidates.removeIf(each -> each.commit() == 0);
                    }
                    LogSummary log = longestLog(candidates);\
                """)
            .failsTest(
                VsrScenariosTest.class,
                "selectsLogOfBackupWithCommitNumberZero",
                "without the committed"),
        // Violates VRR §4.1 step 5.
        named(
                "ignore the view of a PrepareOk (rule: Count only acknowledgements from the"
                    + " current view)")
            .replace(
                "VsrReplica",
                "if (message.view() < log.view()) {",
                "if (message.view() < log.view() && !(message instanceof PrepareOk)) {")
            .replace("Primary", "op <= log.last(),", "true,")
            .replace("Primary", "localHash == null || localHash.equals(hash),", "true,")
            .failsTest(
                VsrScenariosTest.class,
                "delayedAckFromEarlierViewDoesNotCommit",
                "is not durable on a quorum of n1, n2, n3"),
        named("persist the view after sending (rule: Persist before responding)")
            .replace(
                "ViewChange",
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
                """)
            .failsTest(
                VsrScenariosTest.class,
                "staysInNewViewAfterDoViewChangeAndCrash",
                "before persisting that state"),
        named(
                "enter a view without a quorum (rule: Stay in the current view when voting for"
                    + " a view change)")
            .replace(
                "ViewChange",
                "proposeView(Math.max(proposedView, log.view() + 1), now, out);",
                "enter(log.view() + 1, \"on its own\", now, out);")
            .failsTest(
                VsrScenariosTest.class,
                "isolatedReplicaDoesNotDeposePrimary",
                "the view of the isolated replica"),
        named(
                "a recovering replica votes (rule: Do not count toward a quorum until log"
                    + " recovery completes)")
            .replace("VsrLog", "    return recovering;\n", "    return false;\n")
            .failsTest(
                VsrScenariosTest.class,
                "excludesReplicaUntilLostOpsAreRecovered",
                "without the committed"),
        // Violates VRR §4.3.
        named("a replica without its disk votes (rule: Recover a lost disk from a quorum)")
            .replace("VsrLog", "    return recovering;\n", "    return false;\n")
            .replace(
                "VsrReplica",
                "if (log.recoveryCounts().diskLost()) {\n      viewChange.updateRecoveryStatus",
                "if (log.isRecovering()) {\n      viewChange.updateRecoveryStatus")
            .failsTest(DiskLossRecoveryTest.class, "sendsOnlyRecoveryRequests", "Recovery"),
        RuntimeMutants.releaseBeforeSync()
            .failsTest(
                VsrScenariosTest.class,
                "followerCrashDuringSyncSendsNoAck",
                "before persisting that state"),
        // The primary may not have reported its last op yet.
        named(
                "end recovery with a snapshot (rule: Do not count toward a quorum until log"
                    + " recovery completes)")
            .replace(
                "PrimaryMessageHandler",
                "log.lastNormalView() == log.view() && (!log.isRecovering() ||"
                    + " recovery.hasInstalledLog());\n"
                    + "    SnapshotRef",
                "log.lastNormalView() == log.view();\n    SnapshotRef")
            .failsTest(RestartTest.class, "staleSnapshotDoesNotCompleteRecovery", "RECOVERING"),
        // Other replicas may be in a later view (VRR §4.3 step 3).
        named("recover after a single response (rule: Recover a lost disk from a quorum)")
            .replace(
                "DiskLossRecovery",
                "responses.size() >= group.quorums().viewChange()",
                "!responses.isEmpty()")
            .failsTest(DiskLossRecoveryTest.class, "requiresQuorumOfResponses", "RequestStartView"),
        // The original recovery protocol (VRR §4.3) does not prevent this.
        named(
                "count a DoViewChange from before a disk loss (rule: Assign a new recovery"
                    + " count to each recovery)")
            .replace("DoViewChangeCollector", "    dropOutdated(out);\n", "")
            .failsTest(
                DiskLossRecoveryTest.class,
                "ignoresDoViewChangeFromBeforeDiskLoss",
                "only one valid log"),
        named("stay primary without a quorum of the proposed voters")
            .replace("Primary", "voters.test(node)", "true")
            .failsTest(
                VsrScenariosTest.class,
                "leaderThatCannotReachTheNewVotersIsReplaced",
                "the other voters commit a write"),
        named("answer only the pings of the proposed voters")
            .replace(
                "quorum.RequestRouter",
                "healthy ? from",
                "healthy && log.configurations().current().has(from) ? from")
            .failsTest(
                VsrScenariosTest.class,
                "leaderThatCannotReachTheNewVotersIsReplaced",
                "the other voters commit a write"),
        named("multiply the backoff after late heartbeats")
            .replace("AdaptiveTimeout", "2.0 * limitNanos", "16 * limitNanos")
            .failsTest(
                ViewChangeTest.class,
                "lateHeartbeatsDoNotMultiplyTheBackoff",
                "the vote for the next view"),
        named("stay primary after being removed (rule: Step down when removed)")
            .replace("VsrReplica", "primary != null && !group.isMember(self)", "false")
            .failsTest(
                VsrScenariosTest.class,
                "removedPrimaryServesNoLeaseRead",
                "the removed primary leads"),
        committedByOldVoters(
                "ignore the members file (rule: Remember an applied configuration across"
                    + " restarts)")
            .replace("VsrReplica", "log.learnMembers(committed);", "")
            .failsTest(
                VsrScenariosTest.class,
                "remainingVoterDoesNotWaitForTheRemovedOne",
                "the remaining voter leads"),
        // The old voters that respond do not know that the change has been committed.
        named(
                "recover during a pending reconfiguration (rule: Delay recovery while the"
                    + " configuration may be obsolete)")
            .replace(
                "Primary", "isRoundAcknowledgedByHalf(next.voters(), requestRound + 1)", "true")
            .failsTest(
                VsrScenariosTest.class,
                "votersWithStaleConfigurationCannotCompleteRecovery",
                "decreased to"),
        named("keep answers of earlier voters (rule: Count only responses from current voters)")
            .replace(
                "DiskLossRecovery",
                "recoveryCount = firstView + 1;\n      responses.clear();",
                "recoveryCount = firstView + 1;")
            .failsTest(
                DiskLossRecoveryTest.class,
                "discardsResponsesAfterReconfiguration",
                "requests after one response"),
        // The voters of a previous configuration may already have granted the count.
        named("reuse a recovery count (rule: Count only responses from current voters)")
            .replace("DiskLossRecovery", "recoveryCount = firstView + 1;", "")
            .failsTest(
                DiskLossRecoveryTest.class,
                "usesHigherRecoveryCountAfterReconfiguration",
                "greater than"),
        // After a restart during recovery, a peer may already have recorded a higher count.
        named(
                "forget the requested recovery count (rule: Assign a new recovery count to each"
                    + " recovery)")
            .replace(
                "DiskLossRecovery",
                "recoveryCount = recoveryCounts.numberOf(group.self()) + 1;",
                "recoveryCount = 1;")
            .failsTest(
                DiskLossRecoveryTest.class, "usesHigherRecoveryCountAfterRestart", "greater than"),
        named("nack a corrupt slot (rule: Never nack a damaged op)")
            .replace(
                "VsrMessage",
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
                """)
            .failsTest(
                VsrScenariosTest.class, "twoCorruptCopiesBlockViewChange", "without the committed"),
        RuntimeMutants.readWithoutRound()
            .failsTest(VsrScenariosTest.class, "deposedPrimaryServesNoStaleRead", "stale read"),
        named(
                "serve a read before inherited ops are committed (rule: Commit ops from earlier"
                    + " views before serving reads)")
            .replace("Primary", "if (log.commit() >= lastInheritedOp) {", "if (true) {")
            .failsTest(
                VsrScenariosTest.class,
                "newPrimaryCommitsInheritedOpsBeforeServingReads",
                "stale read"));
  }

  /**
   * Returns a mutant that commits a change of the voters in the old view, as earlier releases do.
   * Some other bugs show only together with this one.
   */
  private static SourceMutant committedByOldVoters(String name) {
    return named(name)
        .replace(
            "Primary",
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
        .replace("VsrLog", "entries.ignoreCommitMarker();", "");
  }
}
