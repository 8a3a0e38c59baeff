// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static io.quorate.sim.contract.DamagedLogStories.checkRepaired;
import static io.quorate.sim.contract.DamagedLogStories.corrupt;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Checks that a quorum backend repairs corrupt log entries from intact copies on peers. */
public interface LogRepairContract {
  /** Returns the backend with its default settings. */
  SimBackend withDefaults();

  /** Starts three replicas. They should cache few entries, so that entries are read from disk. */
  Scenario startGroup();

  @Test // A follower fetches corrupt entries from peers before it applies them.
  default void repairsFollower() {
    Scenario s = startGroup();
    s.puts(1, 30, 100);
    SimNode follower = s.follower(1);
    s.crash(follower);
    corrupt(follower, 5, 6, 7, 20, follower.disk().lastSlot());
    s.puts(1, 5, 100);
    s.restart(follower);
    checkRepaired(s);
    assertThat(s.count("disk.restart with faulty slots")).isPositive();
  }

  @Test // All replicas restart at the same time, each with different corrupt entries.
  default void repairsDifferentSlotsOnAllReplicas() {
    Scenario s = startGroup();
    s.puts(1, 30, 100);
    s.run(Duration.ofSeconds(5));
    s.cluster().nodes().forEach(s::crash);
    long slot = 4;
    for (SimNode node : s.cluster().nodes()) {
      corrupt(node, slot, slot + 10, slot + 11);
      slot += 3;
    }
    corrupt(s.node(3), s.node(3).disk().lastSlot());
    s.cluster().nodes().forEach(s::restart);
    s.puts(2, 5, 100);
    checkRepaired(s);
  }

  @Test
  default void aLostTruncationIsRepairedFromPeers() {
    DamagedLogStories.aLostTruncationIsRepairedFromPeers(this::withDefaults);
  }
}
