// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.Backends;
import io.quorate.sim.MachineSimulation;
import io.quorate.sim.Simulation;
import io.quorate.sim.machine.Cause;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the test kit accepts a correct state machine and diagnoses common bugs. */
@Tag("full")
final class MistakesTest {

  private static MachineSimulation<Stock, byte[], byte[]> tried(
      Backends backend, Supplier<? extends Stock> kind) {
    return Simulation.of(backend)
        .<Stock>machine(kind)
        .clients(3, Stock::draw)
        .queries(Stock::ask)
        .invariant("stock is never negative", Stock::isNeverNegative)
        .time(Duration.ofSeconds(5))
        .audit();
  }

  @ParameterizedTest
  @EnumSource(Backends.class)
  void aSoundStateMachinePasses(Backends backend) {
    tried(backend, Stock::new).seeds(1, 10).assertPasses();
  }

  static Stream<Arguments> mistakes() {
    return Stream.of(
        mistake(Mistakes.ReadsTheClock::new, Cause.CLOCK),
        mistake(Mistakes.KeepsTheClock::new, Cause.CLOCK),
        mistake(Mistakes.ReadsAFineClock::new, Cause.CHANCE),
        mistake(Mistakes.DrawsLots::new, Cause.CHANCE),
        mistake(Mistakes.SharesAField::new, Cause.CHANCE),
        mistake(Mistakes.ListsByIdentity::new, Cause.ORDER),
        mistake(Mistakes.ListsEnums::new, Cause.ORDER_OF_ENUMS),
        mistake(Mistakes.ForgetsAField::new, Cause.SNAPSHOT),
        mistake(Mistakes.KeepsTheOld::new, Cause.LEFTOVERS),
        mistake(Mistakes.HandsOutItsState::new, Cause.LIVE_VIEW),
        mistake(Mistakes.NotesQueries::new, Cause.QUERY),
        mistake(Mistakes.ReusesItsResult::new, Cause.RESULT),
        mistake(Mistakes.WritesAHashTable::new, Cause.ORDER));
  }

  private static Arguments mistake(Supplier<? extends Stock> kind, Cause cause) {
    return Arguments.of(kind.get().getClass().getSimpleName(), kind, cause);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mistakes")
  void aMistakeIsNamed(String name, Supplier<? extends Stock> kind, Cause cause) {
    assertThat(tried(Backends.RAFT, kind).seeds(1, 5).run())
        .as("report on " + name)
        .contains("likely cause: " + cause.text());
  }

  @Test
  void aBrokenInvariantIsToldInTheSmallestRun() {
    MachineSimulation<Stock, byte[], byte[]> wrong =
        tried(Backends.RAFT, Mistakes.SellsWhatIsGone::new).seeds(1, 5);
    assertThatThrownBy(wrong::assertPasses)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("\"stock is never negative\" is violated on n")
        .hasMessageContaining("\"take ")
        .hasMessageContaining("no faults");
  }
}
