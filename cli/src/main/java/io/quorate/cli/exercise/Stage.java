// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A stage of the exercise. Its tests need only the rules of this stage and earlier ones.
 *
 * @param electionsOnly whether all logs stay empty, so that the rules for logs make no difference
 */
record Stage(String name, boolean electionsOnly, List<Test> tests) {
  record Test(String name, String description, Runner runner) {}

  interface Runner {
    Optional<Failure> run(GradedBackend backend, long seed);
  }

  /** A scripted test. Numbers name servers: 1 is n1. */
  record Directed(String name, int nodes, String description) {
    /**
     * Creates the situation in which a rule is needed. The simulator's oracle judges the result.
     */
    Test script(Consumer<DirectedRun> script) {
      return new Test(
          name,
          description,
          (backend, seed) -> new DirectedRun(backend, nodes, seed).execute(script));
    }

    /**
     * Checks the reaction of n1 alone, for a rule of Figure 2 whose absence a cluster usually
     * hides, because another rule or a retry makes up for it.
     */
    Test withPeers(BiConsumer<DirectedRun, ScriptedPeers> script) {
      return script(run -> script.accept(run, run.scriptPeers()));
    }
  }

  static final List<Stage> ALL =
      List.of(
          new Stage("election", true, ElectionTests.ALL),
          new Stage("replication", false, ReplicationTests.ALL),
          new Stage("recovery", false, RecoveryTests.ALL),
          new Stage("figure8", false, RecoveryTests.FIGURE_8));

  static Directed directed(String name, int nodes, String description) {
    return new Directed(name, nodes, description);
  }

  /** Returns the stages that have the named test, with only that test. */
  static List<Stage> only(String test) {
    return ALL.stream()
        .flatMap(stage ->
            stage.tests.stream()
                .filter(each -> each.name.equals(test))
                .map(each -> new Stage(stage.name, stage.electionsOnly, List.of(each))))
        .toList();
  }
}
