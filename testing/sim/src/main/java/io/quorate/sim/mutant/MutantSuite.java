// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Mutation tests that verify that the simulator detects protocol bugs. Each mutant breaks one rule.
 * A few random seeds detect most mutants; the others need a dedicated simulation or a scripted
 * scenario.
 */
@Execution(ExecutionMode.CONCURRENT)
public interface MutantSuite {

  /** Returns the mutants to test. */
  List<MutantCase> mutants();

  /** Checks that the text that each mutant replaces is still in the source. Compiles nothing. */
  @Test
  default void quotationsMatchTheSource() {
    assertThat(mutants()).allSatisfy(each -> assertThat(each.mutant().sources()).isNotEmpty());
  }

  /** Checks that the test of each mutant exists. Runs nothing. */
  @Test
  default void detectingTestsExist() throws ReflectiveOperationException {
    for (MutantCase each : mutants()) {
      each.checkDetector();
    }
  }

  /** Returns one test for each mutant, named after it. */
  @TestFactory
  @Tag("full")
  @Tag("mutant")
  default Stream<DynamicTest> theMutantIsNoticed() {
    List<MutantCase> all = mutants();
    return IntStream.range(0, all.size())
        .mapToObj(i ->
            DynamicTest.dynamicTest(
                all.get(i).mutant().name(), () -> all.get(i).check(getClass(), i)));
  }
}
