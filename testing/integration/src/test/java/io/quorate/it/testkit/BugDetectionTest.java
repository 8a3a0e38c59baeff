// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.Backends;
import io.quorate.sim.MachineSimulation;
import io.quorate.sim.Simulation;
import io.quorate.sim.machine.DivergenceCause;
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
final class BugDetectionTest {

  private static MachineSimulation<InventoryMachine, byte[], byte[]> simulation(
      Backends backend, Supplier<? extends InventoryMachine> factory) {
    return Simulation.of(backend)
        .<InventoryMachine>machine(factory)
        .clients(3, InventoryMachine::randomCommand)
        .queries(InventoryMachine::randomQuery)
        .invariant("stock is never negative", InventoryMachine::isNeverNegative)
        .time(Duration.ofSeconds(5))
        .audit();
  }

  @ParameterizedTest
  @EnumSource(Backends.class)
  void correctStateMachinePasses(Backends backend) {
    simulation(backend, InventoryMachine::new).seeds(1, 10).assertPasses();
  }

  static Stream<Arguments> mistakes() {
    return Stream.of(
        mistake(BuggyMachines.WallClockInResult::new, DivergenceCause.CLOCK),
        mistake(BuggyMachines.WallClockInState::new, DivergenceCause.CLOCK),
        mistake(BuggyMachines.NanoTimeInResult::new, DivergenceCause.RANDOMNESS),
        mistake(BuggyMachines.UnseededRandom::new, DivergenceCause.RANDOMNESS),
        mistake(BuggyMachines.StaticCounter::new, DivergenceCause.RANDOMNESS),
        mistake(BuggyMachines.IdentityHashOrder::new, DivergenceCause.ORDER),
        mistake(BuggyMachines.EnumHashOrder::new, DivergenceCause.ORDER_OF_ENUMS),
        mistake(BuggyMachines.IncompleteSnapshot::new, DivergenceCause.SNAPSHOT),
        mistake(BuggyMachines.RestoreWithoutClear::new, DivergenceCause.INCOMPLETE_RESTORE),
        mistake(BuggyMachines.SnapshotWithoutCopy::new, DivergenceCause.LIVE_VIEW),
        mistake(BuggyMachines.MutatingQuery::new, DivergenceCause.QUERY),
        mistake(BuggyMachines.ReusedResultBuffer::new, DivergenceCause.RESULT),
        mistake(BuggyMachines.HashOrderSnapshot::new, DivergenceCause.ORDER));
  }

  private static Arguments mistake(
      Supplier<? extends InventoryMachine> factory, DivergenceCause cause) {
    return Arguments.of(factory.get().getClass().getSimpleName(), factory, cause);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mistakes")
  void reportsLikelyCause(
      String name, Supplier<? extends InventoryMachine> factory, DivergenceCause cause) {
    assertThat(simulation(Backends.RAFT, factory).seeds(1, 5).run())
        .as("report on " + name)
        .contains("likely cause: " + cause.text());
  }

  @Test
  void invariantViolationIsReportedWithMinimalRun() {
    MachineSimulation<InventoryMachine, byte[], byte[]> wrong =
        simulation(Backends.RAFT, BuggyMachines.NegativeStock::new).seeds(1, 5);
    assertThatThrownBy(wrong::assertPasses)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("\"stock is never negative\" is violated on n")
        .hasMessageContaining("\"take ")
        .hasMessageContaining("no faults");
  }
}
