// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import java.util.List;

/** Mutants of the runtime's divergence detection and state machine upgrades. */
public final class DivergenceMutants {
  private static final String CALLS = "apply.StateMachineInvoker";
  private static final String GUARD = "runtime.apply.ApplyHealthChecker";
  private static final String VERSIONS = "runtime.loop.StateMachineVersionManager";

  private DivergenceMutants() {}

  /**
   * Returns the mutants, each paired with the method of the given test class that must detect it.
   */
  public static List<MutantCase> foundBy(Class<?> test) {
    return List.of(
        MutantCase.story(
            mutant(
                "keep the hash of an unconfirmed state",
                "verify.ResultHashCheckpoint",
                "state.index() <= coveredIndex()",
                "true"),
            test,
            "aStateThatWasNeverConfirmedExcusesNoReplay",
            "halts"),
        MutantCase.story(
            mutant("treat different states as equal", "verify.StateHash", "one == other && ", ""),
            test,
            "onlyThrowingLeaderHalts",
            "halts"),
        MutantCase.story(
            mutant(
                "halt without comparing the states",
                "runtime.apply.ResultVerifier",
                "comparator.compare(peer, nowNanos)",
                "io.quorate.core.verify.StateComparator.Outcome.DIFFERENT"),
            test,
            "aMinorityWithAnEqualStateKeepsServing",
            "halted"),
        MutantCase.story(
            mutant(
                "answer commands while the state is in doubt",
                "runtime.apply.EntryApplier",
                "healthChecker.withholdReason();\n    if (batch",
                "null;\n    if (batch"),
            test,
            "aDivergedNewLeaderAnswersNothingWhileItComparesStates",
            "the acknowledged sum"),
        MutantCase.story(
            mutant(
                "answer a read with the failure of the storage",
                CALLS,
                "cause instanceof StorageFault",
                "false"),
            test,
            "readsFailOverWhenTheLeaderCannotReadItsState",
            "checksum mismatch"),
        MutantCase.story(
            mutant(
                "lead before the state is verified",
                GUARD,
                "verifier.allowsLeading(applier.appliedIndex())",
                "true"),
            test,
            "aDivergedReplicaDoesNotServeAsLeader",
            "the sum that a client reads"),
        MutantCase.story(
            mutant(
                "write a snapshot before the state is verified",
                "runtime.apply.SnapshotWriter",
                "!verifier.allows(work.capture.lastIndex())",
                "false"),
            test,
            "aDivergedReplicaWritesNoSnapshot",
            "snapshot"),
        MutantCase.story(
            mutant(
                "do not persist a detected divergence",
                "runtime.apply.ResultVerifier",
                "file.save(checker.checkpointOf(outvoted));",
                ""),
            test,
            "divergedReplicaHaltsAgainAfterPeersDiscardResult",
            "halts"),
        MutantCase.story(
            mutant(
                "declare a replica diverged without a majority",
                "verify.MajorityResultChecker",
                "voters.quorumHolds(others::contains)",
                "true"),
            test,
            "disagreeingReplicasAreSuspendedUntilThirdRejoins",
            "halted"),
        MutantCase.story(
            mutant(
                "accept a replay that differs from the first run",
                GUARD,
                "onReplayMismatch(difference, saved);",
                ""),
            test,
            "changedLogicHaltsReplayAndAllowsRollback",
            ""),
        MutantCase.story(
            mutant(
                "apply a version that the code does not support",
                CALLS,
                "context.version() > machine.version()",
                "false"),
            test,
            "aReplicaThatIsTooOldStopsBeforeTheActivation",
            "halts"),
        MutantCase.story(
            mutant(
                "skip a command that cannot be decoded", CALLS, "record.wasValidated()", "false"),
            test,
            "aReplicaStopsAtALoggedCommandThatItCannotDecode",
            "cannot decode"),
        MutantCase.story(
            mutant(
                "activate a version that only some voters support",
                VERSIONS,
                "peers.supportedByAll(voters())",
                "peers.supportedByAny(voters())"),
            test,
            "aVersionIsActivatedOnceAllVotersSupportIt",
            "supports only version 1"));
  }

  private static SourceMutant mutant(String name, String coreClass, String before, String after) {
    return SourceMutant.named(name).replace("io.quorate.core." + coreClass, before, after);
  }
}
