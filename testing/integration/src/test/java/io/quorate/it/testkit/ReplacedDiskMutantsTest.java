// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;

/** Checks that the simulator detects bugs that exclude a replica with a new disk. */
final class ReplacedDiskMutantsTest implements MutantSuite {
  private static final String DETECTOR = "io.quorate.core.group.peers.DataLossDetector";
  private static final String ADMISSION = "io.quorate.core.group.peers.AdmissionPolicy";
  private static final String DRIVER = "io.quorate.core.runtime.switching.BackendSwitchDriver";

  @Override
  public List<MutantCase> mutants() {
    SourceMutant anyStamp =
        SourceMutant.named("give the name to a recovering directory with any creation stamp")
            .replace(ADMISSION, "DataLossDetector.needsNewCreationStamp(theirs, ours)", "false")
            .replace(
                DETECTOR,
                "&& creationStamp > known.creationStamp()",
                "&& creationStamp > (greeting.recovering() ? 0 : known.creationStamp())");
    SourceMutant anyPeer =
        SourceMutant.named("let an empty S3 replica follow a peer without reading its bucket")
            .replace(DRIVER, "|| directory.predates(seal)", "|| true");
    return List.of(
        scenario(
            anyStamp, "lateHandshakeOfALostReplacementDoesNotTakeTheNameBack", "directory records"),
        scenario(
            SourceMutant.named("let an abandoned replacement raise its creation stamp")
                .replace(DETECTOR, "&& !replica.hasMet(witness)", ""),
            "abandonedReplacementDoesNotTakeTheNameBack",
            "directory records"),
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
