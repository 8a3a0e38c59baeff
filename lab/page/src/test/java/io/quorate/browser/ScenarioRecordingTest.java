// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimPlan;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import java.util.List;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the events and explanations that the lab records for a scenario. */
@ResourceLock(DisabledRuleRunner.LOCK)
class ScenarioRecordingTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "old-terms   | raft  | is on 2 of 3 disks, but is from term 1: not counted",
        "old-terms   | raft  | n1 is denied a pre-vote: its log ends in term 1",
        "old-leader  | raft  | is on 1 of 3 disks: no majority",
        "reads       | raft  | no commit, no linearizable read",
        "majority    | vsr   | reaches 2 of 5, itself included: it cannot become the leader",
        "terms       | raft  | from n1: stale term 1; the current term is 2",
        "bridge      | paxos | paxos no promise",
        "lost-answer | s3    | is in the bucket, but the response was lost",
        "fences      | s3    | the key holds a fence marker",
      })
  void explainsStalls(String lesson, String protocol, String explanation) {
    String script = BuiltInLessons.lesson(lesson).script().replaceAll("# without:.*", "");

    assertThat(ScenarioRecording.of(protocol, script).events())
        .filteredOn(event -> List.of("why", "note").contains(event.kind()))
        .anyMatch(event -> event.what().contains(explanation));
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void healthyGroupHasNoStalls(String protocol) {
    assertThat(ScenarioRecording.of(protocol, "time 2s").events())
        .noneMatch(event -> event.kind().equals("why"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void userWriteSurvivesFailoverAndPreservesEarlierEvents(String protocol) {
    String scenario = "time 5s\nclients 1\nat 1500ms crash leader\n";
    List<ExplainedEvent> with =
        ScenarioRecording.of(protocol, scenario + "at 1s write 42\nat 1501ms read").events();

    assertThat(with)
        .filteredOn(event -> event.at().equals("c0"))
        .last()
        .satisfies(event -> assertThat(event.what()).contains("read", "= 42"));
    assertThat(ScenarioRecording.of(protocol, scenario).events())
        .startsWith(
            with.stream()
                .filter(event -> event.nanos() < 1_000_000_000)
                .toArray(ExplainedEvent[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void sandboxActionsAlsoRunInTheSimulator(String protocol) {
    String script =
        """
        time 6s
        network distant
        clients 0
        at 500ms pause n1+n2+n3
        at 500ms isolate n1
        at 500ms s3 store-cut n1
        at 550ms resume n1+n2+n3
        at 550ms reconnect n1 n2
        at 550ms reconnect n3 n1
        at 550ms s3 store-reconnect n1
        at 4s write-to leader by 42
        at 5s read-from n1
        """;
    SimPlan plan = SimScript.parse(script);

    assertThat(SimScript.parse(SimScript.text(plan))).isEqualTo(plan);
    assertThat(Simulation.of(SeedRunner.backend(protocol)).run(plan).failure()).isNull();
    assertThat(ScenarioRecording.of(protocol, script).events())
        .filteredOn(event -> event.kind().equals("reply"))
        .hasSize(2)
        .last()
        .satisfies(event -> assertThat(event.what()).contains("read", "= 42"));
  }
}
