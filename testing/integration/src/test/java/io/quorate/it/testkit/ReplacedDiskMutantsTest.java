// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that the simulator detects bugs that exclude a replica with a new disk. */
final class ReplacedDiskMutantsTest implements MutantSuite {
  private static final String DETECTOR = "io.quorate.core.identity.DataLossDetector";
  private static final String ADMISSION = "io.quorate.core.identity.AdmissionPolicy";
  private static final String MANAGER = "io.quorate.core.runtime.switching.BackendDirectoryManager";
  private static final String DRIVER = "io.quorate.core.runtime.switching.BackendSwitchDriver";

  /** This check hides a wrong reading of the bucket if the outdated peer has met the replica. */
  private static final String HAS_MET = "directory.isExcludedBy(peer)";

  static final class LostDisks implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return run(
          Simulation.of(List.of("raft", "vsr", "paxos").get((int) (seed % 3))).faults("disk-twice"),
          seed);
    }
  }

  static final class Switches implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return run(Simulation.of("raft").switching().faults("switch-missed"), seed);
    }
  }

  static final class SkippedVoters implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return run(Simulation.of("s3").switching().faults("switch-skipped"), seed);
    }
  }

  private static @Nullable String run(Simulation simulation, long seed) {
    return simulation
        .features("none")
        .seed(seed)
        .time(Duration.ofSeconds(10))
        .run()
        .failure();
  }

  @Override
  public List<MutantCase> mutants() {
    SourceMutant anyStamp =
        SourceMutant.named("give the name to a recovering directory with any creation stamp")
            .replace(ADMISSION, "DataLossDetector.needsNewCreationStamp(theirs, ours)", "false")
            .replace(ADMISSION, "loss == null && isFirstCallOfSecondReplacement()", "false")
            .replace(
                DETECTOR,
                "&& creationStamp > known.creationStamp()",
                "&& creationStamp > (greeting.recovering() ? 0 : known.creationStamp())");
    SourceMutant anyPeer =
        SourceMutant.named("let an empty S3 replica follow a peer without reading its bucket")
            .replace(DRIVER, "|| accepted.contains(seal.id())", "|| true")
            .replace(DRIVER, HAS_MET, "false");
    SourceMutant oldSnapshot =
        SourceMutant.named("copy a snapshot that does not list the replica as a voter")
            .replace(
                MANAGER, "Configuration.decode(snapshot.configuration()), true", "current, true");
    SourceMutant likeNewMember =
        SourceMutant.named("let an empty skipped voter join like a new member")
            .replace(
                MANAGER, "snapshot.configuration()), true)", "snapshot.configuration()), false)");
    return List.of(
        new MutantCase(
            likeNewMember, new MutantCase.Worlds(SkippedVoters.class, 1, 100), "two leaders"),
        scenario(
            SourceMutant.named("hide the leader's objection while a follower is connected")
                .replace(
                    "io.quorate.core.identity.AdmissionHandler",
                    "handshakes.isRecovering()",
                    "false"),
            "abandonedReplacementDoesNotTakeTheNameBack",
            "the objection"),
        scenario(
            likeNewMember,
            "skippedVoterThatJoinsEmptyDoesNotElectAVoterWithoutPeerRecords",
            "two leaders"),
        scenario(
            oldSnapshot,
            "voterOfAGroupThatGrewToThreeDoesNotTakeItsPlaceFromAnOldSnapshot",
            "without the committed"),
        scenario(
            SourceMutant.named("let an added voter admit an initial voter that it has never met")
                .replace(
                    "io.quorate.core.identity.MembershipRecord",
                    "memberState.joinSlot() > 0",
                    "false"),
            "addedVoterDoesNotAdmitAWipedInitialVoterThatItHasNeverMet",
            "without the committed"),
        scenario(
            oldSnapshot,
            "learnerPromotedAfterTheSwitchDoesNotTakeItsPlaceFromAnOldSnapshot",
            "without the committed"),
        scenario(
            oldSnapshot,
            "voterAddedAfterTheSwitchDoesNotTakeItsPlaceFromAnOldSnapshot",
            "without the committed"),
        scenario(
            SourceMutant.named("discard unapplied entries without a snapshot")
                .replace(DRIVER, "replica.lastSlot() == 0", "replica.appliedSlot() == 0"),
            "recoveringReplicaKeepsItsEntriesUntilItHasASnapshot",
            "deleted the old log"),
        scenario(
            SourceMutant.named("treat an S3 replica without a snapshot as empty")
                .replace(DRIVER, "directory.storedLog()", "null"),
            "intactS3ReplicaThatMissedASwitchCompletesAQuorumWithoutTheOldStore",
            "starts generation 1"),
        scenario(
            SourceMutant.named("let a voter with unapplied entries confirm its backend")
                .replace(
                    "io.quorate.core.runtime.switching.SwitchStatusPoller",
                    "status.lastSlot()",
                    "0L"),
            "votersWithAnUnappliedSealDoNotConfirmTheirBackend",
            "the generation of the empty replica"),
        scenario(
            SourceMutant.named("keep waiting for a peer although the bucket has a log")
                .replace(DRIVER, "owner.resumeStoredBackend();", ""),
            "emptyS3ReplicasThatAnOutdatedPeerKeptFromStartingReturnToTheirBucket",
            "starts generation 2"),
        scenario(
            SourceMutant.named("follow a peer that is older than the retired log")
                .replace(
                    "io.quorate.core.runtime.switching.MissedSwitchPolicy",
                    "peerIsLater && !excludes(seal, log, local)",
                    "peerIsLater || log.retired()")
                .replace(DRIVER, HAS_MET, "false"),
            "emptyS3ReplicaDoesNotFollowAPeerThatIsOlderThanItsRetiredLog",
            "the generation of the empty replica"),
        scenario(
            SourceMutant.named("follow an unconfirmed peer that has met the lost directory")
                .replace(DRIVER, HAS_MET, "false"),
            "voterThatWasWipedOnS3DoesNotFollowAnOutdatedPeerThatHasMetIt",
            "is excluded"),
        new MutantCase(anyStamp, new MutantCase.Worlds(LostDisks.class, 3, 100), "lost no data"),
        new MutantCase(anyPeer, new MutantCase.Worlds(Switches.class, 2, 100), "lost no data"),
        scenario(
            anyStamp, "lateHandshakeOfALostReplacementDoesNotTakeTheNameBack", "directory records"),
        scenario(
            SourceMutant.named("let the log lower a raised creation stamp")
                .replace(
                    "io.quorate.core.identity.PeerRecord",
                    "Math.max(recorded.creationStamp(), creationStamp())",
                    "recorded.creationStamp()"),
            "applyingARecordDoesNotLowerAStampThatWasRaisedSince",
            "the objection to the late handshake"),
        scenario(
            SourceMutant.named("forget the stamp of a directory that a late record displaces")
                .replace(
                    "io.quorate.core.identity.PeerRecord",
                    "creationStamp() - (met == null ? 0 : 1)",
                    "0"),
            "lateRecordsOfTwoLostDisksDoNotLockOutTheirSuccessor",
            "the objection to the successor"),
        scenario(
            SourceMutant.named("raise a stamp to that of a displaced directory")
                .replace(
                    "io.quorate.core.identity.AdmissionPolicy",
                    "creationStamp() + 2",
                    "creationStamp() + 1"),
            "lateRecordsOfTwoLostDisksDoNotLockOutTheirSuccessor",
            "the objection to the successor"),
        scenario(
            SourceMutant.named("log only the first creation stamp of a directory")
                .replace(
                    "io.quorate.core.runtime.shared.ControlStateTracker",
                    "recorded.creationStamp() >= admitted.creationStamp()",
                    "true"),
            "peerWithoutAConnectionLearnsARaisedStampFromTheLog",
            "the objection to the late handshake"),
        scenario(
            SourceMutant.named("let an abandoned replacement raise its creation stamp")
                .replace(DETECTOR, "!replica.hasMet(witness)", "true"),
            "abandonedReplacementDoesNotTakeTheNameBack",
            "directory records"),
        scenario(
            SourceMutant.named("raise an equal creation stamp only before the first connection")
                .replace(DETECTOR, "isTie ||", ""),
            "peersThatReplyButRecordNothingDoNotKeepAReplacementFromRaisingAnEqualStamp",
            "the peers have recorded the new disk"),
        scenario(
            SourceMutant.named("let a late call displace a replacement")
                .replace(ADMISSION, "loss == null && isFirstCallOfSecondReplacement()", "false"),
            "lateCallOfALostReplacementDoesNotDisplaceItsSuccessor",
            "the rejection of the late call"),
        scenario(
            SourceMutant.named("let an empty replica follow the first peer that answers")
                .replace(DRIVER, "peers.mayBeOutdated(peer)", "false"),
            "voterThatWasWipedOnS3WaitsForThePeerWithTheLaterBackend",
            "without the committed"),
        scenario(
            SourceMutant.named("record a caller that may never get the reply")
                .replace(ADMISSION, "loss == null && isFirstCallToReplacement()", "false"),
            "lateCallsDoNotKeepAReplacementFromRaisingItsCreationStamp",
            "the peers have recorded the new disk"),
        scenario(
            SourceMutant.named("keep a creation stamp from a wrong clock")
                .replace(ADMISSION, "stored.with(stored.starts().inGeneration(stamp))", "stored"),
            "diskIsReplacedAgainAfterTheClockWasSetBack",
            "the log records the new disk"),
        scenario(
            anyPeer,
            "emptyS3ReplicasDoNotFollowAPeerThatMissedTheSwitchToS3",
            "the generation of the empty replica"));
  }

  private static MutantCase scenario(SourceMutant mutant, String method, String failure) {
    return MutantCase.story(mutant, ReplacedDiskScenariosTest.class, method, failure);
  }
}
