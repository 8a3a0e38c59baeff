// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;

/** Checks that the sleep scenarios detect missed wake-ups and extended leases. */
final class SleepMutantsTest implements MutantSuite {
  private static final String CORE = "io.quorate.core.runtime.loop.SleepingCore";

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        MutantCase.story(
            SourceMutant.named("step down while responses are queued")
                .replace(CORE, "throttle.excuseLatePeers(core, nowNanos);", ""),
            RaftScenariosTest.class,
            "queueingInCongestedProcessesChangesNoRole",
            "role changes"),
        MutantCase.story(
            SourceMutant.named("count a sleep as silence")
                .replace(CORE, "throttle.onContact(partner, atNanos);", ""),
            RaftScenariosTest.class,
            "queueingInCongestedProcessesChangesNoRole",
            "role changes"),
        MutantCase.story(
            SourceMutant.named("presume a peer down between two heartbeats")
                .replace(CORE, "peer.silentNanos() / 2 < tickNanos", "false"),
            RaftScenariosTest.class,
            "anUnmonitoredPeerIsNotLeftOutBetweenRareHeartbeats",
            "Sleep"),
        MutantCase.story(
            SourceMutant.named("halt without waking the peers")
                .replace("io.quorate.core.runtime.replica.Replica", "wakePeers();", ""),
            RaftScenariosTest.class,
            "aLeaderThatHaltsWithoutAnotherTurnWakesItsFollowers",
            "a new leader"),
        MutantCase.story(
            SourceMutant.named("wake without allowing for a round trip")
                .replace(CORE, "nowNanos + roundTripNanos", "nowNanos"),
            RaftScenariosTest.class,
            "wakingOnSlowLinksChangesNoRole",
            "role changes"),
        MutantCase.story(
            SourceMutant.named("queue Sleep behind log entries")
                .replace("io.quorate.core.sleep.SleepMessage", "return true;", "return false;"),
            RaftScenariosTest.class,
            "fallingAsleepOnCongestedLinksChangesNoRole",
            "role changes"),
        MutantCase.story(
            SourceMutant.named("pace a leader with a task")
                .replace(CORE, "hasLeaderTask = true;", ""),
            RaftScenariosTest.class,
            "aLeaderWithATaskStepsDownWithoutPacing",
            "steps down"),
        MutantCase.story(
            SourceMutant.named("keep campaigning without connections")
                .replace(
                    "io.quorate.core.runtime.loop.TickThrottle",
                    "ISOLATED_AFTER_TICKS = 8",
                    "ISOLATED_AFTER_TICKS = 1_000_000"),
            RaftScenariosTest.class,
            "aReplicaWithoutConnectionsIsQuietUntilAPeerReturns",
            "messages in a minute"),
        MutantCase.story(
            SourceMutant.named("ignore the length of a gap")
                .replace(
                    "io.quorate.core.sleep.CongestionDetector", "GAP_FACTOR = 4", "GAP_FACTOR = 0"),
            RaftScenariosTest.class,
            "longQueuesAfterAStallChangeNoRole",
            "role changes"),
        MutantCase.story(
            SourceMutant.named("repeat verification requests during congestion")
                .replace("io.quorate.core.verify.PeerVerificationState", " || congested", ""),
            RaftScenariosTest.class,
            "aCongestedLeaderSendsFewRetries",
            "messages"),
        MutantCase.story(
            SourceMutant.named("wake all groups after a pause")
                .replace(
                    CORE, "throttle.isOverloadedOrPaused(nowNanos - sleepUntilNanos)", "false"),
            RaftScenariosTest.class,
            "timersThatExpireDuringAPauseWakeNoReplica",
            "messages after the pause"),
        MutantCase.story(
            SourceMutant.named("ignore an overdue process")
                .replace(CORE, "overdue.add(late.peer());", ""),
            RaftScenariosTest.class,
            "aHungSleepingLeaderIsReplacedAndLaterFollows",
            "a new leader"),
        MutantCase.story(
            SourceMutant.named("ignore a closed connection")
                .replace(CORE, "partners.remove(lost.peer());", ""),
            RaftScenariosTest.class,
            "aKilledSleepingLeaderIsReplaced",
            "a new leader"),
        MutantCase.story(
            SourceMutant.named("ignore a member that returns")
                .replace(CORE, "peerReturned |= isLeader() || partners.contains(peer);", ""),
            RaftScenariosTest.class,
            "aSleepingLeaderUpdatesALearnerThatReturns",
            "catches up"),
        MutantCase.story(
            SourceMutant.named("stay awake while a dead voter blocks a recovery")
                .replace(
                    "io.quorate.raft.protocol.RaftReplica", "|| recovery.isBlocked(reachable)", ""),
            RaftScenariosTest.class,
            "aGroupSleepsUntilTheVoterThatBlocksARecoveryReturns",
            "the group sleeps"),
        MutantCase.story(
            SourceMutant.named("sleep through the return of a voter that blocks a recovery")
                .replace(CORE, "peerReturned |= isRecovering();", ""),
            RaftScenariosTest.class,
            "aRecoveringReplicaWakesWhenItReachesTheVoterThatBlocksIt",
            "n5 recovers"),
        MutantCase.story(
            SourceMutant.named("follow without a slow heartbeat")
                .replace(CORE, "nowNanos + FOLLOWER_TIMEOUT_NANOS", "NEVER"),
            RaftScenariosTest.class,
            "theSlowHeartbeatRevealsALeaderThatHangsInALiveProcess",
            "a new leader"),
        MutantCase.story(
            SourceMutant.named("wake without the followers")
                .replace(CORE, "sendToPartners(new SleepMessage.Wake());", ""),
            RaftScenariosTest.class,
            "aLeaderThatWakesRestartsTheTimersOfItsFollowers",
            "a new leader"),
        MutantCase.story(
            SourceMutant.named("pace a group with a caller")
                .replace(CORE, "callerWaiting = true;", ""),
            RaftScenariosTest.class,
            "electionsArePacedUnlessACallerWaits",
            "the write succeeds"),
        MutantCase.story(
            SourceMutant.named("sleep through a session expiry")
                .replace(
                    "io.quorate.core.runtime.loop.SessionExpirer",
                    "isLeader ? remainingNanos",
                    "false ? remainingNanos"),
            RaftScenariosTest.class,
            "timersFireAndSessionsExpireDuringSleep",
            "the session expires"),
        MutantCase.story(
            SourceMutant.named("extend the lease by a process heartbeat")
                .replace(
                    "io.quorate.core.quorum.HeartbeatScheduler",
                    "follower.markAlive(atNanos);",
                    "follower.markAlive(atNanos); rounds.startRound(0, atNanos);"
                        + " rounds.confirm(round(), null);"),
            RaftScenariosTest.class,
            "anIsolatedSleepingLeaderServesNoStaleLeaseRead",
            "stale read"));
  }
}
