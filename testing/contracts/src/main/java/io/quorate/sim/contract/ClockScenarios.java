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

/**
 * Scenarios with process pauses and wall clock steps that every backend must pass. The pause
 * scenarios run with several seeds, because their outcome depends on scheduling. Each run uses a
 * new backend instance.
 */
public final class ClockScenarios {
  private static final int SEEDS = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration EXPIRY = Duration.ofSeconds(10);

  private ClockScenarios() {}

  /** Checks that a leader that was replaced during a pause serves no stale read when it resumes. */
  public static void pausedLeader(Supplier<SimBackend> backend, ReadConsistency consistency) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Scenario s = Scenario.of(backend.get()).seed(seed).start();
      s.await(s.client(1).put(1, 10));
      s.await(s.client(2).get(1, consistency));
      s.run(Duration.ofMillis(300));
      SimNode old = s.leader();
      // Commit a write so that the leader has heard from a quorum just before it is paused.
      s.await(s.client(1).put(2, 5));
      s.isolate(old);
      s.pause(old);
      s.untilAnotherLeads(TIMEOUT, old);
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
  public static void pausedFollower(Supplier<SimBackend> backend) {
    for (int seed = 1; seed <= SEEDS; seed++) {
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
          Pending unused = s.client(2).get(1, ReadConsistency.LEASE);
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
  public static void steppedClocks(Supplier<SimBackend> backend, Duration by) {
    Scenario s = Scenario.of(backend.get()).seed(7).start();
    SessionOptions options = new SessionOptions(Order.SUBMISSION, EXPIRY);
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
  public static void pausedSingleReplica(Supplier<SimBackend> backend) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Scenario s = Scenario.of(backend.get()).nodes(1).seed(seed).start();
      SessionOptions options = new SessionOptions(Order.SUBMISSION, EXPIRY);
      assertSessionsStayAlive(s, options);
      s.pause(s.node(1));
      s.run(EXPIRY.multipliedBy(5));
      s.resume(s.node(1));
      s.run(EXPIRY.dividedBy(2));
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
      s.run(EXPIRY.dividedBy(8));
    }
  }

  private static void assertIdleSessionExpires(Scenario s) {
    long startNanos = s.world().now();
    IdleSessionClient dead = new IdleSessionClient(s.world(), s.cluster(), EXPIRY);
    s.until(dead::isExpired, EXPIRY.multipliedBy(2), "the session of a crashed client expires");
    assertThat(s.world().now() - startNanos).isGreaterThan(EXPIRY.toNanos() * 9 / 10);
  }
}
