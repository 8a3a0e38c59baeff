// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.SessionOptions;
import io.quorate.api.SessionOptions.Order;
import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.IdleSessionClient;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

/**
 * Scenarios with process pauses and wall clock steps that every backend must pass. The pause
 * scenarios run with several seeds, because their outcome depends on scheduling. Each run uses a
 * new backend instance.
 */
public interface ClockContract {
  int PAUSE_SEEDS = 6;
  Duration PAUSE_TIMEOUT = Duration.ofSeconds(20);
  Duration SESSION_EXPIRY = Duration.ofSeconds(10);

  /** Returns the backend with its default settings. */
  SimBackend withDefaults();

  /** Returns the backend with lease reads enabled. */
  SimBackend withLeases();

  @Test
  default void leaderPausedMidTurnServesNoStaleBoundedRead() {
    pausedLeader(this::withDefaults, ReadConsistency.bounded(Duration.ofMillis(200)));
  }

  @Test
  default void leaderPausedMidTurnServesNoStaleLeaseRead() {
    pausedLeader(this::withLeases, ReadConsistency.LEASE);
  }

  @Test
  default void forwardClockStepExpiresNoLiveSession() {
    steppedClocks(Duration.ofDays(730));
  }

  @Test
  default void backwardClockStepExpiresNoLiveSession() {
    steppedClocks(Duration.ofHours(-2));
  }

  /** Checks that a leader that was replaced during a pause serves no stale read when it resumes. */
  private static void pausedLeader(Supplier<SimBackend> backend, ReadConsistency consistency) {
    for (int seed = 1; seed <= PAUSE_SEEDS; seed++) {
      Scenario s = Scenario.of(backend.get()).seed(seed).start();
      s.await(s.client(1).put(1, 10));
      s.await(s.client(2).get(1, consistency));
      s.run(Duration.ofMillis(300));
      SimNode old = s.leader();
      // Commit a write so that the leader has heard from a quorum just before it is paused.
      s.await(s.client(1).put(2, 5));
      s.isolate(old);
      s.pause(old);
      s.untilAnotherLeads(PAUSE_TIMEOUT, old);
      s.await(s.client(3).put(1, 11));
      s.run(Duration.ofMillis(300));
      Pending read = s.client(2).get(1, consistency); // This request is sent to the old leader.
      s.run(Duration.ofMillis(20));
      s.resume(old);
      s.run(Duration.ofMillis(50));
      s.heal();
      s.await(read);
      s.check();
    }
  }

  /**
   * Checks that a follower that was paused starts its lease timer when it resumes, instead of using
   * a clock reading from before the pause.
   */
  static void pausedFollower(Supplier<SimBackend> backend) {
    for (int seed = 1; seed <= PAUSE_SEEDS; seed++) {
      Scenario s = Scenario.of(backend.get()).seed(seed).start();
      s.await(s.client(1).put(1, 10));
      s.await(s.client(2).get(1, ReadConsistency.LEASE));
      SimNode old = s.leader();
      SimNode stopped = s.follower(1);
      s.happens("cut " + old.id() + " " + s.follower(2).id());
      s.run(Duration.ofMillis(700));
      if (s.leader() == old) {
        s.pause(stopped);
        s.run(Duration.ofMillis(250));
        s.resume(stopped);
        // Give the resumed follower time to send an acknowledgement to the leader.
        s.run(Duration.ofNanos(450_000));
        s.isolate(old);
        Pending write = s.client(3).put(1, 11);
        for (int i = 0; i < 100; i++) {
          // The result is not needed here, because s.check() fails if any read was stale.
          var _ = s.client(2).get(1, ReadConsistency.LEASE);
          s.run(Duration.ofMillis(2));
        }
        s.heal();
        s.await(write);
      }
      s.check();
    }
  }

  /**
   * Checks that sessions do not depend on wall clocks: active sessions must stay alive, and
   * abandoned sessions must expire. The scenario steps all wall clocks, corrects them, and also
   * restarts the group with wrong clocks.
   */
  private void steppedClocks(Duration by) {
    Scenario s = Scenario.of(withDefaults()).seed(7).start();
    SessionOptions options = new SessionOptions(Order.SUBMISSION, SESSION_EXPIRY);
    assertSessionsStayAlive(s, options);
    stepClocks(s, by);
    assertSessionsStayAlive(s, options);
    ReplicaReport report = Objects.requireNonNull(s.leader().report());
    assertThat(report.counters().get("consensus_time_ahead_ms"))
        .isCloseTo(-by.toMillis(), Offset.offset(2_000L));
    assertIdleSessionExpires(s);
    stepClocks(s, by.negated());
    assertSessionsStayAlive(s, options);
    assertIdleSessionExpires(s);
    stepClocks(s, by);
    s.cluster().nodes().forEach(s::crash);
    s.cluster().nodes().forEach(s::restart);
    assertSessionsStayAlive(s, options);
    stepClocks(s, by.negated());
    assertSessionsStayAlive(s, options);
    assertIdleSessionExpires(s);
    s.check();
  }

  /**
   * Checks that active sessions survive when the only replica pauses for longer than the session
   * timeout.
   */
  @Test
  default void pausedSingleReplicaExpiresNoLiveSession() {
    for (int seed = 1; seed <= PAUSE_SEEDS; seed++) {
      Scenario s = Scenario.of(withDefaults()).nodes(1).seed(seed).start();
      SessionOptions options = new SessionOptions(Order.SUBMISSION, SESSION_EXPIRY);
      assertSessionsStayAlive(s, options);
      s.pause(s.node(1));
      s.run(SESSION_EXPIRY.multipliedBy(5));
      s.resume(s.node(1));
      s.run(SESSION_EXPIRY.dividedBy(2));
      assertSessionsStayAlive(s, options);
      s.check();
    }
  }

  private static void stepClocks(Scenario s, Duration by) {
    s.cluster().nodes().forEach(node -> node.clock().step(by.toNanos()));
  }

  /** Sends periodic commands from two clients for longer than the session timeout. */
  private static void assertSessionsStayAlive(Scenario s, SessionOptions options) {
    for (int i = 0; i < 12; i++) {
      s.await(s.client(1 + i % 2, options).add(1, 1));
      s.run(SESSION_EXPIRY.dividedBy(8));
    }
  }

  private static void assertIdleSessionExpires(Scenario s) {
    long startNanos = s.world().now();
    IdleSessionClient dead = new IdleSessionClient(s.world(), s.cluster(), SESSION_EXPIRY);
    s.until(
        dead::isExpired, SESSION_EXPIRY.multipliedBy(2), "the session of a crashed client expires");
    assertThat(s.world().now() - startNanos).isGreaterThan(SESSION_EXPIRY.toNanos() * 9 / 10);
  }
}
