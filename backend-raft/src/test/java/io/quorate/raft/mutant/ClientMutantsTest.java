// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import static io.quorate.sim.mutant.MutantCase.story;
import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.core.runtime.apply.QueryExecutor;
import io.quorate.raft.scenario.DamagedLogScenariosTest;
import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantCase.Worlds;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks that simulations detect bugs injected into the client. Testing on Raft is sufficient,
 * because all backends share the same client.
 */
final class ClientMutantsTest implements MutantSuite {
  private static final String FAILURES = "io.quorate.core.client.SessionFailureHandler";
  private static final String NONCES = "io.quorate.core.runtime.replica.SessionNonceChecker";
  private static final String DETECTOR = "io.quorate.core.quorum.BlockedLeaderDetector";
  private static final String COORDINATOR = "io.quorate.core.quorum.LeaderCoordinator";
  private static final String APPLIED = "was reported as not applied, but took effect";
  private static final String READS = "io.quorate.core.quorum.ForwardedReads";

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        // An earlier attempt may have been applied.
        swarm(
            named("fail a session command after one rejection")
                .replace(
                    FAILURES,
                    "call.unresolvedSends == 0 || ++call.rejections >= replicas",
                    "++call.rejections > 0")
                .replace(
                    "io.quorate.core.client.PendingSessionCommand",
                    "ClientErrorMapper.afterUnansweredAttempt(refusal)",
                    "ClientErrorMapper.ofCommand(refusal)"),
            4,
            APPLIED),
        swarm(
            named("fail an idempotent command after one rejection")
                .replace(
                    "io.quorate.core.client.RetryingCall",
                    "notApplied && unresolved > 0;",
                    "false;"),
            19,
            APPLIED),
        // Another client can resubmit the command with its retry ticket.
        swarm(
            named("report a command with a ticket as not applied")
                .replace("io.quorate.core.client.ClientSession", "call.hasRetryTicket = true;", ""),
            3,
            APPLIED),
        // A command is skipped when another client resubmits a later command of the same session
        // with a retry ticket.
        story(
            named("report a skipped command as applied")
                .replace(
                    FAILURES,
                    "onResponse(sequence, null, ClientErrorMapper.ofCommand(refusal));",
                    """
                    onResponse(sequence, null, ClientErrorMapper.ofCommand(
                        refusal.code() == RefusalCode.STALE_SEQUENCE
                            ? Refusal.of(RefusalCode.RESULT_DROPPED, refusal.text())
                            : refusal));
                    """),
            SkippedCommandTest.class,
            "aSkippedCommandIsNotReportedAsApplied",
            "ResultDropped"),
        new MutantCase(
            named("serve a client that has seen a later index")
                .replace("io.quorate.core.client.ClientHistoryCheck", "seenIndex == 0 ?", "true ?"),
            new Worlds(Rollbacks.class, 1, 100),
            "got index"),
        // A rollback may have given the session id to another client.
        new MutantCase(
            named("ignore the nonce of a session")
                .replace(NONCES, "return Verdict.REUSED;", "return Verdict.SAFE;"),
            new Worlds(Rollbacks.class, 1, 100),
            "was acknowledged with the result of"),
        new MutantCase(
            named("log commands of a session that is not applied yet")
                .replace(NONCES, "applied ? Verdict.SAFE : Verdict.UNKNOWN", "Verdict.SAFE"),
            new Worlds(Rollbacks.class, 21, 300),
            "rolled back"),
        // The refused command blocks its session.
        story(
            named("retry commands on full disks")
                .replace(
                    "io.quorate.core.client.RefusalAction",
                    "DISK_FULL -> SKIP",
                    "DISK_FULL -> THROTTLE"),
            RaftScenariosTest.class,
            "deletesPassRefusedCommandsOnFullDisks",
            "deletes behind refused commands"),
        story(
            named("drop the reply to a read index request that was retried")
                .replace(READS, "replyId > requestId", "replyId != requestId"),
            RaftScenariosTest.class,
            "distantFollowerServesReads",
            "reads on the distant follower"),
        story(
            named("keep the read timeout below the round trip")
                .replace(READS, "slow |= timedOut;", ""),
            RaftScenariosTest.class,
            "distantFollowerServesReads",
            "reads on the distant follower"),
        story(
            named("keep leading with a quorum that cannot write")
                .replace(COORDINATOR, "probe.poll(now, out)", "null"),
            RaftScenariosTest.class,
            "leaderThatDependsOnABrokenDiskIsReplaced",
            "a new leader"),
        story(
            named("count the leader's own full disk as working")
                .replace(DETECTOR, "!fullDisks.quorumHasSpace()", "false")
                .replace(DETECTOR, "fullDisks.isFull(self)", "false"),
            RaftScenariosTest.class,
            "fullLeaderThatIsCutOffFromAFollowerIsReplaced",
            "a new leader"),
        story(
            named("transfer leadership to a successor without a quorum")
                .replace(COORDINATOR, "probe.poll(now, out)", "followers.bestSuccessor(now)"),
            RaftScenariosTest.class,
            "bareQuorumWithABrokenDiskServesReads",
            "the leader of a bare quorum"),
        story(
            named("blame the leader for full disks that no successor can avoid")
                .replace(DETECTOR, "&& !canCommit(now)", "&& (noSpace || !canCommit(now))")
                .replace(
                    DETECTOR,
                    "reached.stream().anyMatch(log.configurations().current()::isVoter)",
                    "true"),
            RaftScenariosTest.class,
            "fullAndRecoveringVotersCauseNoTransfers",
            "all leaders"),
        story(
            named("blame a follower for the leader's damaged entry")
                .replace(DETECTOR, "!needsDamagedEntry(follower)", "true"),
            RaftScenariosTest.class,
            "leaderThatCannotHearTheIntactCopyIsReplaced",
            "a new leader"),
        story(
            named("let a damaged leader campaign before the others")
                .replace(
                    "io.quorate.raft.protocol.RaftReplica", "elections.yieldElection(now);", ""),
            RaftScenariosTest.class,
            "leaderThatCannotHearTheIntactCopyIsReplaced",
            "a new leader"),
        story(
            named("probe only the best successor of a leader")
                .replace(
                    "io.quorate.core.quorum.SuccessorProbe", "(last + 1) % successors.size()", "0"),
            RaftScenariosTest.class,
            "leaderThatCannotHearTheIntactCopyIsReplaced",
            "a new leader"),
        story(
            named("let a damaged leader yield without a successor")
                .replace(COORDINATOR, "probe.hasSucceeded()", "true"),
            DamagedLogScenariosTest.class,
            "damagedLeaderWithoutASuccessorCampaignsPromptly",
            "it leads again"),
        story(
            named("keep the backoff after an election")
                .replace(
                    "io.quorate.raft.protocol.election.LeaderElection",
                    "timedOutCampaigns = 0;\n    state.transitionTo",
                    "state.transitionTo"),
            DamagedLogScenariosTest.class,
            "damagedLeaderWithoutASuccessorCampaignsPromptly",
            "it leads again"),
        swarm(
            named("retry submitAs")
                .replace(
                    "io.quorate.core.client.LogClient",
                    "RetryingCall.Kind.COMMAND_ONCE",
                    "RetryingCall.Kind.COMMAND"),
            4,
            ""),
        swarm(
            named("do not report missing events after loading a snapshot")
                .replace(
                    "io.quorate.core.events.EventRingBuffer", "droppedThrough = lastDropped;", ""),
            11,
            "the watch"),
        swarm(
            named("omit the events from snapshots")
                .replace("io.quorate.core.apply.Applier", "events.snapshot()", "null"),
            148,
            "events behind (retention limit"),
        story(
            named("run reads for a connection that is backed up")
                .replace(QueryExecutor.class, "slowReaders.mustWait(call.sink())", "false"),
            RaftScenariosTest.class,
            "readsWaitForTheirConnection",
            "backed up"),
        story(
            named("run expired reads")
                .replace(QueryExecutor.class, "if (isExpired(call))", "if (false)"),
            RaftScenariosTest.class,
            "expiredReadsDoNotRun",
            "expired reads"));
  }

  static final class Rollbacks implements LongFunction<@Nullable String> {
    private final Simulation simulation =
        Simulation.of(RaftSimBackendFactory.backend())
            .features("rollback")
            .faults("none")
            .time(Duration.ofMillis(100));

    @Override
    public @Nullable String apply(long seed) {
      return simulation.seed(seed).run().failure();
    }
  }

  private static MutantCase swarm(SourceMutant mutant, long firstSeed, String found) {
    return new MutantCase(
        mutant, new Worlds(MutantSimulations.RandomFaults.class, firstSeed, 1_000), found);
  }
}
