// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import io.quorate.raft.scenario.DamagedLogScenariosTest;
import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.ClientMutants;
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
  private static final String APPLIED = "was reported as not applied, but took effect";
  private static final String READS = "io.quorate.core.quorum.ForwardedReads";

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        swarm(ClientMutants.sessionIgnoresOpenAttempt(), 4, APPLIED),
        swarm(ClientMutants.oneShotIgnoresOpenAttempt(), 19, APPLIED),
        swarm(ClientMutants.ticketIgnored(), 3, APPLIED),
        MutantCase.story(
            ClientMutants.skippedIsApplied(),
            SkippedCommandTest.class,
            "aSkippedCommandIsNotReportedAsApplied",
            "ResultDropped"),
        new MutantCase(
            ClientMutants.nonceIgnored(),
            new Worlds(Rollbacks.class, 1, 100),
            "was acknowledged with the result of"),
        new MutantCase(
            ClientMutants.unknownSessionTrusted(),
            new Worlds(Rollbacks.class, 21, 300),
            "rolled back"),
        MutantCase.story(
            ClientMutants.fullDiskRetried(),
            RaftScenariosTest.class,
            "deletesPassRefusedCommandsOnFullDisks",
            "deletes behind refused commands"),
        MutantCase.story(
            SourceMutant.named("drop the reply to a read index request that was retried")
                .replace(READS, "replyId > requestId", "replyId != requestId"),
            RaftScenariosTest.class,
            "distantFollowerServesReads",
            "reads on the distant follower"),
        MutantCase.story(
            SourceMutant.named("keep the read timeout below the round trip")
                .replace(READS, "slow |= timedOut;", ""),
            RaftScenariosTest.class,
            "distantFollowerServesReads",
            "reads on the distant follower"),
        MutantCase.story(
            SourceMutant.named("keep leading with a quorum that cannot write")
                .replace(
                    "io.quorate.core.quorum.LeaderCoordinator", "probe.poll(now, out)", "null"),
            RaftScenariosTest.class,
            "leaderThatDependsOnABrokenDiskIsReplaced",
            "a new leader"),
        MutantCase.story(
            SourceMutant.named("count the leader's own full disk as working")
                .replace(
                    "io.quorate.core.quorum.BlockedLeaderDetector",
                    "!fullDisks.quorumHasSpace()",
                    "false")
                .replace(
                    "io.quorate.core.quorum.BlockedLeaderDetector",
                    "fullDisks.isFull(self)",
                    "false"),
            RaftScenariosTest.class,
            "fullLeaderThatIsCutOffFromAFollowerIsReplaced",
            "a new leader"),
        MutantCase.story(
            SourceMutant.named("transfer leadership to a successor without a quorum")
                .replace(
                    "io.quorate.core.quorum.LeaderCoordinator",
                    "probe.poll(now, out)",
                    "followers.bestSuccessor(now)"),
            RaftScenariosTest.class,
            "bareQuorumWithABrokenDiskServesReads",
            "the leader of a bare quorum"),
        MutantCase.story(
            SourceMutant.named("blame the leader for full disks that no successor can avoid")
                .replace(
                    "io.quorate.core.quorum.BlockedLeaderDetector",
                    "&& !canCommit(now)",
                    "&& (noSpace || !canCommit(now))")
                .replace(
                    "io.quorate.core.quorum.BlockedLeaderDetector",
                    "reached.stream().anyMatch(log.configurations().current()::isVoter)",
                    "true"),
            RaftScenariosTest.class,
            "fullAndRecoveringVotersCauseNoTransfers",
            "all leaders"),
        MutantCase.story(
            SourceMutant.named("blame a follower for the leader's damaged entry")
                .replace(
                    "io.quorate.core.quorum.BlockedLeaderDetector",
                    "!needsDamagedEntry(follower)",
                    "true"),
            RaftScenariosTest.class,
            "leaderThatCannotHearTheIntactCopyIsReplaced",
            "a new leader"),
        MutantCase.story(
            SourceMutant.named("let a damaged leader campaign before the others")
                .replace(
                    "io.quorate.raft.protocol.RaftReplica", "elections.yieldElection(now);", ""),
            RaftScenariosTest.class,
            "leaderThatCannotHearTheIntactCopyIsReplaced",
            "a new leader"),
        MutantCase.story(
            SourceMutant.named("probe only the best successor of a leader")
                .replace(
                    "io.quorate.core.quorum.SuccessorProbe", "(last + 1) % successors.size()", "0"),
            RaftScenariosTest.class,
            "leaderThatCannotHearTheIntactCopyIsReplaced",
            "a new leader"),
        MutantCase.story(
            SourceMutant.named("let a damaged leader yield without a successor")
                .replace(
                    "io.quorate.core.quorum.LeaderCoordinator", "probe.hasSucceeded()", "true"),
            DamagedLogScenariosTest.class,
            "damagedLeaderWithoutASuccessorCampaignsPromptly",
            "it leads again"),
        MutantCase.story(
            SourceMutant.named("keep the backoff after an election")
                .replace(
                    "io.quorate.raft.protocol.election.LeaderElection",
                    "timedOutCampaigns = 0;\n    state.transitionTo",
                    "state.transitionTo"),
            DamagedLogScenariosTest.class,
            "damagedLeaderWithoutASuccessorCampaignsPromptly",
            "it leads again"),
        swarm(ClientMutants.epochCommandRetried(), 4, ""),
        swarm(ClientMutants.eventsSilentlyLost(), 11, "the watch"),
        swarm(ClientMutants.eventsNotSaved(), 148, "events behind (retention limit"));
  }

  static final class Rollbacks implements LongFunction<@Nullable String> {
    private final Simulation simulation =
        Simulation.of(RaftSimBackendFactory.backend())
            .features("rollback")
            .faults("none")
            .level(1)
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
