// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.mutant.SourceMutant.named;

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
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks that the simulated operator detects bugs in startup, admission, reads and upgrades. */
final class OperatorMutantsTest implements MutantSuite {
  /** Minimizes a failing seed, and returns the failure of the resulting scenario file. */
  private static @Nullable String minimizedSeeds(long seed) {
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

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("read before the read index is applied")
            .replace(
                QueryExecutor.class,
                "shared.applier.appliedSlot() >= preconditions.minSlot()",
                "true")
            .failsSeeds(
                OperatorMutantsTest::minimizedSeeds, 1, 100, "a linearizable read is stale"),
        named("activate a version without migrating the state")
            .replace("StateMachineInvoker", "machine.upgrade(fromVersion, context);", "")
            .failsTest(
                OperatorRunTest.class, "aRestoredBackupIsUpgradedAgain", "runs the wrong version"),
        named("forward a numbered command without its session")
            .replace(
                ProxyClient.class,
                "long firstPending, byte[] command, long timeoutNanos) {",
                "long firstPending, byte[] command, long timeoutNanos) {"
                    + " if (sequence > 0) return submitOnce(command, timeoutNanos);")
            .failsTest(
                OperatorRunTest.class,
                "aProxyCallerRetriesAcrossAForcedRecovery",
                "not applied exactly once"),
        named("continue a watch up to the gap of a forced recovery")
            .replace("EventWatch", "if (positionPredatesRecovery)", "if (false)")
            .failsTest(
                RecoveredWatchTest.class,
                "raftWatchDoesNotContinueWithOverwrittenEntries",
                "events of both histories"),
        named("time out as an earlier holder of the name")
            .replace(
                MembershipTracker.class,
                "members.isOtherHolderOnlyVoter(latest, lastSlot)",
                "false")
            .failsTest(
                ReusedNameTest.class,
                "rebuiltMemberDoesNotLeadFromTheSnapshotOfItsPredecessor",
                "leads alone"),
        named("take a snapshot between the first version and the group id")
            .replace("SnapshotManager", "if (isGroupIdImminent())", "if (false)")
            .failsTest(
                FirstSnapshotTest.class, "keepsTheEventOfTheUpgradeOnS3", "no longer retained"),
        named("start the first backend without its settings")
            .replace("BackendDirectoryManager", "throw policy.missingSettings(original, e);", "")
            .failsTest(
                MissedSwitchesTest.class,
                "s3ReplicaWithoutItsSettingsIsRefusedUntilTheyAreRestored",
                "the start without a bucket"),
        named("only reject a descendant")
            .replace("AdmissionPolicy", "mayExclude(otherId)", "false")
            .failsTest(
                ReusedNameTest.class, "supersededMemberJoinsWithAnEmptyDirectory", "superseded"),
        named("accept an old copy of a directory")
            .replace("Claim", "claim.checkCopy();", "null;")
            .failsTest(WrongHolderTest.class, "oldCopyOfADirectoryStops", "the old copy stops"),
        named("let a displaced directory wait")
            .replace("Claim", "directory().isDisplacedBy(holder)", "false")
            .failsTest(
                ReusedNameTest.class, "oldMachineStopsAlthoughItsNameIsConnected", "keeps running"),
        named("record an empty directory for a name in use")
            .replace("Claim", "known.isVacant(candidate.sender())", "true")
            .failsTest(
                WrongHolderTest.class,
                "emptyDirectoryWithJoinDoesNotGetTheNameOfAVoter",
                "has lost its data"),
        named("connect a new member to a lagging peer")
            .replace("Claim", "return unsafe", "return false")
            .failsTest(
                WrongHolderTest.class,
                "newMemberWithAnIncompleteLogAvoidsAPeerThatMissedItsAddition",
                "counts as its predecessor"),
        named("ignore the record of a member that the log lacks")
            .replace(
                Roster.class,
                "holder.slot() > view.slot()",
                "holder.slot() > view.slot() && (view.slot() == 0 || members().has(name))")
            .failsTest(
                WrongHolderTest.class,
                "memberThatMissedAnAdditionFormsAQuorumWithTheNewMember",
                "a leader"),
        named("create a group without all members")
            .replace("GroupDiscovery", "!problems.isEmpty()", "problems.size() >= all.size()")
            .failsTest(
                InitialMembersTest.class,
                "emptyMajorityDoesNotCreateASecondGroup",
                "a second group"),
        named("let a lost disk wait to be added")
            .replace("GroupDiscovery", "!roster.isVacant(own.node())", "false")
            .failsTest(WrongHolderTest.class, "emptyDirectoryWithoutJoinStops", "the stop reason"),
        named("recover from a group without a leader")
            .replace(PeerSurvey.class, "report.hasLeader() || !needsLeader", "true")
            .failsTest(
                WrongHolderTest.class,
                "oldMachinesWithoutAQuorumDoNotConfirmTheHistory",
                "another group"),
        named("ask a moved peer about a switch at its old address")
            .replace("AdmissionHandler", "moved.onCall(from, theirs.address());", "")
            .failsTest(
                SkippedVoterTest.class,
                "voterThatMissedAMoveAndASwitchFollowsTheMovedPeer",
                "a leader"));
  }
}
