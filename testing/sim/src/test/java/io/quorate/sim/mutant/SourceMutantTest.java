// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.check.Linearizability;
import io.quorate.sim.check.Model;
import io.quorate.sim.contract.LogFixture;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.mutant.SourceMutant.SeedFailure;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class SourceMutantTest {
  private static final String NO_CHECK = "for (Entry entry : List.<Entry>of())";
  private static final SeedFailure ACCEPTED = new SeedFailure(5, "accepted in run 1");
  private static final String CHECK = "for (Entry entry : write.append())";

  /** Reports a failure if the store accepts a write that leaves a gap in the log. */
  static final class WriteWithGap implements LongFunction<@Nullable String> {
    static int runs;

    @Override
    public @Nullable String apply(long seed) {
      runs++;
      LogFixture log = LogFixture.empty();
      log.random(1, 3, 10);
      try (var store = new SimDisk().openLog()) {
        store.write(List.of(log.append(log.entries(2, 3))));
        return "accepted in run " + runs;
      } catch (RuntimeException refused) {
        return null;
      }
    }
  }

  static final class FailsOnSeedSeven implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return seed == 7 ? "seven" : null;
    }
  }

  /** A test to run on a mutant. */
  static final class GapScenario {
    void writeWithoutGap() {
      LogFixture log = LogFixture.empty();
      SimDisk disk = new SimDisk();
      disk.openLog().write(List.of(log.append(log.random(1, 1, 10))));
      assertThat(disk.isWhole(1)).as("the entry is whole").isTrue();
    }

    void writeWithGap() {
      assertThat(new WriteWithGap().apply(1)).as("outcome of the write").isNull();
    }
  }

  static final class ThrowingSimulation implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      throw new IllegalStateException("injected failure");
    }
  }

  @Test
  void emptyMutantRunsOriginalCode() {
    assertThat(SourceMutant.named("nothing").runSeeds(WriteWithGap.class, 5, 1)).isNull();
  }

  @Test
  void aReplacementTakesEffectOnlyInTheMutant() {
    SourceMutant mutant =
        SourceMutant.named("no link check").replace(SimDisk.class, CHECK, NO_CHECK);

    assertThat(mutant.runSeeds(WriteWithGap.class, 5, 1)).isEqualTo(ACCEPTED);
    // Each run reloads the classes, which resets the static counter.
    assertThat(mutant.runSeeds(WriteWithGap.class, 5, 1)).isEqualTo(ACCEPTED);
    assertThat(new WriteWithGap().apply(5)).isNull();
  }

  @Test
  void seedsAreTriedInOrderUntilOneFails() {
    SourceMutant nothing = SourceMutant.named("nothing");
    assertThat(nothing.runSeeds(FailsOnSeedSeven.class, 4, 3)).isNull();
    assertThat(nothing.runSeeds(FailsOnSeedSeven.class, 4, 4))
        .isEqualTo(new SeedFailure(7, "seven"));
  }

  @Test
  void failingTestReturnsItsMessage() {
    SourceMutant mutant =
        SourceMutant.named("no link check").replace(SimDisk.class, CHECK, NO_CHECK);

    assertThat(mutant.runTest(GapScenario.class, "writeWithGap")).contains("outcome of the write");
    assertThat(SourceMutant.named("nothing").runTest(GapScenario.class, "writeWithGap")).isNull();
  }

  @Test
  void severalReplacementsMayTouchOneClass() {
    SourceMutant mutant =
        SourceMutant.named("two")
            .replace(SimDisk.class, CHECK, NO_CHECK)
            .replace(SimDisk.class, "return bytes;", "return bytes + 1;");

    assertThat(mutant.sources()).hasSize(1);
    assertThat(mutant.sources().get(SimDisk.class.getName()))
        .contains(NO_CHECK)
        .contains("return bytes + 1;");
  }

  @Test
  void nestedClassesAreReplacedToo() {
    SourceMutant mutant =
        SourceMutant.named("nothing is whole")
            .replace(SimDisk.class, "return Arrays.equals(entry.frame(), frame);", "return false;");
    assertThat(mutant.runTest(GapScenario.class, "writeWithoutGap")).contains("the entry is whole");
    assertThat(SourceMutant.named("nothing").runTest(GapScenario.class, "writeWithoutGap"))
        .isNull();
  }

  @Test
  void missingSourceTextFailsTest() {
    SourceMutant mutant = SourceMutant.named("rotten").replace(Model.class, "no such text", "");
    assertThatThrownBy(mutant::sources)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("rotten")
        .hasMessageContaining("no longer contains");
  }

  @Test
  void textThatIsNotUniqueFailsTheTest() {
    SourceMutant mutant =
        SourceMutant.named("vague").replace(Linearizability.class, "return", "throw");
    assertThatThrownBy(mutant::sources)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("more than once");
  }

  @Test
  void sourceThatDoesNotCompileFailsTheTest() {
    SourceMutant mutant =
        SourceMutant.named("nonsense").replace(SimDisk.class, CHECK, "if nonsense");
    assertThatThrownBy(() -> mutant.runSeeds(WriteWithGap.class, 5, 1))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("does not compile");
  }

  @Test
  void entryPointExceptionsArePropagated() {
    assertThatThrownBy(() -> SourceMutant.named("nothing").runSeeds(ThrowingSimulation.class, 1, 1))
        .hasMessageContaining("injected failure");
  }
}
