// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.RaftConfig;
import io.quorate.sim.SimPlan;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.vsr.VsrConfig;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the claims of lessons that the states in {@code course-states.txt} do not show. */
@ResourceLock(DisabledRuleRunner.LOCK)
class LessonClaimsTest {
  private static String script(String lesson) {
    return BuiltInLessons.lesson(lesson).script();
  }

  private static List<String> events(ScenarioRecording run, String at, String kind) {
    return run.events().stream()
        .filter(event -> event.at().equals(at) && event.kind().equals(kind))
        .map(ExplainedEvent::what)
        .toList();
  }

  @Test
  void clientSeesTheSameErrorWhetherOrNotItsCommandSurvives() {
    ScenarioRecording sent = ScenarioRecording.of("raft", script("retry"));
    ScenarioRecording unsent = ScenarioRecording.of("raft", script("retry") + "at 655ms mute n1");

    assertThat(sent.replicaAt("n2", 845_000_000).details().value()).isEqualTo("x is 1");
    assertThat(unsent.leaderAt(845_000_000)).isEqualTo("n2");
    assertThat(unsent.replicaAt("n2", 845_000_000).details().value()).isEqualTo("x is 0");
    assertThat(events(sent, "c0", "reply").getFirst())
        .contains("UNKNOWN")
        .isEqualTo(events(unsent, "c0", "reply").getFirst());
  }

  @Test
  void retryKeepsItsNumberAndGetsTheRecordedResult() {
    ScenarioRecording run = ScenarioRecording.of("raft", script("exactly-once"));

    assertThat(events(run, "c0", "request"))
        .containsExactly("open session", "x+=1 #1", "x+=1 #1", "x+=1 #2");
    assertThat(events(run, "c0", "response"))
        .containsExactly("OK", "no result", "x is 1", "x is 2");
  }

  @Test
  void onlyTheServerThatLacksDeletedEntriesReceivesASnapshot() {
    ScenarioRecording run = ScenarioRecording.of("paxos", script("snapshots"));

    assertThat(events(run, "n2", "snap")).hasSize(2).noneMatch(what -> what.startsWith("installs"));
    assertThat(events(run, "n3", "snap")).singleElement().asString().startsWith("installs");
  }

  @Test
  void s3SyncsOnlyAfterTheElection() {
    assertThat(ScenarioRecording.of("s3", script("cost")).events())
        .filteredOn(event -> event.kind().equals("disk") && !event.what().contains("not synced"))
        .hasSize(3)
        .allMatch(event -> event.what().equals("hard state") && event.nanos() < 100_000_000);
  }

  @Test
  void raftAndVsrKeepAboutAThousandEntries() {
    assertThat(RaftConfig.defaults().snapshots().retainSlots()).isBetween(900L, 1100L);
    assertThat(VsrConfig.defaults().snapshots().retainSlots()).isBetween(900L, 1100L);
  }

  @Test
  void secondFailureStopsTheClusterWithoutTheReplacement() {
    ScenarioRecording run =
        ScenarioRecording.of("raft", script("new-member").replaceAll("(?m)^at .* n4.*", ""));

    assertThat(run.hasSuccessfulRequest(0, 1_100_000_000)).isTrue();
    assertThat(run.hasSuccessfulRequest(1_100_000_000, Long.MAX_VALUE)).isFalse();
  }

  /** Students can compare protocols in any lesson, and run its file with {@code quorate sim}. */
  @ParameterizedTest
  @ValueSource(strings = {"retry", "exactly-once", "snapshots", "new-member", "joint"})
  void scenarioPassesOnEveryProtocol(String lesson) {
    SimPlan plan = SimScript.parse(script(lesson));

    assertThat(SimScript.parse(SimScript.text(plan))).isEqualTo(plan);
    for (String protocol : List.of("raft", "vsr", "paxos", "s3")) {
      assertThat(ScenarioRecording.of(protocol, script(lesson)).failure()).as(protocol).isNull();
      assertThat(Simulation.of(SeedRunner.backend(protocol)).run(plan).failure())
          .as(protocol)
          .isNull();
    }
  }
}
