// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.script.ScenarioSuite;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a text scenario fails if an expectation is false, or if the file has a mistake. */
final class ScenarioMistakesTest implements ScenarioSuite {

  @Override
  public List<String> scenarioFiles() {
    return List.of("raft/mistakes");
  }

  @Override
  public Scenario.Builder setup(String name) {
    return Scenario.of(RaftWorlds.swarm().ordinarily());
  }

  @Override
  public Scenario group() {
    return setup("defaults").start();
  }

  /** These scenarios fail, so they must not be tests of their own. */
  @Override
  public Stream<DynamicTest> quickScenarios() {
    return Stream.empty();
  }

  @ParameterizedTest
  @CsvSource({
    "falseExpectation, i = 3: raft/mistakes.txt:8: expect i * 2 < 5  # a small number",
    "expectationThatOneReplicaViolates, but all.leads is",
    "conditionThatIsNeverMet, until follower1.leads",
    "wrongValue, the value that was read"
  })
  void falseExpectationFailsTheTest(String scenario, String message) {
    assertThatThrownBy(() -> runScenario(scenario))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({
    "misspelledTarget, laeder is not a replica",
    "misspelledOption, unexpected arguments",
    "replicaOfAnEarlierGroup, old is not defined",
    "comparisonOfDifferentTypes, cannot compare",
    "emptyLoop, wrong indentation"
  })
  void mistakeIsAnErrorAndNotAFailure(String scenario, String message) {
    assertThatThrownBy(() -> runScenario(scenario))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }
}
