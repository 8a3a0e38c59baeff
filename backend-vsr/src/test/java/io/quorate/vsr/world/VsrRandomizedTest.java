// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.world;

import io.quorate.sim.Simulation;
import io.quorate.sim.contract.FlexibleQuorumContract;
import io.quorate.sim.contract.QuorumSwarmContract;
import io.quorate.sim.contract.RegressionSeedRunner;
import io.quorate.sim.contract.SwarmContract;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs simulated VSR groups with random fault injection. If a seed fails, reproduce the failure as
 * a scripted scenario before fixing the bug.
 */
final class VsrRandomizedTest implements QuorumSwarmContract, FlexibleQuorumContract {
  private static final Simulation SWARM =
      Simulation.of(VsrWorlds.swarm()).time(Duration.ofSeconds(10));

  @Override
  public Simulation swarm() {
    return SWARM;
  }

  @Override
  public List<String> ownRareEvents() {
    return List.of(
        "note.vsr §4.2 conflict",
        "note.vsr §4.2 handover",
        "note.vsr §4.1 resigns",
        "note.vsr repair",
        "node.halted by storage");
  }

  @Override
  public List<String> ownStormEvents() {
    return List.of("storm.held until the receiver gets another election message");
  }

  @Override
  public List<String> ownMembershipEvents() {
    return List.of(
        "members.other voters proposed",
        "members.promotion cut short",
        "members.restart in a change",
        "members.removed stops");
  }

  // Replays seeds that exposed bugs. With seed 217, a primary started a view that had already been
  // superseded. With seed 195, the log matched a snapshot but had a later conflicting op that was
  // not in memory. With seed 524, a vote was sent before its view was durable, and only a
  // recovering replica knew of that view. With seed 140091, an old superblock reappeared and
  // described a log that had been replaced.
  @ParameterizedTest
  @ValueSource(longs = {195, 217, 524, 140091})
  @Tag("full")
  void regressionSeeds(long seed) {
    RegressionSeedRunner.assertPasses(SWARM.time(Duration.ofSeconds(60)).seed(seed));
  }

  // Permanent disk damage is excluded, because with these quorums it could block all view changes.
  @ParameterizedTest
  @CsvSource({"2, 2, 2", "4, 2, 3", "5, 2, 4", "6, 3, 4"})
  @Tag("full")
  void staysCorrectWithOtherGroupAndQuorumSizes(int nodes, int replication, int viewChange) {
    Simulation simulation =
        Simulation.of(VsrWorlds.swarm(replication, viewChange))
            .faults("crash,pause,partition,flap,clog,slow,loss,kind,client,disk-stall,clock");
    SwarmContract.staysRight(simulation.nodes(nodes).time(Duration.ofSeconds(8)), 1, 4);
  }

  /**
   * Regression: a backup waited for an op that was corrupt on the primary and compacted elsewhere.
   */
  @Test
  void primaryStepsDownIfBackupNeedsUnrepairableOp() {
    RegressionSeedRunner.assertPasses(SWARM.time(Duration.ofSeconds(60)).seed(50410));
  }
}
