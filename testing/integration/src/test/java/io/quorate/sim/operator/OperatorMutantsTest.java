// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.core.client.ProxyClient;
import io.quorate.core.identity.PeerSurvey;
import io.quorate.core.identity.Roster;
import io.quorate.core.runtime.apply.QueryExecutor;
import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.sim.Minimiser;
import io.quorate.sim.SimPlan;
import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that the simulated operator detects bugs in startup, admission, reads and upgrades. */
final class OperatorMutantsTest implements MutantSuite {
  private static final String ADMISSION = "io.quorate.core.identity.AdmissionPolicy";
  private static final String CLAIM = "io.quorate.core.identity.Claim";
  private static final String DISCOVERY = "io.quorate.core.identity.GroupDiscovery";
  private static final String INVOKER = "io.quorate.core.apply.StateMachineInvoker";

  /** Minimizes a failing seed, and returns the failure of the resulting scenario file. */
  static final class MinimizedSeeds implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation simulation = OperatorRunTest.simulation(seed);
      SimResult result = simulation.run();
      if (result.passed()) {
        return null;
      }
      SimPlan small = new Minimiser(simulation, 12).minimise(result).plan();
      return small.faults().size() < result.plan().faults().size()
          ? simulation.run(SimScript.parse(SimScript.text(small))).failure()
          : "the run was not minimized";
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        new MutantCase(
            SourceMutant.named("read before the read index is applied")
                .replace(
                    QueryExecutor.class,
                    "applier.appliedSlot() >= preconditions.minSlot()",
                    "true"),
            new MutantCase.Worlds(MinimizedSeeds.class, 1, 100),
            "a linearizable read is stale"),
        MutantCase.story(
            SourceMutant.named("activate a version without migrating the state")
                .replace(INVOKER, "machine.upgrade(fromVersion, context);", ""),
            OperatorRunTest.class,
            "aRestoredBackupIsUpgradedAgain",
            "runs the wrong version"),
        MutantCase.story(
            SourceMutant.named("forward a numbered command without its session")
                .replace(
                    ProxyClient.class,
                    "long firstPending, byte[] command, long timeoutNanos) {",
                    "long firstPending, byte[] command, long timeoutNanos) {"
                        + " if (sequence > 0) return submitOnce(command, timeoutNanos);"),
            OperatorRunTest.class,
            "aProxyCallerRetriesAcrossAForcedRecovery",
            "not applied exactly once"),
        MutantCase.story(
            SourceMutant.named("continue a watch up to the gap of a forced recovery")
                .replace(
                    "io.quorate.core.client.EventWatch",
                    "if (positionPredatesRecovery)",
                    "if (false)"),
            RecoveredWatchTest.class,
            "raftWatchDoesNotContinueWithOverwrittenEntries",
            "events of both histories"),
        MutantCase.story(
            SourceMutant.named("time out as an earlier holder of the name")
                .replace(
                    MembershipTracker.class,
                    "members.isOtherHolderOnlyVoter(latest, lastSlot)",
                    "false"),
            ReusedNameTest.class,
            "rebuiltMemberDoesNotLeadFromTheSnapshotOfItsPredecessor",
            "leads alone"),
        MutantCase.story(
            SourceMutant.named("take a snapshot between the first version and the group id")
                .replace(
                    "io.quorate.core.runtime.apply.SnapshotManager",
                    "if (isGroupIdImminent())",
                    "if (false)"),
            FirstSnapshotTest.class,
            "keepsTheEventOfTheUpgradeOnS3",
            "no longer retained"),
        MutantCase.story(
            SourceMutant.named("start the first backend without its settings")
                .replace(
                    "io.quorate.core.runtime.switching.BackendDirectoryManager",
                    "throw policy.missingSettings(original, e);",
                    ""),
            MissedSwitchesTest.class,
            "s3ReplicaWithoutItsSettingsIsRefusedUntilTheyAreRestored",
            "the start without a bucket"),
        MutantCase.story(
            SourceMutant.named("only reject a descendant")
                .replace(ADMISSION, "mayExclude(otherId)", "false"),
            ReusedNameTest.class,
            "supersededMemberJoinsWithAnEmptyDirectory",
            "superseded"),
        MutantCase.story(
            SourceMutant.named("accept an old copy of a directory")
                .replace(CLAIM, "claim.checkCopy();", "null;"),
            WrongHolderTest.class,
            "oldCopyOfADirectoryStops",
            "the old copy stops"),
        MutantCase.story(
            SourceMutant.named("let a displaced directory wait")
                .replace(CLAIM, "directory().isDisplacedBy(holder)", "false"),
            ReusedNameTest.class,
            "oldMachineStopsAlthoughItsNameIsConnected",
            "keeps running"),
        MutantCase.story(
            SourceMutant.named("record an empty directory for a name in use")
                .replace(CLAIM, "known.isVacant(candidate.sender())", "true"),
            WrongHolderTest.class,
            "emptyDirectoryWithJoinDoesNotGetTheNameOfAVoter",
            "has lost its data"),
        MutantCase.story(
            SourceMutant.named("connect a new member to a lagging peer")
                .replace(CLAIM, "return unsafe", "return false"),
            WrongHolderTest.class,
            "newMemberWithAnIncompleteLogAvoidsAPeerThatMissedItsAddition",
            "counts as its predecessor"),
        MutantCase.story(
            SourceMutant.named("ignore the record of a member that the log lacks")
                .replace(
                    Roster.class,
                    "holder.slot() > view.slot()",
                    "holder.slot() > view.slot() && (view.slot() == 0 || members().has(name))"),
            WrongHolderTest.class,
            "memberThatMissedAnAdditionFormsAQuorumWithTheNewMember",
            "a leader"),
        MutantCase.story(
            SourceMutant.named("create a group without all members")
                .replace(DISCOVERY, "!problems.isEmpty()", "problems.size() >= all.size()"),
            InitialMembersTest.class,
            "emptyMajorityDoesNotCreateASecondGroup",
            "a second group"),
        MutantCase.story(
            SourceMutant.named("let a lost disk wait to be added")
                .replace(DISCOVERY, "!roster.isVacant(own.node())", "false"),
            WrongHolderTest.class,
            "emptyDirectoryWithoutJoinStops",
            "the stop reason"),
        MutantCase.story(
            SourceMutant.named("recover from a group without a leader")
                .replace(PeerSurvey.class, "report.hasLeader() || !needsLeader", "true"),
            WrongHolderTest.class,
            "oldMachinesWithoutAQuorumDoNotConfirmTheHistory",
            "another group"),
        MutantCase.story(
            SourceMutant.named("ask a moved peer about a switch at its old address")
                .replace(
                    "io.quorate.core.identity.AdmissionHandler",
                    "moved.onCall(from, theirs.address());",
                    ""),
            SkippedVoterTest.class,
            "voterThatMissedAMoveAndASwitchFollowsTheMovedPeer",
            "a leader"));
  }
}
