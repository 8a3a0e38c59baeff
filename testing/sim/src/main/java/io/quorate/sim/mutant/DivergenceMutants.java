// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import java.util.List;

/** Mutants of the runtime's divergence detection and state machine upgrades. */
public final class DivergenceMutants {
  private DivergenceMutants() {}

  /**
   * Returns the mutants, each paired with the method of the given test class that must detect it.
   */
  public static List<MutantCase> foundBy(Class<?> test) {
    return List.of(
        SourceMutant.named("keep the hash of an unconfirmed state")
            .replace("ResultHashCheckpoint", "state.index() <= coveredIndex()", "true")
            .failsTest(test, "aStateThatWasNeverConfirmedExcusesNoReplay", "halts"),
        SourceMutant.named("treat different states as equal")
            .replace("StateHash", "one == other && ", "")
            .failsTest(test, "onlyThrowingLeaderHalts", "halts"),
        SourceMutant.named("halt without comparing the states")
            .replace(
                "ResultVerifier",
                "comparator.compare(peer, nowNanos)",
                "io.quorate.core.verify.StateComparator.Outcome.DIFFERENT")
            .failsTest(test, "aMinorityWithAnEqualStateKeepsServing", "halted"),
        SourceMutant.named("answer commands while the state is in doubt")
            .replace(
                "EntryApplier",
                "healthChecker.withholdReason();\n    if (batch",
                "null;\n    if (batch")
            .failsTest(
                test,
                "aDivergedNewLeaderAnswersNothingWhileItComparesStates",
                "the acknowledged sum"),
        SourceMutant.named("answer a read with the failure of the storage")
            .replace("StateMachineInvoker", "cause instanceof StorageFault", "false")
            .failsTest(test, "readsFailOverWhenTheLeaderCannotReadItsState", "checksum mismatch"),
        SourceMutant.named("lead before the state is verified")
            .replace("ApplyHealthChecker", "verifier.allowsLeading(applier.appliedIndex())", "true")
            .failsTest(test, "aDivergedReplicaDoesNotServeAsLeader", "the sum that a client reads"),
        SourceMutant.named("write a snapshot before the state is verified")
            .replace("apply.SnapshotWriter", "!verifier.allows(work.capture.lastIndex())", "false")
            .failsTest(test, "aDivergedReplicaWritesNoSnapshot", "snapshot"),
        SourceMutant.named("do not persist a detected divergence")
            .replace("ResultVerifier", "setup.file.save(checker.checkpointOf(outvoted));", "")
            .failsTest(test, "divergedReplicaHaltsAgainAfterPeersDiscardResult", "halts"),
        SourceMutant.named("declare a replica diverged without a majority")
            .replace("MajorityResultChecker", "voters.quorumHolds(others::contains)", "true")
            .failsTest(test, "disagreeingReplicasAreSuspendedUntilThirdRejoins", "halted"),
        SourceMutant.named("accept a replay that differs from the first run")
            .replace("ApplyHealthChecker", "onReplayMismatch(difference, saved);", "")
            .failsTest(test, "changedLogicHaltsReplayAndAllowsRollback", ""),
        SourceMutant.named("apply a version that the code does not support")
            .replace("StateMachineInvoker", "context.version() > machine.version()", "false")
            .failsTest(test, "aReplicaThatIsTooOldStopsBeforeTheActivation", "halts"),
        SourceMutant.named("skip a command that cannot be decoded")
            .replace("StateMachineInvoker", "record.wasValidated()", "false")
            .failsTest(test, "aReplicaStopsAtALoggedCommandThatItCannotDecode", "cannot decode"),
        SourceMutant.named("activate a version that only some voters support")
            .replace(
                "StateMachineVersionManager",
                "peers.supportedByAll(voters())",
                "peers.supportedByAny(voters())")
            .failsTest(
                test, "aVersionIsActivatedOnceAllVotersSupportIt", "supports only version 1"));
  }
}
