// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.SessionOptions;
import io.quorate.api.SessionOptions.Order;
import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.IdleSessionClient;
import java.time.Duration;
import java.util.Objects;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

/**
 * Scenarios with process pauses and wall clock steps that every backend must pass. The pause
 * scenarios run with several seeds, because their outcome depends on scheduling. Each run uses a
 * new backend instance.
 */
public interface ClockContract {
  int PAUSE_SEEDS = 6;

  Duration SESSION_EXPIRY = Duration.ofSeconds(10);

  /** Returns the backend with its default settings. */
  SimBackend withDefaults();

  @Test
  default void forwardClockStepExpiresNoLiveSession() {
    steppedClocks(Duration.ofDays(730));
  }

  @Test
  default void backwardClockStepExpiresNoLiveSession() {
    steppedClocks(Duration.ofHours(-2));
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
