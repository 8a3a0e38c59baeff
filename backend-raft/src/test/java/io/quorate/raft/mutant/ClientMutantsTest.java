// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.core.runtime.apply.QueryExecutor;
import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.time.Duration;
import java.util.List;

/**
 * Checks that simulations detect bugs injected into the client. Testing on Raft is sufficient,
 * because all backends share the same client.
 */
final class ClientMutantsTest implements MutantSuite {
  private static final String APPLIED = "was reported as not applied, but took effect";

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        // An earlier attempt may have been applied.
        named("fail a session command after one rejection")
            .replace(
                "SessionFailureHandler",
                "call.unresolvedSends == 0 || ++call.rejections >= replicas",
                "++call.rejections > 0")
            .replace(
                "PendingCall",
                "ClientErrorMapper.afterUnansweredAttempt(refusal)",
                "ClientErrorMapper.ofCommand(refusal)")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 4, 1_000, APPLIED),
        named("fail an idempotent command after one rejection")
            .replace(
                "RetryingCall",
                "failure = errorOf(refusal);",
                "failure = kind == CallKind.COMMAND ? ClientErrorMapper.ofCommand(refusal) :"
                    + " errorOf(refusal);")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 19, 1_000, APPLIED),
        // Another client can resubmit the command with its retry ticket.
        named("report a command with a ticket as not applied")
            .replace("ClientSession", "call.hasRetryTicket = true;", "")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 3, 1_000, APPLIED),
        // A command is skipped when another client resubmits a later command of the same session
        // with a retry ticket.
        named("report a skipped command as applied")
            .replace(
                "SessionFailureHandler",
                "onResponse(sequence, null, ClientErrorMapper.ofCommand(refusal));",
                """
                onResponse(sequence, null, ClientErrorMapper.ofCommand(
                    refusal.code() == RefusalCode.STALE_SEQUENCE
                        ? Refusal.of(RefusalCode.RESULT_DROPPED, refusal.text())
                        : refusal));
                """)
            .failsTest(
                SkippedCommandTest.class, "aSkippedCommandIsNotReportedAsApplied", "ResultDropped"),
        named("serve a client that has seen a later index")
            .replace("ClientHistoryCheck", "seenIndex == 0 ?", "true ?")
            .failsSeeds(ROLLBACKS, 1, 100, "got index"),
        // A rollback may have given the session id to another client.
        named("ignore the nonce of a session")
            .replace("SessionNonceChecker", "return Verdict.REUSED;", "return Verdict.SAFE;")
            .failsSeeds(ROLLBACKS, 1, 100, "was acknowledged with the result of"),
        named("log commands of a session that is not applied yet")
            .replace(
                "SessionNonceChecker", "applied ? Verdict.SAFE : Verdict.UNKNOWN", "Verdict.SAFE")
            .failsSeeds(ROLLBACKS, 21, 300, "rolled back"),
        // The refused command blocks its session.
        named("retry commands on full disks")
            .replace("RefusalAction", "DISK_FULL -> SKIP", "DISK_FULL -> THROTTLE")
            .failsTest(
                RaftScenariosTest.class,
                "deletesPassRefusedCommandsOnFullDisks",
                "deletes behind refused commands"),
        named("drop the reply to a read index request that was retried")
            .replace("ForwardedReads", "replyId > requestId", "replyId != requestId")
            .failsTest(
                RaftScenariosTest.class,
                "distantFollowerServesReads",
                "reads on the distant follower"),
        named("keep the read timeout below the round trip")
            .replace("ForwardedReads", "slow |= timedOut;", "")
            .failsTest(
                RaftScenariosTest.class,
                "distantFollowerServesReads",
                "reads on the distant follower"),
        named("keep leading with a quorum that cannot write")
            .replace("LeaderCoordinator", "probe.poll(now, out)", "null")
            .failsTest(
                RaftScenariosTest.class,
                "leaderThatDependsOnABrokenDiskIsReplaced",
                "a new leader"),
        named("count the leader's own full disk as working")
            .replace("BlockedLeaderDetector", "!fullDisks.quorumHasSpace()", "false")
            .replace("BlockedLeaderDetector", "fullDisks.isFull(self)", "false")
            .failsTest(
                RaftScenariosTest.class,
                "fullLeaderThatIsCutOffFromAFollowerIsReplaced",
                "a new leader"),
        named("transfer leadership to a successor without a quorum")
            .replace("LeaderCoordinator", "probe.poll(now, out)", "followers.bestSuccessor(now)")
            .failsTest(
                RaftScenariosTest.class,
                "bareQuorumWithABrokenDiskServesReads",
                "the leader of a bare quorum"),
        named("blame the leader for full disks that no successor can avoid")
            .replace(
                "BlockedLeaderDetector", "&& !canCommit(now)", "&& (noSpace || !canCommit(now))")
            .replace(
                "BlockedLeaderDetector",
                "reached.stream().anyMatch(log.configurations().current()::isVoter)",
                "true")
            .failsTest(
                RaftScenariosTest.class, "fullAndRecoveringVotersCauseNoTransfers", "all leaders"),
        named("blame a follower for the leader's damaged entry")
            .replace("BlockedLeaderDetector", "!needsDamagedEntry(follower)", "true")
            .failsTest(
                RaftScenariosTest.class,
                "leaderThatCannotHearTheIntactCopyIsReplaced",
                "a new leader"),
        named("let a damaged leader campaign before the others")
            .replace("RaftReplica", "elections.yieldElection(now);", "")
            .failsTest(
                RaftScenariosTest.class,
                "leaderThatCannotHearTheIntactCopyIsReplaced",
                "a new leader"),
        named("probe only the best successor of a leader")
            .replace("SuccessorProbe", "(last + 1) % successors.size()", "0")
            .failsTest(
                RaftScenariosTest.class,
                "leaderThatCannotHearTheIntactCopyIsReplaced",
                "a new leader"),
        named("let a damaged leader yield without a successor")
            .replace("LeaderCoordinator", "probe.hasSucceeded()", "true")
            .failsTest(
                RaftScenariosTest.class,
                "damagedLeaderWithoutASuccessorCampaignsPromptly",
                "it leads again"),
        named("keep the backoff after an election")
            .replace(
                "election.LeaderElection",
                "timedOutCampaigns = 0;\n    state.transitionTo",
                "state.transitionTo")
            .failsTest(
                RaftScenariosTest.class,
                "damagedLeaderWithoutASuccessorCampaignsPromptly",
                "it leads again"),
        named("retry submitAs")
            .replace("LogClient", "CallKind.COMMAND_ONCE", "CallKind.COMMAND")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 4, 1_000, ""),
        named("do not report missing events after loading a snapshot")
            .replace("EventRingBuffer", "droppedThrough = lastDropped;", "")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 11, 1_000, "the watch"),
        named("omit the events from snapshots")
            .replace("Applier", "events.snapshot()", "null")
            .failsSeeds(
                MutantSimulations.RANDOM_FAULTS, 148, 1_000, "events behind (retention limit"),
        named("run reads for a connection that is backed up")
            .replace(QueryExecutor.class, "slowReaders.mustWait(call.sink())", "false")
            .failsTest(RaftScenariosTest.class, "readsWaitForTheirConnection", "backed up"),
        named("run expired reads")
            .replace(QueryExecutor.class, "recentNanos - call.deadlineNanos() > 0", "false")
            .failsTest(RaftScenariosTest.class, "expiredReadsDoNotRun", "expired reads"));
  }

  private static final Simulation ROLLBACKS =
      Simulation.of(RaftSimBackendFactory.backend())
          .features("rollback")
          .faults("none")
          .time(Duration.ofMillis(100));
}
