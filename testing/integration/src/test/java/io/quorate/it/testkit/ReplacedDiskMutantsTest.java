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

/** Checks that the simulator detects bugs that give a member's name to the wrong directory. */
final class ReplacedDiskMutantsTest implements MutantSuite {
  private static final String CLAIM = "io.quorate.core.identity.Claim";

  static final class SkippedVoters implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return Simulation.of("s3")
          .switching()
          .faults("switch-skipped")
          .features("none")
          .seed(seed)
          .time(Duration.ofSeconds(10))
          .run()
          .failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    SourceMutant anyDirectory =
        SourceMutant.named("accept any directory under a member's name")
            .replace(CLAIM, "objection = claim.checkName();", "");
    return List.of(
        new MutantCase(
            SourceMutant.named("accept an unknown directory under a recorded name")
                .replace(
                    CLAIM,
                    "known.isUnrecordedVoter(name()) && directory().hasHeldName()",
                    "!mayBeRecorded(claimant, known)"),
            new MutantCase.Worlds(SkippedVoters.class, 2, 30),
            "two leaders"),
        scenario(
            anyDirectory,
            "skippedVoterThatJoinsEmptyDoesNotElectAVoterThatHasNeverMetIt",
            "without the committed"),
        scenario(
            anyDirectory,
            "addedVoterDoesNotAdmitAWipedInitialVoterThatItHasNeverMet",
            "without the committed"),
        scenario(
            SourceMutant.named("let a replacement displace any directory")
                .replace(CLAIM, "known.holderOf(name) == candidate.directory().replaces()", "true"),
            "lateHandshakeOfALostReplacementDoesNotTakeTheNameBack",
            "directory records"),
        scenario(
            SourceMutant.named("keep a displaced directory running")
                .replace(CLAIM, "directory().isDisplacedBy(holder)", "false"),
            "abandonedReplacementDoesNotTakeTheNameBack",
            "the abandoned directory is excluded"),
        scenario(
            SourceMutant.named("let an empty replica trust a group without a leader")
                .replace(
                    "io.quorate.core.identity.PeerSurvey",
                    "hasMajority(report) && (report.hasLeader() || !needsLeader)",
                    "true"),
            "emptyS3ReplicasDoNotFollowAPeerThatMissedTheSwitchToS3",
            "the empty replicas"));
  }

  private static MutantCase scenario(SourceMutant mutant, String method, String failure) {
    return MutantCase.story(mutant, ReplacedDiskScenariosTest.class, method, failure);
  }
}
