// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.scenario.Scenario;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The scenarios that every backend must pass if it replicates its log to a quorum of local disks.
 */
public interface QuorumContract
    extends BackendContract,
        PreferredLeaderContract.WithQuorum,
        SleepContract.WithQuorum,
        DisasterRecoveryScenarios {
  /**
   * Returns a backend that sends entries one by one, so that a restart can occur between two
   * entries.
   */
  SimBackend withSingleEntries();

  /** Returns true if a voter redirects waiting commands before the election has ended. */
  default boolean redirectsDuringElection() {
    return true;
  }

  @Override
  default Scenario group() {
    return Scenario.of(withDefaults()).seed(7).start();
  }

  @Override
  default List<String> scenarioFiles() {
    return List.of(
        "backend/slow-replicas", "quorum/membership", "quorum/full-disks", "quorum/lost-entries");
  }

  @Override
  default Scenario.Builder setup(String name) {
    return switch (name) {
      case "single-entries" -> Scenario.of(withSingleEntries());
      case "frequent-snapshots" ->
          Scenario.of(withDefaults())
              .limits(SmallLimits.of(3_000, 2, RuntimeLimits.DEFAULT.tailBytesMax()));
      default -> BackendContract.super.setup(name);
    };
  }

  @Test
  default void commandsWaitForTheNextLeader() {
    boolean early = LostConnectionContract.commandsWaitForTheNextLeader(group(), failoverMax());
    assertThat(early || !redirectsDuringElection())
        .as("the client is redirected during the election")
        .isTrue();
  }

  @Test // Rule: Throttle writes when a voter lags
  @Tag("full")
  default void slowFollowerLagStaysBounded() {
    SaturatedClusterFixture.Result result = new SaturatedClusterFixture(withDefaults()).run(0.65);
    // The lag must stay well below the amount of log that the leader retains, which is at least 64
    // MiB with the default settings of every backend.
    assertThat(result.lagBytesMax()).as("lag of the slower follower").isLessThan(34L << 20);
    assertThat(result.throughput()).isGreaterThan(0.4);
  }

  @Test
  @Tag("slow")
  default void muchSlowerFollowerIsLeftBehind() {
    assertThat(new SaturatedClusterFixture(withDefaults()).run(0.05).throughput())
        .isGreaterThan(0.4);
  }

  @Test
  @Tag("slow")
  default void deadFollowerCostsNoThroughput() {
    assertThat(new SaturatedClusterFixture(withDefaults()).runWithDeadFollower().throughput())
        .isGreaterThan(0.9);
  }

  @Test
  default void deletesPassRefusedCommandsOnFullDisks() {
    FullDiskDeletesScenario.run(withDefaults(), 3);
    FullDiskDeletesScenario.run(withDefaults(), 1);
  }

  @Test
  default void deposedLeaderWithLongerLogIsNotChosen() {
    SurvivorChoiceScenario.run(withDefaults());
  }
}
