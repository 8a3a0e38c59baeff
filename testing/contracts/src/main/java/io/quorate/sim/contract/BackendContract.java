// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.ReadConsistency;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The scenarios that every backend must pass: pauses, clock steps, timers and lost connections. */
public interface BackendContract
    extends DivergenceContract, EqualStatesContract, PreferredLeaderContract, SleepContract {
  @Override
  SimBackend backend();

  /** Returns the backend with its default settings. */
  SimBackend withDefaults();

  @Override
  default SimBackend withDefaultTimeouts() {
    return withDefaults();
  }

  /** Returns the backend with lease reads enabled. */
  @Override
  SimBackend withLeases();

  /** Starts three replicas and waits for a leader. */
  Scenario group();

  /** Returns how long a failover may take after the leader's connections have closed. */
  default Duration failoverMax() {
    return Duration.ofMillis(60);
  }

  @Test
  default void leaderPausedMidTurnServesNoStaleBoundedRead() {
    ClockScenarios.pausedLeader(
        this::withDefaults, ReadConsistency.bounded(Duration.ofMillis(200)));
  }

  @Test
  default void leaderPausedMidTurnServesNoStaleLeaseRead() {
    ClockScenarios.pausedLeader(this::withLeases, ReadConsistency.LEASE);
  }

  @Test
  default void pausedSingleReplicaExpiresNoLiveSession() {
    ClockScenarios.pausedSingleReplica(this::withDefaults);
  }

  @Test
  default void forwardClockStepExpiresNoLiveSession() {
    ClockScenarios.steppedClocks(this::withDefaults, Duration.ofDays(730));
  }

  @Test
  default void backwardClockStepExpiresNoLiveSession() {
    ClockScenarios.steppedClocks(this::withDefaults, Duration.ofHours(-2));
  }

  @Test
  default void aLeaderThatCannotProveItAttemptsNothing() {
    OutboxStories.aLeaderThatCannotProveItAttemptsNothing(backend().ordinarily());
  }

  @Test
  default void effectExpiresDuringOutage() {
    OutboxStories.effectExpiresDuringOutage(backend().ordinarily());
  }

  @Test
  default void aTimerFiresInAnIdleGroupWhereverClocksAreSet() {
    OutboxStories.aTimerFiresInAnIdleGroupWhereverClocksAreSet(backend().ordinarily());
  }

  @Test
  default void crashedLeaderIsDetectedImmediately() {
    LostConnectionStories.aDeadLeaderIsMissedAtOnce(group(), failoverMax());
  }

  @Test
  default void readsWaitForTheirConnection() {
    SlowReaderStories.readsWaitForTheirConnection(group());
  }

  @Test
  default void expiredReadsDoNotRun() {
    SlowReaderStories.expiredReadsDoNotRun(group());
  }

  @Test
  default void singleDisconnectCausesNoElection() {
    LostConnectionStories.whoIsHeardStays(group());
  }

  @Test
  default void writesSucceedDespiteConnectionResets() {
    LostConnectionStories.breakingConnectionsLeaveALeader(group());
  }

  @Test
  default void distantFollowerServesReads() {
    SlowReaderStories.distantFollowerServesReads(group());
  }
}
