// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.scenario.Scenario;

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
        SlowReaderContract {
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
}
