// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.trace.TraceLine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ResourceLock(DisabledRuleRunner.LOCK)
class ScenarioPlayerTest {
  private static final String SCRIPT =
      """
      seed 3
      time 1500ms
      nodes 3
      clients 1
      at 500ms crash leader for 300ms
      """;

  private static String position(TraceLine line) {
    return line.number() + " " + line.nanos() + " " + line.kind() + " " + line.at();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void steppingMatchesFullSimulation(String protocol) {
    ScenarioPlayer player = new ScenarioPlayer(protocol, SCRIPT);
    List<String> seen = new ArrayList<>();
    do {
      player.newTraceLines().forEach(line -> seen.add(position(line)));
    } while (player.step());
    player.newTraceLines().forEach(line -> seen.add(position(line)));

    List<TraceLine> whole =
        Simulation.of(SeedRunner.backend(protocol)).capture().run(SimScript.parse(SCRIPT)).trace();
    assertThat(seen).hasSizeGreaterThan(300);
    assertThat(whole.stream().limit(seen.size()).map(ScenarioPlayerTest::position)).isEqualTo(seen);
  }

  @Test
  void inspectingReplicasDoesNotChangeTrace() {
    ScenarioPlayer watched = new ScenarioPlayer("raft", SCRIPT);
    while (watched.step()) {
      watched.replicas();
    }
    ScenarioPlayer alone = new ScenarioPlayer("raft", SCRIPT);
    alone.runUntil(Long.MAX_VALUE);
    assertThat(watched.hash()).isEqualTo(alone.hash());
  }

  @Test
  void theBucketShowsTheLogByEpochAndSlot() {
    ScenarioPlayer player = new ScenarioPlayer("s3", SCRIPT);
    player.runUntil(400_000_000);
    assertThat(player.bucketKeys()).startsWith("1/1", "1/2", "1/3");
  }

  @Test
  void rejectsInvalidScriptOrProtocol() {
    assertThatThrownBy(() -> new ScenarioPlayer("zab", SCRIPT)).hasMessageContaining("zab");
    assertThatThrownBy(() -> new ScenarioPlayer("raft", "seed 1\nat 1s explode n1"))
        .hasMessageContaining("line 2")
        .hasMessageContaining("explode");
  }
}
