// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.balance.LeaderPreference;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that leadership moves to a preferred member without flapping. The tests configure a delay
 * of one second before leadership is transferred.
 */
public interface PreferredLeaderContract {
  /** Returns the backend under test. */
  SimBackend backend();

  @Test
  default void leadershipFollowsThePreferenceWithoutFailingCalls() {
    Scenario scenario = startPreferring(backend(), "n3", "n2");
    awaitLeader(scenario, 3);

    scenario.crash(scenario.node(3));
    awaitLeader(scenario, 2);
    scenario.restart(scenario.node(3));
    for (int i = 1; i < 10_000 && !scenario.node(3).isLeader(); i++) {
      var read = scenario.client(2).get(i % 10);
      scenario.await(scenario.client(1).put(i % 10, i));
      scenario.await(read);
      scenario.run(ofMillis(2));
    }

    assertThat(scenario.node(3).isLeader()).as("n3 takes over under load").isTrue();
    assertNoElection(scenario, 5);
    scenario.check();
  }

  @Test
  default void aPreferredLeaderThatKeepsCrashingIsTriedLessOften() {
    Scenario scenario = startPreferring(backend(), "n3");
    SimNode preferred = scenario.node(3);
    int terms = 0;
    while (scenario.world().runUntil(preferred::isLeader, ofMinutes(1).toNanos())) {
      terms++;
      scenario.run(ofMillis(500));
      scenario.crash(preferred);
      scenario.untilAnotherLeads(ofSeconds(30), preferred);
      scenario.restart(preferred);
    }

    assertThat(terms).as("number of times the crashing replica became leader").isBetween(3, 6);
    scenario.check();
  }

  @Test
  default void conflictingPreferencesCauseNoTransfer() {
    Scenario scenario = Scenario.of(backend().ordinarily()).startCold();
    // Configure cyclic preferences: n1 prefers n2, n2 prefers n3, and n3 prefers n1.
    var settings = scenario.cluster().settings();
    settings.preferLeaders(NodeId.of("n1"), preferring("n2", "n1", "n3"));
    settings.preferLeaders(NodeId.of("n2"), preferring("n3", "n2", "n1"));
    settings.preferLeaders(NodeId.of("n3"), preferring("n1", "n3", "n2"));
    scenario.puts(1, 1, 0);

    assertNoElection(scenario, 10);
  }

  @Test
  default void aManualTransferHoldsUntilItExpiresOrTheFormerLeaderRestarts() {
    Scenario scenario = startPreferring(backend(), "n3", "n2");
    SimNode preferred = scenario.node(3);
    AdminCommand transfer = new AdminCommand.TransferLeadership(NodeId.of("n1"));
    awaitLeader(scenario, 3);

    preferred.order(transfer);
    awaitLeader(scenario, 1);
    assertNoElection(scenario, 55);
    awaitLeader(scenario, 3);

    preferred.order(transfer);
    awaitLeader(scenario, 1);
    scenario.crash(preferred);
    scenario.restart(preferred);
    awaitLeader(scenario, 3);
    scenario.check();
  }

  @Test
  @Tag("full")
  default void thePreferredLeaderReturnsAfterRandomFaults() {
    runRandomFaults(1);
  }

  @Test
  @Tag("slow")
  default void thePreferredLeaderReturnsAfterManyRandomFaults() {
    runRandomFaults(100);
  }

  /** Adds the scenarios for backends that have learners and store the log on local disks. */
  interface WithQuorum extends PreferredLeaderContract {
    @Test
    default void aPreferredMemberWithAFullDiskDoesNotTakeOver() {
      Scenario scenario = startWithPreferredFollower();
      scenario.node(3).disk().setFull(true);
      scenario.puts(1, 3, 0);

      assertNoElection(scenario, 10);
      scenario.heal();
      awaitLeader(scenario, 3);
    }

    @Test
    default void aPreferredMemberWithAStalledDiskDoesNotDelayWrites() {
      Scenario scenario = startWithPreferredFollower();
      scenario.stallDisk(scenario.node(3), ofSeconds(10));

      for (int i = 0; i < 160; i++) {
        var write = scenario.client(1).put(1, i);
        scenario.run(ofMillis(50));
        assertThat(write.succeeded()).as("the write completes without a pause").isTrue();
      }
      awaitLeader(scenario, 3);
    }

    @Test
    default void aPreferredLearnerIsSkipped() {
      Scenario scenario = startPreferring(backend(), "n4", "n3");
      scenario.cluster().settings().preferLeaders(NodeId.of("n4"), preferring("n4", "n3"));
      awaitLeader(scenario, 3);
      scenario.happens("add-learner n4");
      scenario.run(ofSeconds(3));

      assertThat(scenario.node(4).commitSlot()).isPositive();
      assertNoElection(scenario, 5);
    }

    private Scenario startWithPreferredFollower() {
      Scenario scenario = startPreferring(backend(), "n3");
      awaitLeader(scenario, 3);
      scenario.crash(scenario.node(3));
      scenario.puts(1, 1, 0);
      scenario.restart(scenario.node(3));
      scenario.untilEqual();
      return scenario;
    }
  }

  private void runRandomFaults(int seeds) {
    Simulation simulation =
        Simulation.of(backend())
            .features("preferred")
            .nodes(3)
            .faults("crash,pause,partition,flap,loss,disk-stall");
    assertThat(SwarmContract.staysRight(simulation, 1, seeds)).containsKey("feature.preferred");
  }

  private static Scenario startPreferring(SimBackend backend, String... names) {
    Scenario scenario = Scenario.of(backend.ordinarily()).startCold();
    SimCluster cluster = scenario.cluster();
    cluster.members().forEach(node -> cluster.settings().preferLeaders(node, preferring(names)));
    return scenario;
  }

  private static LeaderPreference preferring(String... names) {
    return new LeaderPreference(
        Stream.of(names).map(NodeId::of).toList(), () -> false, ofSeconds(1));
  }

  private static void awaitLeader(Scenario scenario, int number) {
    scenario.until(scenario.node(number)::isLeader, ofSeconds(30), "n" + number + " leads");
    scenario.run(ofMillis(500));
  }

  private static void assertNoElection(Scenario scenario, int seconds) {
    long before = scenario.count("leader.elected");
    scenario.run(ofSeconds(seconds));
    assertThat(scenario.count("leader.elected")).as("number of elections").isEqualTo(before);
  }
}
