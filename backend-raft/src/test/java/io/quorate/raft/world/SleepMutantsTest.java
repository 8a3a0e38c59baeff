// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.List;

/** Checks that the sleep scenarios detect missed wake-ups and extended leases. */
final class SleepMutantsTest implements MutantSuite {
  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("step down while responses are queued")
            .replace("SleepingCore", "throttle.excuseLatePeers(core, nowNanos);", "")
            .failsTest(
                RaftScenariosTest.class,
                "queueingInCongestedProcessesChangesNoRole",
                "role changes"),
        named("count a sleep as silence")
            .replace("SleepingCore", "throttle.onContact(partner, atNanos);", "")
            .failsTest(
                RaftScenariosTest.class,
                "queueingInCongestedProcessesChangesNoRole",
                "role changes"),
        named("presume a peer down between two heartbeats")
            .replace("SleepingCore", "peer.silentNanos() / 2 < tickNanos", "false")
            .failsTest(
                RaftScenariosTest.class,
                "anUnmonitoredPeerIsNotLeftOutBetweenRareHeartbeats",
                "Sleep"),
        named("halt without waking the peers")
            .replace("Replica", "wakePeers();", "")
            .failsTest(
                RaftScenariosTest.class,
                "aLeaderThatHaltsWithoutAnotherTurnWakesItsFollowers",
                "a new leader"),
        named("wake without allowing for a round trip")
            .replace("SleepingCore", "nowNanos + roundTripNanos", "nowNanos")
            .failsTest(RaftScenariosTest.class, "wakingOnSlowLinksChangesNoRole", "role changes"),
        named("queue Sleep behind log entries")
            .replace("SleepMessage", "return true;", "return false;")
            .failsTest(
                RaftScenariosTest.class,
                "fallingAsleepOnCongestedLinksChangesNoRole",
                "role changes"),
        named("pace a leader with a task")
            .replace("SleepingCore", "hasLeaderTask = true;", "")
            .failsTest(
                RaftScenariosTest.class, "aLeaderWithATaskStepsDownWithoutPacing", "steps down"),
        named("keep campaigning without connections")
            .replace("TickThrottle", "ISOLATED_AFTER_TICKS = 8", "ISOLATED_AFTER_TICKS = 1_000_000")
            .failsTest(
                RaftScenariosTest.class,
                "aReplicaWithoutConnectionsIsQuietUntilAPeerReturns",
                "messages in a minute"),
        named("ignore the length of a gap")
            .replace("CongestionDetector", "GAP_FACTOR = 4", "GAP_FACTOR = 0")
            .failsTest(
                RaftScenariosTest.class, "longQueuesAfterAStallChangeNoRole", "role changes"),
        named("repeat verification requests during congestion")
            .replace("PeerVerificationState", " || congested", "")
            .failsTest(RaftScenariosTest.class, "aCongestedLeaderSendsFewRetries", "messages"),
        named("wake all groups after a pause")
            .replace(
                "SleepingCore",
                "throttle.isOverloadedOrPaused(nowNanos - sleepUntilNanos)",
                "false")
            .failsTest(
                RaftScenariosTest.class,
                "timersThatExpireDuringAPauseWakeNoReplica",
                "messages after the pause"),
        named("ignore an overdue process")
            .replace("SleepingCore", "overdue.add(late.peer());", "")
            .failsTest(
                RaftScenariosTest.class,
                "aHungSleepingLeaderIsReplacedAndLaterFollows",
                "a new leader"),
        named("ignore a closed connection")
            .replace("SleepingCore", "partners.remove(lost.peer());", "")
            .failsTest(RaftScenariosTest.class, "aKilledSleepingLeaderIsReplaced", "a new leader"),
        named("ignore a member that returns")
            .replace("SleepingCore", "peerReturned |= isLeader() || partners.contains(peer);", "")
            .failsTest(
                RaftScenariosTest.class, "aSleepingLeaderUpdatesALearnerThatReturns", "catches up"),
        named("stay awake while a dead voter blocks a recovery")
            .replace("RaftReplica", "|| recovery.isBlocked(reachable)", "")
            .failsTest(
                RaftScenariosTest.class,
                "aGroupSleepsUntilTheVoterThatBlocksARecoveryReturns",
                "the group sleeps"),
        named("sleep through the return of a voter that blocks a recovery")
            .replace("SleepingCore", "peerReturned |= isRecovering();", "")
            .failsTest(
                RaftScenariosTest.class,
                "aRecoveringReplicaWakesWhenItReachesTheVoterThatBlocksIt",
                "n5 recovers"),
        named("follow without a slow heartbeat")
            .replace("SleepingCore", "nowNanos + FOLLOWER_TIMEOUT_NANOS", "NEVER")
            .failsTest(
                RaftScenariosTest.class,
                "theSlowHeartbeatRevealsALeaderThatHangsInALiveProcess",
                "a new leader"),
        named("wake without the followers")
            .replace("SleepingCore", "sendToPartners(new SleepMessage.Wake());", "")
            .failsTest(
                RaftScenariosTest.class,
                "aLeaderThatWakesRestartsTheTimersOfItsFollowers",
                "a new leader"),
        named("pace a group with a caller")
            .replace("SleepingCore", "callerWaiting = true;", "")
            .failsTest(
                RaftScenariosTest.class,
                "electionsArePacedUnlessACallerWaits",
                "the write succeeds"),
        named("sleep through a session expiry")
            .replace("SessionExpirer", "isLeader ? remainingNanos", "false ? remainingNanos")
            .failsTest(
                RaftScenariosTest.class,
                "timersFireAndSessionsExpireDuringSleep",
                "the session expires"),
        named("extend the lease by a process heartbeat")
            .replace(
                "HeartbeatScheduler",
                "follower.markAlive(atNanos);",
                "follower.markAlive(atNanos); rounds.startRound(0, atNanos);"
                    + " rounds.confirm(round(), null);")
            .failsTest(
                RaftScenariosTest.class,
                "anIsolatedSleepingLeaderServesNoStaleLeaseRead",
                "stale read"));
  }
}
