// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import io.quorate.core.events.WatchRequestQueue;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that the simulator detects clients that stay with a broken replica or an old history. */
class ProgressMutantsTest implements MutantSuite {
  private static final String S3_MEMBERS = "io.quorate.s3.protocol.members.MembershipView";
  private static final String SILENT_WATCH = "the watch never received";

  /** Runs without other faults. Consecutive seeds use different backends. */
  public static final class Seeds implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return Simulation.of(List.of("s3", "raft", "vsr", "paxos").get((int) (seed % 4)))
          .seed(seed)
          .time(Duration.ofSeconds(1))
          .features("minority")
          .faults("none")
          .run()
          .failure();
    }
  }

  /** Runs an S3 group whose replicas keep crashing, and are replaced under new names. */
  public static final class CrashLoops implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return Simulation.of("s3")
          .seed(seed)
          .time(Duration.ofSeconds(3))
          .features("crash-loop,defaults")
          .faults("none")
          .run()
          .failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        new MutantCase(
            SourceMutant.named("delay an S3 takeover for every former member")
                .replace(S3_MEMBERS, "&& !silence.isSilent(other)", "")
                .replace(S3_MEMBERS, "Math.min(rank, RANK_MAX)", "rank"),
            new MutantCase.Worlds(CrashLoops.class, 1, 20),
            "no replica begins a takeover"),
        detected(
            SourceMutant.named("keep watches on a follower that receives no entries")
                .replace(WatchRequestQueue.class, "isStalled.getAsBoolean()", "false"),
            117,
            SILENT_WATCH),
        detected(
            SourceMutant.named("keep reporting the primary on an isolated VSR backup")
                .replace(
                    "io.quorate.vsr.protocol.viewchange.ViewChange",
                    "timer.isPrimaryLost(now)",
                    "false"),
            6,
            SILENT_WATCH),
        detected(
            SourceMutant.named("keep reporting the leader on an S3 follower that is cut off")
                .replace(
                    "io.quorate.s3.protocol.FollowerState", "updateKnownLeader(now, out);", ""),
            20,
            SILENT_WATCH),
        MutantCase.story(
            SourceMutant.named("keep reporting a silent leader during an S3 snapshot download")
                .replace(
                    "io.quorate.s3.protocol.FollowerState", "(download().isActive()", "(false"),
            BrokenMinorityTest.class,
            "s3FollowerWaitsForSpaceToStoreASnapshot",
            "ready while it cannot catch up"),
        MutantCase.story(
            SourceMutant.named("count heartbeats in the bucket during an S3 snapshot download")
                .replace(
                    "io.quorate.s3.protocol.FollowerState",
                    "|| detector.isLeaderUnreachable();",
                    ";"),
            BrokenMinorityTest.class,
            "heartbeatsInTheBucketDoNotKeepABlockedS3FollowerReady",
            "ready while it cannot catch up"),
        MutantCase.story(
            SourceMutant.named("continue the search for a leader after the hinted replica")
                .replace(
                    "io.quorate.core.client.ClientRouter",
                    "leader = leastRecentlyTried(contacted);",
                    "leader = after(contacted);"),
            BrokenMinorityTest.class,
            "outdatedHintDoesNotKeepAClientFromTheOtherReplicas",
            "the read behind the hint"),
        MutantCase.story(
            SourceMutant.named("forget the replicas that responded to a failed watch")
                .replace("io.quorate.core.client.ClientRouter", "watchHints.addAll(replicas);", ""),
            BrokenMinorityTest.class,
            "watchAfterEventsGoneDoesNotWaitForSilentReplicas",
            "the retained events"),
        MutantCase.story(
            SourceMutant.named("retry the read of an S3 entry that has been pushed")
                .replace(
                    "io.quorate.s3.protocol.replication.LogFetcher",
                    "if (slot <= log.committed().slot()) {",
                    "if (false) {"),
            BrokenMinorityTest.class,
            "s3FollowerWithoutAStoreDoesNotRetryReadsOfPushedEntries",
            "requests after the pushes"),
        MutantCase.story(
            SourceMutant.named("restart the timeout of a state comparison with each connection")
                .replace(
                    "io.quorate.core.verify.StateComparator",
                    "exchanges.remove(peer);",
                    "exchanges.remove(peer); deadlines.remove(peer);"),
            BrokenMinorityTest.class,
            "peerThatKeepsReconnectingDoesNotProlongAStateComparison",
            "the outcomes"),
        MutantCase.story(
            SourceMutant.named("pause for half a minute after several timeouts")
                .replace(
                    "io.quorate.core.client.RetryingCall",
                    "BACKOFF_DOUBLINGS_MAX = 2",
                    "BACKOFF_DOUBLINGS_MAX = 4"),
            BrokenMinorityTest.class,
            "readThatHasTimedOutOftenIsRetriedSoonAfterTheGroupReturns",
            "the read is retried"),
        MutantCase.story(
            SourceMutant.named("blame the bucket for a snapshot that does not fit on the disk")
                .replace(
                    "io.quorate.s3.protocol.replication.SnapshotDownloader",
                    "!hasWrongHash(snapshotManifest)",
                    "false"),
            BrokenMinorityTest.class,
            "s3FollowerWaitsForSpaceToStoreASnapshot",
            "does not match the checksum"),
        MutantCase.story(
            SourceMutant.named("skip compacted entries before their snapshot is installed")
                .replace(
                    "io.quorate.core.runtime.apply.CommittedEntryProcessor",
                    "snapshotDueNanos = now.monotonicNanos() + SNAPSHOT_TIMEOUT_NANOS;",
                    "endRange();"),
            LivenessScenariosTest.class,
            "aSnapshotReplacesEntriesThatASlowReplicaHasNotReadYet",
            "does not follow slot"),
        MutantCase.story(
            SourceMutant.named("drop the members that an empty replica does not list")
                .replace("io.quorate.core.client.DiscoveryRound", "!lacksHistory(found)", "true")
                .replace("io.quorate.core.client.RoutingTable", "2 * members.size()", "0"),
            LivenessScenariosTest.class,
            "aClientKeepsItsMembersIfOnlyAnEmptyReplicaResponds",
            "the client finds the leader again"),
        MutantCase.story(
            SourceMutant.named("remember only eight former members of a large group")
                .replace("io.quorate.core.client.RoutingTable", "2 * members.size()", "0"),
            LivenessScenariosTest.class,
            "aClientKeepsItsRoutesIfOnlyAnOutdatedReplicaResponds",
            "the client finds the leader again"),
        MutantCase.story(
            SourceMutant.named("return to outdated addresses after a restart")
                .replace(
                    "io.quorate.core.runtime.shared.MembershipTracker",
                    "upToDate.isEmpty()",
                    "true")
                // VSR has a second protection, which would hide the bug.
                .replace("io.quorate.vsr.protocol.VsrReplica", "log.learnMembers(committed);", "")
                // The file matters only if the old voters commit, as in earlier releases.
                .replace(
                    "io.quorate.vsr.protocol.Primary",
                    "log.nextVoters() == null ? reached",
                    "log.nextVoters() == null || decidedVoters() != null ? reached"),
            LivenessScenariosTest.class,
            "aRestartedReplicaKeepsTheNewAddressOfAPeer",
            "the addresses on"),
        MutantCase.story(
            SourceMutant.named("complete a Raft recovery before it is durable")
                .replace(
                    "io.quorate.raft.protocol.DataLossRecovery",
                    "log.setDataLossState(Memory.WHOLE);",
                    "log.setDataLossState(Memory.WHOLE); state.logIntact(true);"),
            LivenessScenariosTest.class,
            "aCompletedRecoverySurvivesAPowerFailure",
            "the role on raft"),
        MutantCase.story(
            SourceMutant.named("complete a VSR recovery before it is durable")
                .replace(
                    "io.quorate.vsr.protocol.log.VsrLog",
                    "recovering = !superblockDurable();",
                    "recovering = false;"),
            LivenessScenariosTest.class,
            "aCompletedRecoverySurvivesAPowerFailure",
            "the role on vsr"),
        MutantCase.story(
            SourceMutant.named("complete a Paxos recovery before it is durable")
                .replace(
                    "io.quorate.paxos.protocol.AcceptorRecovery", "|| !log.hardStateDurable()", ""),
            LivenessScenariosTest.class,
            "aCompletedRecoverySurvivesAPowerFailure",
            "the role on paxos"),
        MutantCase.story(
            SourceMutant.named("back off further for each hung replica")
                .replace("io.quorate.core.client.RetryingCall", "searching ? 1 :", ""),
            BrokenMinorityTest.class,
            "readPassesSeveralHungReplicas",
            "the read reaches the leader"),
        MutantCase.story(
            SourceMutant.named("back off further during an election")
                .replace("io.quorate.core.client.RetryingCall", "timeouts = 0;", ""),
            BrokenMinorityTest.class,
            "readOutlastsAnElectionBesideAHungReplica",
            "the read reaches the leader"),
        MutantCase.story(
            SourceMutant.named("ignore calls that end before their attempt times out")
                .replace(
                    "io.quorate.core.client.CallScheduler",
                    "due.call.failOverIfUnanswered(nowNanos);",
                    ""),
            BrokenMinorityTest.class,
            "readsWithAShortTimeoutLeaveAHungReplica",
            "the last read"),
        MutantCase.story(
            SourceMutant.named("believe a report of a full disk forever")
                .replace(
                    "io.quorate.core.quorum.FollowerTracker",
                    "reportDisk(follower.node(), false, now);",
                    ""),
            FullDiskReportTest.class,
            "lateReportDoesNotBlockARecovery",
            "the follower has the log"),
        MutantCase.story(
            SourceMutant.named("let a renewed report of a full disk expire")
                .replace(
                    "io.quorate.core.quorum.FullDiskTracker",
                    "fetchingSinceNanos.remove(member);",
                    ""),
            FullDiskReportTest.class,
            "renewedReportKeepsEntriesAway",
            "the end of the log on the full disk"),
        MutantCase.story(
            SourceMutant.named("publish events before the group has an id")
                .replace(
                    "io.quorate.core.runtime.replica.CommandHandler",
                    "identity.proposeIfNone();",
                    ""),
            RecreatedGroupTest.class,
            "groupGetsItsIdBeforeItsFirstCommand",
            "the index after the id"),
        MutantCase.story(
            SourceMutant.named("wait for a group that was replaced")
                .replace(
                    "io.quorate.core.client.DiscoveryRound",
                    "expected.checkReplaced(responses(), table.memberAddresses());",
                    ""),
            RecreatedGroupTest.class,
            "watchFailsInsteadOfMixingHistories",
            "events of both groups"));
  }

  private static MutantCase detected(SourceMutant mutant, long firstSeed, String failure) {
    return new MutantCase(mutant, new MutantCase.Worlds(Seeds.class, firstSeed, 200), failure);
  }
}
