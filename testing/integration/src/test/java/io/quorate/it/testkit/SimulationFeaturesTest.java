// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.sim.Backends;
import io.quorate.sim.Minimiser;
import io.quorate.sim.SimPlan;
import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.contract.EchoStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how seeds select features, and what the features reach. */
class SimulationFeaturesTest {
  private static final String COMBINED =
      "defaults,sleep,groups,bursts,reworded,preferred,submit,watch,leader-tasks";
  private static final Simulation RAFT = Simulation.of("raft").time(Duration.ofSeconds(2));

  private static List<SimPlan> plans(Simulation simulation) {
    return LongStream.rangeClosed(1, 100).mapToObj(seed -> simulation.seed(seed).plan()).toList();
  }

  @Test
  void manySeedsUseTheDefaults() {
    List<SimPlan> plans = plans(RAFT);

    assertThat(plans)
        .filteredOn(plan -> plan.features().contains("defaults"))
        .hasSizeBetween(20, 45);
    assertThat(plans).flatMap(SimPlan::features).contains(COMBINED.split(","));
  }

  @Test
  void commandOfABackendInstanceExcludesTheOperator() {
    long seed =
        LongStream.rangeClosed(1, 100)
            .filter(each -> RAFT.seed(each).plan().features().contains("operator"))
            .findFirst()
            .orElseThrow();
    Simulation instance =
        Simulation.of(Backends.simulated("raft")).time(Duration.ofSeconds(2)).seed(seed);

    assertThat(instance.reproduce()).endsWith(" --features random,-operator");
    assertThat(instance.plan()).isEqualTo(RAFT.seed(seed).features("random,-operator").plan());
    assertThat(RAFT.seed(seed).reproduce()).doesNotContain("--features");
  }

  @Test
  void onlyRunsOfAllBackendsSwitchAtRandom() {
    assertThat(plans(RAFT)).flatMap(SimPlan::features).doesNotContain("switch");
    assertThat(plans(RAFT.alike())).flatMap(SimPlan::features).contains("switch");
    assertThat(plans(RAFT.alike()))
        .isEqualTo(plans(Simulation.of("s3").time(Duration.ofSeconds(2)).alike()));
  }

  @Test
  void aFeatureCanBeRequiredOrExcluded() {
    assertThat(plans(RAFT.features("random,bursts,-sleep")))
        .allSatisfy(plan -> assertThat(plan.features()).contains("bursts").doesNotContain("sleep"));
  }

  @Test
  void aScenarioFileKeepsTheFeatures() {
    for (SimPlan plan : plans(RAFT.alike())) {
      assertThat(SimScript.parse(SimScript.text(plan))).isEqualTo(plan);
    }
  }

  @Test
  void oldScenarioFilesStillParse() {
    assertThat(SimScript.parse("level 0\nbase swarm")).isEqualTo(SimScript.parse("base swarm"));
    assertThat(SimScript.parse("base swarm").features()).isEmpty();
    assertThat(plans(RAFT.features("none"))).allMatch(plan -> plan.base().equals("repaired:swarm"));
  }

  @Test
  void invalidOptionsAreRejected() {
    assertThatThrownBy(() -> RAFT.features("nap"))
        .hasMessageContainingAll("\"nap\" is unknown", "sleep");
    assertThatThrownBy(() -> RAFT.features("-sleep")).hasMessageContaining("random,-sleep");
    assertThatThrownBy(() -> SimScript.parse("features nap"))
        .hasMessageStartingWith("line 1: feature");
  }

  @Test
  @Tag("full")
  void aLeaderTaskGetsANewEpochAfterAStoreOutage() {
    String script =
        "time 40s\nnodes 1\nclients 0\nfeatures leader-tasks\nat 2s store-outage for 30s";

    SimResult result = Simulation.of("s3").run(SimScript.parse(script));

    assertThat(result.failure()).as(result::report).isNull();
    assertThat(result.coverage()).containsEntry("leader task.begun", 2L);
  }

  @Test
  @Tag("full")
  void healthyGroupsReportNoStalledFollower() {
    for (String backend : List.of("raft", "vsr", "paxos", "s3")) {
      Simulation healthy =
          Simulation.of(backend).nodes(3).faults("none").time(Duration.ofSeconds(12));

      SimResult result = healthy.features("defaults,sleep,bursts,preferred,reworded").run();

      assertThat(result.failure()).as(result::report).isNull();
    }
  }

  @Test
  @Tag("full")
  void theMinimizerDropsUnneededFeatures() {
    // Raft has no object store, so this fault fails the run.
    SimResult failed = RAFT.run(SimScript.parse("features " + COMBINED + "\nat 10ms store-outage"));

    SimPlan smallest = new Minimiser(RAFT, 50).minimise(failed).plan();

    assertThat(smallest.features()).isEmpty();
  }

  @Test
  @Tag("full")
  void combinedFeaturesReachTheirCodeAndAreRepeatable() {
    Simulation simulation =
        RAFT.features(COMBINED).faults("none").nodes(3).time(Duration.ofSeconds(15));
    Set<String> missing =
        new TreeSet<>(
            List.of(
                "sleep.leader",
                "sleep.failover",
                "groups.congested",
                "burst.refused by a replica",
                "submit.shed",
                "reworded.states equal",
                "watch.event",
                "leader task.command"));
    for (long seed = 1; seed <= 30 && !missing.isEmpty(); seed++) {
      SimResult result = simulation.seed(seed).run();
      assertThat(result.failure()).as(result::report).isNull();
      missing.removeAll(result.coverage().keySet());
    }

    assertThat(missing).isEmpty();
    assertThat(simulation.capture().run().hash()).isEqualTo(simulation.run().hash());
  }

  @Test
  @Tag("full")
  void theTestKitCombinesFeatures() {
    RAFT.machine(PublishingStateMachine::new)
        .clients(2, (random, client) -> new byte[] {(byte) random.nextInt(4)})
        .features("switch,defaults,sleep,bursts,preferred,submit,watch,leader-tasks")
        .faults("crash")
        .time(Duration.ofSeconds(6))
        .onSkipped(check -> {})
        .seeds(1, 2)
        .assertPasses();
  }

  /** Publishes as many events as the command specifies, and fails after the third. */
  private static final class PublishingStateMachine extends EchoStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      for (byte i = 0; i < command[0]; i++) {
        context.publish(new byte[] {i});
      }
      if (command[0] == 3) {
        throw new IllegalArgumentException("too many events");
      }
      return new byte[0];
    }
  }
}
