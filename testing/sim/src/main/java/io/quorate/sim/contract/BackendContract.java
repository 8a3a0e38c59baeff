// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.script.ScenarioSuite;
import java.util.List;

/** The scenarios that every backend must pass: pauses, clock steps, timers and lost connections. */
public interface BackendContract
    extends ClockContract,
        DivergenceContract,
        EqualStatesContract,
        SnapshotComparisonContract,
        LostConnectionContract,
        OutboxContract,
        PreferredLeaderContract,
        SleepContract,
        WrongClockContract,
        SlowReaderContract,
        ScenarioSuite {
  @Override
  SimBackend backend();

  /** Returns the backend with its default settings. */
  @Override
  SimBackend withDefaults();

  @Override
  default SimBackend withDefaultTimeouts() {
    return withDefaults();
  }

  /** Returns the backend with lease reads enabled. */
  @Override
  SimBackend withLeases();

  /** Starts three replicas and waits for a leader. */
  @Override
  Scenario group();

  @Override
  default List<String> scenarioFiles() {
    return List.of("backend/slow-replicas");
  }

  @Override
  default Scenario.Builder setup(String name) {
    return Scenario.of(
        switch (name) {
          case "defaults" -> withDefaultTimeouts();
          case "short-timeouts" -> withDefaults();
          case "leases" -> withLeases();
          case "random" -> backend();
          case "ordinary" -> backend().ordinarily();
          default -> throw new IllegalArgumentException("unknown setup " + name);
        });
  }
}
