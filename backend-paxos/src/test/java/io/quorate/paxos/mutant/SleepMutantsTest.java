// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.mutant;

import io.quorate.paxos.scenario.PaxosScenariosTest;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;

/** Checks the sleep scenarios with a recovering acceptor, which answers no heartbeats. */
final class SleepMutantsTest implements MutantSuite {
  private static final String CORE = "io.quorate.core.runtime.loop.SleepingCore";

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        MutantCase.story(
            SourceMutant.named("ignore an offer to sleep")
                .replace(CORE, "recovering.add(from);", ""),
            PaxosScenariosTest.class,
            "aGroupSleepsUntilTheVoterThatBlocksARecoveryReturns",
            "the group sleeps"),
        MutantCase.story(
            SourceMutant.named("wake for a caller that is not a member")
                .replace(CORE, "isLeader() && !isFollower(peer)", "false"),
            PaxosScenariosTest.class,
            "aReplicaWhoseAdditionWasLostDoesNotKeepTheLeaderAwake",
            "the group sleeps"),
        MutantCase.story(
            SourceMutant.named("count a recovering acceptor toward the quorum")
                .replace(
                    CORE,
                    "!overdue.contains(peer) && !recovering.contains(peer)",
                    "!overdue.contains(peer)"),
            PaxosScenariosTest.class,
            "aRecoveringReplicaDoesNotCompleteTheQuorumOfASleepingLeader",
            "the leader steps down"));
  }
}
