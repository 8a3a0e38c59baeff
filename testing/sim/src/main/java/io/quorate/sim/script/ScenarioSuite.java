// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.script;

import io.quorate.sim.scenario.Scenario;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the scenarios of some text files, each as a test. {@code -Dquorate.scenario=REGEX} selects
 * scenarios by name.
 */
public interface ScenarioSuite {

  /** Returns the files, such as {@code raft/failures} for {@code scenarios/raft/failures.txt}. */
  List<String> scenarioFiles();

  /** Returns the backend and limits for {@code start with NAME}, or for {@code defaults}. */
  Scenario.Builder setup(String name);

  /** Starts three replicas and waits for a leader, for {@code start group}. */
  Scenario group();

  /** Returns further values that expressions can read. */
  default Map<String, Supplier<Object>> scenarioValues() {
    return Map.of();
  }

  /** Returns true if one of the files has this scenario. */
  default boolean hasScenario(String name) {
    return ScenarioFiles.read(scenarioFiles()).scenarios().containsKey(name);
  }

  /** Runs one scenario. */
  default void runScenario(String name) {
    new ScenarioRunner(this, ScenarioFiles.read(scenarioFiles())).runScenario(name);
  }

  @TestFactory
  default Stream<DynamicTest> quickScenarios() {
    return scenarios(false);
  }

  @TestFactory
  @Tag("full")
  default Stream<DynamicTest> fullScenarios() {
    return scenarios(true);
  }

  private Stream<DynamicTest> scenarios(boolean full) {
    ScenarioFiles files = ScenarioFiles.read(scenarioFiles());
    return files.scenarios().entrySet().stream()
        .filter(each -> each.getValue().words().contains("full") == full)
        .map(Map.Entry::getKey)
        .filter(name -> name.matches(System.getProperty("quorate.scenario", ".*")))
        .map(name ->
            DynamicTest.dynamicTest(name, () -> new ScenarioRunner(this, files).runScenario(name)));
  }
}
