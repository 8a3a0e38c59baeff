// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import io.quorate.sim.Simulation;
import io.quorate.sim.contract.QuorumSwarmContract;
import io.quorate.sim.contract.RegressionSeedRunner;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs simulated Raft groups with random fault injection. If a seed fails, reproduce the failure as
 * a scripted scenario before fixing the bug.
 */
final class RaftRandomizedTest implements QuorumSwarmContract {
  private static final Simulation SWARM =
      Simulation.of(RaftWorlds.swarm()).time(Duration.ofSeconds(10));

  @Override
  public Simulation swarm() {
    return SWARM;
  }

  @Override
  public List<String> ownRareEvents() {
    return List.of(
        "note.raft §6.2 check quorum", "note.raft §3.10 transfer", "node.halted by storage");
  }

  @Override
  public List<String> ownStormEvents() {
    return List.of(
        "storm.held until the receiver follows a leader",
        "storm.held until the receiver campaigns");
  }

  @Override
  public List<String> ownMembershipEvents() {
    return List.of(
        "members.joint",
        "members.promotion cut short",
        "members.restart in a change",
        "members.removed stops");
  }

  // Replays seeds that exposed bugs. With seed 1251, a snapshot arrived while committed entries
  // were being read from disk. With seed 1344, the entries after a snapshot were compacted while
  // the snapshot was being transferred.
  @ParameterizedTest
  @ValueSource(longs = {4, 12, 32, 60, 1251, 1344})
  void regressionSeeds(long seed) {
    RegressionSeedRunner.assertPasses(SWARM.seed(seed));
  }

  /**
   * Regression: the old members stayed in effect after a snapshot replaced a corrupt configuration.
   */
  @Test
  void snapshotReplacesCorruptConfiguration() {
    RegressionSeedRunner.assertPasses(SWARM.time(Duration.ofSeconds(60)).seed(80289));
  }

  /**
   * Regression: a leader that started with a corrupt configuration never replicated to a new
   * member.
   */
  @Test
  void repairedConfigurationTakesEffect() {
    RegressionSeedRunner.assertPasses(SWARM.time(Duration.ofSeconds(60)).seed(51742));
  }

  // Regression: retried keep-alives filled the log faster than it was applied. LogClientTest has a
  // fast test for the same bug.
  @Test
  @Tag("slow")
  void keepAliveRetriesDoNotFloodLog() {
    RegressionSeedRunner.assertPasses(SWARM.time(Duration.ofSeconds(45)).seed(610));
  }
}
