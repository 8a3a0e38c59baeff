// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.core.events.WatchRequestQueue;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks that the simulator detects clients that stay with a broken replica or an old history. */
class ProgressMutantsTest implements MutantSuite {
  private static final String SILENT_WATCH = "the watch never received";

  /** Runs without other faults. Consecutive seeds use different backends. */
  private static @Nullable String simulate(long seed) {
    return Simulation.of(List.of("s3", "raft", "vsr", "paxos").get((int) (seed % 4)))
        .seed(seed)
        .time(Duration.ofSeconds(1))
        .features("minority")
        .faults("none")
        .run()
        .failure();
  }

  /** Runs an S3 group whose replicas keep crashing, and are replaced under new names. */
  private static final Simulation CRASH_LOOPS =
      Simulation.of("s3")
          .time(Duration.ofSeconds(3))
          .features("crash-loop,defaults")
          .faults("none");

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("delay an S3 takeover for every former member")
            .replace("MembershipView", "&& !silence.isSilent(other)", "")
            .replace("MembershipView", "Math.min(rank, RANK_MAX)", "rank")
            .failsSeeds(CRASH_LOOPS, 1, 20, "no replica begins a takeover"),
        named("keep watches on a follower that receives no entries")
            .replace(WatchRequestQueue.class, "isStalled.getAsBoolean()", "false")
            .failsSeeds(ProgressMutantsTest::simulate, 117, 200, SILENT_WATCH),
        named("keep reporting the primary on an isolated VSR backup")
            .replace("ViewChange", "timer.isPrimaryLost(now)", "false")
            .failsSeeds(ProgressMutantsTest::simulate, 6, 200, SILENT_WATCH),
        named("keep reporting the leader on an S3 follower that is cut off")
            .replace("FollowerState", "updateKnownLeader(now, out);", "")
            .failsSeeds(ProgressMutantsTest::simulate, 20, 200, SILENT_WATCH),
        named("keep reporting a silent leader during an S3 snapshot download")
            .replace("FollowerState", "(download().isActive()", "(false")
            .failsTest(
                BrokenMinorityTest.class,
                "s3FollowerWaitsForSpaceToStoreASnapshot",
                "ready while it cannot catch up"),
        named("count heartbeats in the bucket during an S3 snapshot download")
            .replace("FollowerState", "|| detector.isLeaderUnreachable();", ";")
            .failsTest(
                BrokenMinorityTest.class,
                "heartbeatsInTheBucketDoNotKeepABlockedS3FollowerReady",
                "ready while it cannot catch up"),
        named("continue the search for a leader after the hinted replica")
            .replace(
                "ClientRouter",
                "leader = leastRecentlyTried(contacted);",
                "leader = after(contacted);")
            .failsTest(
                BrokenMinorityTest.class,
                "outdatedHintDoesNotKeepAClientFromTheOtherReplicas",
                "the read behind the hint"),
        named("forget the replicas that responded to a failed watch")
            .replace("ClientRouter", "watchHints.addAll(replicas);", "")
            .failsTest(
                BrokenMinorityTest.class,
                "watchAfterEventsGoneDoesNotWaitForSilentReplicas",
                "the retained events"),
        named("restart the timeout of a state comparison with each connection")
            .replace(
                "StateComparator",
                "exchanges.remove(peer);",
                "exchanges.remove(peer); deadlines.remove(peer);")
            .failsTest(
                BrokenMinorityTest.class,
                "peerThatKeepsReconnectingDoesNotProlongAStateComparison",
                "the outcomes"),
        named("pause for half a minute after several timeouts")
            .replace("RetryingCall", "BACKOFF_DOUBLINGS_MAX = 2", "BACKOFF_DOUBLINGS_MAX = 4")
            .failsTest(
                BrokenMinorityTest.class,
                "readThatHasTimedOutOftenIsRetriedSoonAfterTheGroupReturns",
                "the read is retried"),
        named("blame the bucket for a snapshot that does not fit on the disk")
            .replace("SnapshotDownloader", "!hasWrongHash(snapshotManifest)", "false")
            .failsTest(
                BrokenMinorityTest.class,
                "s3FollowerWaitsForSpaceToStoreASnapshot",
                "does not match the checksum"),
        named("drop the members that an empty replica does not list")
            .replace("DiscoveryRound", "!lacksHistory(found)", "true")
            .replace("RoutingTable", "2 * members.size()", "0")
            .failsTest(
                LivenessScenariosTest.class,
                "aClientKeepsItsMembersIfOnlyAnEmptyReplicaResponds",
                "the client finds the leader again"),
        named("remember only eight former members of a large group")
            .replace("RoutingTable", "2 * members.size()", "0")
            .failsTest(
                LivenessScenariosTest.class,
                "aClientKeepsItsRoutesIfOnlyAnOutdatedReplicaResponds",
                "the client finds the leader again"),
        named("return to outdated addresses after a restart")
            .replace("MembershipTracker", "upToDate.isEmpty()", "true")
            // VSR has a second protection, which would hide the bug.
            .replace("VsrReplica", "log.learnMembers(committed);", "")
            // The file matters only if the old voters commit, as in earlier releases.
            .replace(
                "Primary",
                "log.nextVoters() == null ? reached",
                "log.nextVoters() == null || decidedVoters() != null ? reached")
            .failsTest(
                LivenessScenariosTest.class,
                "aRestartedReplicaKeepsTheNewAddressOfAPeer",
                "the addresses on"),
        named("back off further for each hung replica")
            .replace("RetryingCall", "searching ? 1 :", "")
            .failsTest(
                BrokenMinorityTest.class,
                "readPassesSeveralHungReplicas",
                "the read reaches the leader"),
        named("back off further during an election")
            .replace("RetryingCall", "timeouts = 0;", "")
            .failsTest(
                BrokenMinorityTest.class,
                "readOutlastsAnElectionBesideAHungReplica",
                "the read reaches the leader"),
        named("ignore calls that end before their attempt times out")
            .replace("CallScheduler", "due.call.failOverIfUnanswered(nowNanos);", "")
            .failsTest(
                BrokenMinorityTest.class,
                "readsWithAShortTimeoutLeaveAHungReplica",
                "the last read"),
        named("believe a report of a full disk forever")
            .replace("FollowerTracker", "reportDisk(follower.node(), false, now);", "")
            .failsTest(
                FullDiskReportTest.class,
                "lateReportDoesNotBlockARecovery",
                "the follower has the log"),
        named("publish events before the group has an id")
            .replace("CommandHandler", "shared.identity.proposeIfNone();", "")
            .failsTest(
                RecreatedGroupTest.class,
                "groupGetsItsIdBeforeItsFirstCommand",
                "the index after the id"),
        named("wait for a group that was replaced")
            .replace(
                "DiscoveryRound",
                "expected.checkReplaced(responses(), table.memberAddresses());",
                "")
            .failsTest(
                RecreatedGroupTest.class,
                "watchFailsInsteadOfMixingHistories",
                "events of both groups"));
  }
}
