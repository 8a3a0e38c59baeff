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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StageTest {
  private static final String SCRIPT =
      """
      seed 3
      time 1500ms
      nodes 3
      clients 1
      at 500ms crash leader for 300ms
      """;

  private static String place(TraceLine line) {
    return line.number() + " " + line.nanos() + " " + line.kind() + " " + line.at();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void stepByStepItDoesWhatTheSimulatorDoes(String protocol) {
    Stage stage = new Stage(protocol, SCRIPT);
    List<String> seen = new ArrayList<>();
    do {
      stage.news().forEach(line -> seen.add(place(line)));
    } while (stage.step());
    stage.news().forEach(line -> seen.add(place(line)));

    List<TraceLine> whole =
        Simulation.of(Seeds.backend(protocol)).capture().run(SimScript.parse(SCRIPT)).trace();
    assertThat(seen).hasSizeGreaterThan(300);
    assertThat(whole.stream().limit(seen.size()).map(StageTest::place)).isEqualTo(seen);
  }

  @Test
  void lookingDoesNotChangeTheStory() {
    Stage watched = new Stage("raft", SCRIPT);
    while (watched.step()) {
      watched.replicas();
    }
    Stage alone = new Stage("raft", SCRIPT);
    alone.runUntil(Long.MAX_VALUE);
    assertThat(watched.hash()).isEqualTo(alone.hash());
  }

  @Test
  void anEarlierInstantIsTheSameWheneverOneGoesThere() {
    Stage stage = new Stage("vsr", SCRIPT);
    stage.runUntil(400_000_000);
    long hash = stage.hash();
    List<ReplicaView> replicas = stage.replicas();
    stage.runUntil(900_000_000);

    Stage back = stage.at(400_000_000);

    assertThat(back.hash()).isEqualTo(hash);
    assertThat(back.replicas()).isEqualTo(replicas);
  }

  @Test
  void aForkHasTheSamePastAndAnotherFuture() {
    Stage stage = new Stage("raft", SCRIPT);
    stage.runUntil(400_000_000);
    String leader = stage.leader();

    Stage fork = stage.fork("crash leader for 50ms");

    assertThat(fork.hash()).isEqualTo(stage.hash());
    assertThat(fork.leader()).isEqualTo(leader);
    fork.runUntil(420_000_000);
    assertThat(fork.replicas())
        .filteredOn(replica -> replica.name().equals(leader))
        .first()
        .returns("down", ReplicaView::life);
  }

  @Test
  void theBucketShowsTheLogByEpochAndSlot() {
    Stage stage = new Stage("s3", SCRIPT);
    stage.runUntil(400_000_000);
    assertThat(stage.bucket()).startsWith("1/1", "1/2", "1/3");
  }

  @Test
  void aWrongScriptOrProtocolIsNamed() {
    assertThatThrownBy(() -> new Stage("zab", SCRIPT)).hasMessageContaining("zab");
    assertThatThrownBy(() -> new Stage("raft", "seed 1\nat 1s explode n1"))
        .hasMessageContaining("line 2")
        .hasMessageContaining("explode");
  }
}
