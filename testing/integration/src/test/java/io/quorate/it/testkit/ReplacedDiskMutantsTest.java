// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.time.Duration;
import java.util.List;

/** Checks that the simulator detects bugs that give a member's name to the wrong directory. */
final class ReplacedDiskMutantsTest implements MutantSuite {
  private static final Simulation SKIPPED_VOTERS =
      Simulation.of("s3")
          .switching()
          .faults("switch-skipped")
          .features("none")
          .time(Duration.ofSeconds(10));

  @Override
  public List<MutantCase> mutants() {
    SourceMutant anyDirectory =
        named("accept any directory under a member's name")
            .replace("Claim", "objection = claim.checkName();", "");
    return List.of(
        named("accept an unknown directory under a recorded name")
            .replace(
                "Claim",
                "known.isUnrecordedVoter(name()) && directory().hasHeldName()",
                "!mayBeRecorded(claimant, known)")
            .failsSeeds(SKIPPED_VOTERS, 2, 30, "two leaders"),
        anyDirectory.failsTest(
            ReplacedDiskScenariosTest.class,
            "skippedVoterThatJoinsEmptyDoesNotElectAVoterThatHasNeverMetIt",
            "without the committed"),
        anyDirectory.failsTest(
            ReplacedDiskScenariosTest.class,
            "addedVoterDoesNotAdmitAWipedInitialVoterThatItHasNeverMet",
            "without the committed"),
        named("let a replacement displace any directory")
            .replace("Claim", "known.holderOf(name) == candidate.directory().replaces()", "true")
            .failsTest(
                ReplacedDiskScenariosTest.class,
                "lateHandshakeOfALostReplacementDoesNotTakeTheNameBack",
                "directory records"),
        named("keep a displaced directory running")
            .replace("Claim", "directory().isDisplacedBy(holder)", "false")
            .failsTest(
                ReplacedDiskScenariosTest.class,
                "abandonedReplacementDoesNotTakeTheNameBack",
                "the abandoned directory is excluded"),
        named("let an empty replica trust a group without a leader")
            .replace(
                "PeerSurvey", "hasMajority(report) && (report.hasLeader() || !needsLeader)", "true")
            .failsTest(
                ReplacedDiskScenariosTest.class,
                "emptyS3ReplicasDoNotFollowAPeerThatMissedTheSwitchToS3",
                "the empty replicas"));
  }
}
