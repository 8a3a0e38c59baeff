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

  private static MachineSimulation<InventoryStateMachine, byte[], byte[]> simulation(
      Backends backend, Supplier<? extends InventoryStateMachine> factory) {
    return Simulation.of(backend)
        .<InventoryStateMachine>machine(factory)
        .clients(3, InventoryStateMachine::randomCommand)
        .queries(InventoryStateMachine::randomQuery)
        .invariant("stock is never negative", InventoryStateMachine::isNeverNegative)
        .time(Duration.ofSeconds(5))
        .audit()
        .jvms(0);
  }

  @ParameterizedTest
  @EnumSource(Backends.class)
  void correctStateMachinePasses(Backends backend) {
    simulation(backend, InventoryStateMachine::new).seeds(1, 10).assertPasses();
  }

  static Stream<Arguments> mistakes() {
    return Stream.of(
        mistake(BuggyStateMachines.WallClockInResult::new, DivergenceCause.CLOCK),
        mistake(BuggyStateMachines.WallClockInState::new, DivergenceCause.CLOCK),
        mistake(BuggyStateMachines.NanoTimeInResult::new, DivergenceCause.RANDOMNESS),
        mistake(BuggyStateMachines.UnseededRandom::new, DivergenceCause.RANDOMNESS),
        mistake(BuggyStateMachines.StaticCounter::new, DivergenceCause.RANDOMNESS),
        mistake(BuggyStateMachines.IdentityHashOrder::new, DivergenceCause.ORDER),
        mistake(BuggyStateMachines.EnumHashOrder::new, DivergenceCause.ORDER_OF_ENUMS),
        mistake(BuggyStateMachines.IncompleteSnapshot::new, DivergenceCause.SNAPSHOT),
        mistake(BuggyStateMachines.RestoreWithoutClear::new, DivergenceCause.INCOMPLETE_RESTORE),
        mistake(BuggyStateMachines.SnapshotWithoutCopy::new, DivergenceCause.LIVE_VIEW),
        mistake(BuggyStateMachines.MutatingQuery::new, DivergenceCause.QUERY),
        mistake(BuggyStateMachines.ReusedResultBuffer::new, DivergenceCause.RESULT),
        mistake(BuggyStateMachines.HashOrderSnapshot::new, DivergenceCause.ORDER));
  }

  private static Arguments mistake(
      Supplier<? extends InventoryStateMachine> factory, DivergenceCause cause) {
    return Arguments.of(factory.get().getClass().getSimpleName(), factory, cause);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mistakes")
  void reportsLikelyCause(
      String name, Supplier<? extends InventoryStateMachine> factory, DivergenceCause cause) {
    assertThat(simulation(Backends.RAFT, factory).seeds(1, 5).run())
        .as("report on " + name)
        .contains("likely cause: " + cause.text());
  }

  @Test
  void invariantViolationIsReportedWithMinimalRun() {
    MachineSimulation<InventoryStateMachine, byte[], byte[]> wrong =
        simulation(Backends.RAFT, BuggyStateMachines.NegativeStock::new).seeds(1, 5);
    assertThatThrownBy(wrong::assertPasses)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("\"stock is never negative\" is violated on n")
        .hasMessageContaining("\"take ")
        .hasMessageContaining("no faults");
  }
}
