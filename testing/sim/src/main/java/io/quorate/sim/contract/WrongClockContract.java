// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.effect.EffectOptions;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Checks that consensus time follows the majority of the clocks. The simulator also compares every
 * new entry with the true time, in these scenarios as in all others.
 */
public interface WrongClockContract {
  Duration TWO_DAYS = Duration.ofDays(2);
  Duration WEEK = Duration.ofDays(7);
  Duration ELECTION_TIME = Duration.ofSeconds(30);

  /** Returns the backend with its default settings. */
  SimBackend withDefaults();

  @Test
  default void aLeaderThatStartedTwoDaysAheadKeepsTheTime() {
    leadWithWrongClock(TWO_DAYS, "48h ahead of consensus time");
  }

  @Test
  default void aLeaderThatStartedTwoDaysBehindKeepsTheTime() {
    leadWithWrongClock(TWO_DAYS.negated(), "48h behind consensus time");
  }

  private void leadWithWrongClock(Duration error, String report) {
    Scenario s = Scenario.of(withDefaults()).effects(EffectOptions.DEFAULT).start();
    s.await(s.client(1).schedule(1, Duration.ofDays(1)));
    SimNode wrong = s.follower(1);
    restartWithClockError(s, wrong, error);
    lead(s, wrong);
    assertTime(s, Duration.ZERO);

    s.await(s.client(1).schedule(2, Duration.ofSeconds(5)));
    s.run(Duration.ofSeconds(4));
    assertThat(s.count("timer.fired")).isZero();
    s.run(Duration.ofSeconds(2));
    assertThat(s.count("timer.fired")).isEqualTo(1);
    assertThat(details(wrong)).containsEntry("clock", report).containsEntry("clocks", "agree");
    assertThat(details(s.follower(1))).doesNotContainKey("clock");

    wrong.clock().step(-error.toNanos());
    assertTime(s, Duration.ZERO);
    assertThat(details(wrong)).doesNotContainKey("clock");
    s.check();
  }

  @Test
  default void aClockThatJumpsWhileItsReplicaLeadsIsIgnored() {
    Scenario s = Scenario.of(withDefaults()).start();
    s.leader().clock().step(TWO_DAYS.toNanos());
    s.run(Duration.ofMinutes(5)); // Following that clock at 1% would gain three seconds.
    assertTime(s, Duration.ZERO);
    s.check();
  }

  @Test
  default void aWrongFollowerOfASleepingGroupTakesOverWithTheTrueTime() {
    Scenario s = Scenario.of(withDefaults()).startCold();
    new SimMachines(List.of(s.cluster()));
    s.puts(1, 1, 0);
    SimNode wrong = s.follower(1);
    restartWithClockError(s, wrong, TWO_DAYS);
    s.run(Duration.ofMinutes(3));
    assertThat(details(wrong)).containsKeys("asleep", "clock");
    assertThat(requireNonNull(wrong.report()).counters().get("consensus_time_ahead_ms"))
        .isBetween(-TWO_DAYS.toMillis() - 100, -TWO_DAYS.toMillis() + 100);
    lead(s, wrong);
    assertTime(s, Duration.ZERO);
  }

  @Test
  default void twoReplicasThatDisagreeKeepServing() {
    Scenario s = Scenario.of(withDefaults()).nodes(2).start();
    s.puts(1, 1, 0);
    s.run(Duration.ofSeconds(10));
    SimNode wrong = s.follower(1);
    restartWithClockError(s, wrong, TWO_DAYS);
    lead(s, wrong);
    assertTime(s, Duration.ZERO);
    s.check();
  }

  @Test
  default void aNewGroupIgnoresAClockThatIsAhead() {
    for (int nodes = 2; nodes <= 3; nodes++) {
      for (int wrong = 1; wrong <= nodes; wrong++) {
        Scenario s = Scenario.of(withDefaults()).nodes(nodes).startCold();
        s.node(wrong).clock().step(Duration.ofDays(wrong == 1 ? 7_000 : 2).toNanos());
        assertTime(s, Duration.ZERO);
      }
    }
  }

  @Test
  default void aNewGroupIgnoresAClockThatIsAheadOnTheFirstReplicaToStart() {
    for (int wrong = 1; wrong <= 3; wrong++) {
      Scenario s = Scenario.of(withDefaults()).startCold();
      SimNode first = s.node(wrong);
      first.clock().step(TWO_DAYS.toNanos());
      for (SimNode other : s.cluster().nodes()) {
        if (other != first) {
          s.cutOneWay(first, other);
          s.cutOneWay(other, first);
        }
      }
      s.run(Duration.ofSeconds(3));
      s.heal();
      assertTime(s, Duration.ZERO);
    }
  }

  @Test
  default void timeCatchesUpAfterAWeekOfDowntime() {
    for (int nodes = 1; nodes <= 3; nodes++) {
      Scenario s = Scenario.of(withDefaults()).nodes(nodes).start();
      stopForAWeek(s);
      s.cluster().nodes().forEach(s::restart);
      assertTime(s, WEEK);
      s.check();
    }
  }

  @Test
  default void timeCatchesUpOnceAMajorityAgrees() {
    Scenario s = Scenario.of(withDefaults()).start();
    stopForAWeek(s);
    s.node(1).clock().step(TWO_DAYS.toNanos());
    s.restart(s.node(1));
    boolean needsQuorum = s.cluster().bucket() == null; // The store is the second clock.
    if (needsQuorum) {
      s.restart(s.node(2));
    }
    s.puts(1, 1, 0);
    assertThat(Duration.ofNanos(s.cluster().oracle().lastTimeNanos() - simulatedNanos(s)))
        .as("the part of the week that consensus time includes")
        .isLessThan(Duration.ofSeconds(1));
    assertThat(details(s.leader()).get("clocks")).startsWith("disagree");
    long laggingEpoch = s.cluster().oracle().leaders().lastKey();

    s.restart(s.node(3));
    s.run(Duration.ofSeconds(15));
    assertTime(s, WEEK);
    assertThat(s.cluster().oracle().leaders().lastKey())
        .as("the time jumps only in a new epoch")
        .isGreaterThan(laggingEpoch);
    s.check();
  }

  /** The lag comes from an outage after which the first clocks disagree. */
  @Test
  default void aSmallLagShortensNoTimerWhenTheLeaderChanges() {
    Duration lag = Duration.ofSeconds(4);
    Scenario s = Scenario.of(withDefaults()).effects(EffectOptions.DEFAULT).start();
    s.puts(1, 1, 0);
    s.cluster().nodes().forEach(s::crash);
    s.cluster().stepClocks(lag.toNanos());
    s.node(1).clock().step(TWO_DAYS.toNanos());
    s.restart(s.node(1));
    if (s.cluster().bucket() == null) {
      s.restart(s.node(2));
    }
    s.puts(1, 1, 0);
    s.node(1).clock().step(-TWO_DAYS.toNanos());
    s.cluster().nodes().stream().filter(node -> !node.isUp()).forEach(s::restart);
    s.run(Duration.ofSeconds(3));

    s.await(s.client(1).schedule(1, Duration.ofSeconds(10)));
    long startNanos = s.world().now();
    SimNode second = s.follower(1);
    SimNode third = s.follower(2);
    // The third leader hears of the lag only from the second, which leads for less than a second.
    s.crash(third);
    s.cut(s.leader(), third);
    s.restart(third);
    s.run(Duration.ofSeconds(1));
    lead(s, second);
    s.puts(1, 1, 0);
    lead(s, third);
    s.heal();
    s.puts(1, 1, 0);
    s.crash(third);
    s.until(() -> s.count("timer.fired") == 1, ELECTION_TIME, "the timer fires");
    assertThat(Duration.ofNanos(s.world().now() - startNanos))
        .isBetween(Duration.ofMillis(9_800), Duration.ofMillis(10_500));

    s.run(lag.multipliedBy(100));
    assertTime(s, lag);
  }

  @Test
  default void correctClocksAreNeverReportedAndCauseNoTransfer() {
    Scenario s = Scenario.of(withDefaults()).nodes(5).startCold();
    new SimMachines(List.of(s.cluster()));
    s.puts(1, 1, 0);
    SimNode paused = s.follower(1);
    s.pause(paused);
    s.puts(1, 1, 0);
    s.run(Duration.ofSeconds(20));
    s.resume(paused); // The readings that it now receives are 20 s old.
    s.puts(1, 1, 0);
    long elections = s.count("leader.elected");
    for (int second = 0; second < 150; second++) {
      s.run(Duration.ofSeconds(1));
      s.cluster().nodes().forEach(node -> assertThat(details(node)).doesNotContainKey("clock"));
    }
    assertThat(details(s.leader())).containsEntry("clocks", "agree");
    assertThat(s.count("leader.elected")).isEqualTo(elections);
    assertTime(s, Duration.ZERO);
  }

  private static void restartWithClockError(Scenario s, SimNode node, Duration error) {
    s.crash(node);
    node.clock().step(error.toNanos());
    s.restart(node);
    s.run(Duration.ofSeconds(3));
  }

  private static void stopForAWeek(Scenario s) {
    s.puts(1, 1, 0);
    s.cluster().nodes().forEach(s::crash);
    s.cluster().stepClocks(WEEK.toNanos());
  }

  private static void lead(Scenario s, SimNode node) {
    s.leader().order(new AdminCommand.TransferLeadership(node.id()));
    s.until(node::isLeader, ELECTION_TIME, node + " leads");
  }

  /** Writes an entry, and compares its time with that of the simulation plus the skipped time. */
  private static void assertTime(Scenario s, Duration skipped) {
    s.puts(1, 1, 0);
    long aheadNanos = s.cluster().oracle().lastTimeNanos() - simulatedNanos(s) - skipped.toNanos();
    assertThat(Duration.ofNanos(aheadNanos).abs())
        .as("error of consensus time")
        .isLessThan(Duration.ofMillis(1_200));
  }

  private static long simulatedNanos(Scenario s) {
    return SimClock.EPOCH_WALL_NANOS + s.world().now();
  }

  private static Map<String, String> details(SimNode node) {
    return requireNonNull(node.report()).protocol().details();
  }
}
