// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.Backends;
import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.BackendSwitchStep;
import io.quorate.sim.cluster.SimBackend;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs random seeds of the simulated operator. The seed also selects the first backend. */
final class OperatorRunTest {
  private static final List<String> BACKENDS = List.of("raft", "vsr", "paxos", "s3");

  static SimResult run(long seed) {
    return simulation(seed).run();
  }

  static Simulation simulation(long seed) {
    SimBackend backend = Backends.simulated(BACKENDS.get(Math.floorMod(seed, BACKENDS.size())));
    return Simulation.of(backend)
        .seed(seed)
        .time(Duration.ofSeconds(10))
        .features("operator,switch")
        .faults("none");
  }

  @Test
  @Tag("full")
  void seedsPassAndCoverTheMistakes() {
    assertThat(coverageOf(1, 40))
        .contains(
            "operator.boots the old machine",
            "operator.forces a recovery on",
            "operator.mounts the original disks of",
            "operator.old history serves",
            "operator.recovers the lost disk of",
            "operator.restarts gracefully",
            "operator.restores",
            "operator.second group serves");
  }

  @Test
  @Tag("full")
  void oneSeedCombinesStepsWithFaultsSleepAndClients() {
    Simulation simulation = Simulation.of("raft");
    SimResult result =
        simulation.run(
            SimScript.parse(
                """
                time 20s
                features operator,sleep,watch
                at 1s operate move by 1
                at 2s operate reuse-ips by 2
                at 2s isolate leader for 1s
                at 1s fail-sync n1+n2+n3
                at 1100ms fail-sync n1+n2+n3
                at 1300ms fail-sync n1+n2+n3
                at 10s operate idle by 3
                """));

    assertThat(result.failure()).as(result::report).isNull();
    assertThat(result.coverage())
        .containsKeys(
            "operator.moves",
            "operator.changes the IP address of",
            "operator.finds a member asleep",
            "operator.client writes",
            "operator.client watches",
            "node.halted by storage",
            "fault.isolate");
  }

  @Test
  @Tag("full")
  void aRestoredBackupIsUpgradedAgain() {
    Map<String, Long> coverage =
        pass(
            """
            time 12s
            features operator
            at 1s deploy n1+n2+n3 by 2 for 100ms
            at 4s deploy n1 by 1 for 100ms
            at 8s operate restore by 1
            """);

    assertThat(coverage).containsKeys("upgrade.activated", "upgrade.too old", "operator.restores");
  }

  @Test
  @Tag("full")
  void aProxyCallerRetriesAcrossAForcedRecovery() {
    Map<String, Long> coverage =
        pass("time 20s\nfeatures operator,proxy\nat 10s operate force by 1");

    assertThat(coverage).containsKeys("proxy.retried", "operator.forces a recovery on");
  }

  @Test
  @Tag("full")
  void faultsHitTheStepsOfASwitch() {
    Set<String> missing = new TreeSet<>();
    for (BackendSwitchStep step : BackendSwitchStep.values()) {
      missing.add("switch.fault when " + step);
    }
    for (long seed = 1; seed <= 100 && !missing.isEmpty(); seed++) {
      SimResult result = simulation(seed).faults("switch-step").run();
      assertThat(result.failure()).as(result::report).isNull();
      missing.removeAll(result.coverage().keySet());
    }
    assertThat(missing).isEmpty();
  }

  private static Map<String, Long> pass(String scenario) {
    SimResult result = Simulation.of("raft").run(SimScript.parse(scenario));
    assertThat(result.failure()).as(result::report).isNull();
    return result.coverage();
  }

  @Test
  @Tag("full")
  void scenarioFileReplaysASeed() {
    Simulation simulation = withFaults(3);

    assertThat(simulation.run(SimScript.parse(SimScript.text(simulation.plan()))).hash())
        .isEqualTo(simulation.run().hash());
  }

  @Test
  void someSeedsSelectTheOperatorAndKeepTheirBackend() {
    Simulation raft = Simulation.of("raft").time(Duration.ofSeconds(5));
    assertThat(LongStream.rangeClosed(1, 200).mapToObj(seed -> raft.seed(seed).plan()))
        .filteredOn(plan -> plan.features().contains("operator"))
        .hasSizeBetween(10, 30)
        .map(SimScript::text)
        .noneMatch(script -> script.contains("switch"));
  }

  @Test
  void rejectsWhatTheOperatorCannotRun() {
    Simulation simulation = withFaults(1);

    assertThatThrownBy(simulation.faults("members")::plan).hasMessageContaining("members");
    assertThatThrownBy(() -> SimScript.parse("at 1s operate wipe"))
        .hasMessageContaining("features operator");
    assertThatThrownBy(() -> SimScript.parse("features operator\nat 1s operate dance"))
        .hasMessageContaining("use any of");
  }

  private static Simulation withFaults(long seed) {
    return simulation(seed).features("random,operator,switch").faults("swarm");
  }

  @Test
  @Tag("slow")
  void manySeedsPass() {
    assertThat(coverageOf(Long.getLong("quorate.seed", 0), 1_000))
        .containsAll(BACKENDS.stream().map(name -> "operator.switched to " + name).toList());
  }

  private static Set<String> coverageOf(long first, int seeds) {
    Set<String> covered = new TreeSet<>();
    for (long seed = first; seed < first + seeds; seed++) {
      SimResult result = (seed % 3 == 0 ? withFaults(seed) : simulation(seed)).run();
      assertThat(result.failure()).as(result::report).isNull();
      covered.addAll(result.coverage().keySet());
    }
    return covered;
  }
}
