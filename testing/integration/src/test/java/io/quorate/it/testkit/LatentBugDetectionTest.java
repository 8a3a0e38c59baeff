// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.it.testkit.CashRegisterStateMachines.OldCommand;
import io.quorate.it.testkit.CashRegisterStateMachines.RegisterV1;
import io.quorate.it.testkit.CashRegisterStateMachines.Total;
import io.quorate.sim.Backends;
import io.quorate.sim.MachineSimulation;
import io.quorate.sim.Simulation;
import io.quorate.sim.machine.DivergenceCause;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that the test kit detects bugs that cause no divergence between replicas in one JVM. */
@Tag("full")
@Isolated("asserts the JVM's default locale and time zone")
final class LatentBugDetectionTest {
  private static MachineSimulation<RegisterV1, OldCommand, String> simulation(
      Supplier<RegisterV1> factory) {
    return Simulation.of(Backends.RAFT)
        .typed(factory)
        .clients(2, (random, client) -> new OldCommand.Pay(random.nextInt(20)))
        .time(Duration.ofSeconds(1));
  }

  private static String report(Supplier<RegisterV1> factory) {
    Locale locale = Locale.getDefault();
    ZoneId zone = ZoneId.systemDefault();
    String report = simulation(factory).faults("none").audit().run();
    assertThat(Locale.getDefault()).isEqualTo(locale);
    assertThat(ZoneId.systemDefault()).isEqualTo(zone);
    return String.valueOf(report);
  }

  @Test
  void commandsThatAllThrowFail() {
    class BuggyMachine extends RegisterV1 {
      @Override
      public Total applyTyped(OldCommand command, ApplyContext context) {
        throw new IllegalStateException("broken");
      }
    }
    assertThat(report(BuggyMachine::new))
        .contains("every command threw", "IllegalStateException: broken");
  }

  @Test
  void commandsThatAreAllRejectedFail() {
    class BuggyMachine extends RegisterV1 {
      @Override
      public int requiredVersionTyped(OldCommand command) {
        return 2;
      }
    }
    assertThat(report(BuggyMachine::new))
        .contains("rejected every command", "requires state machine version 2");
  }

  @Test
  void defaultTimeZoneUseIsReported() {
    class BuggyMachine extends RegisterV1 {
      @Override
      public Total applyTyped(OldCommand command, ApplyContext context) {
        return new Total(context.time().atZone(ZoneId.systemDefault()).getDayOfYear());
      }
    }
    assertThat(report(BuggyMachine::new)).contains(DivergenceCause.TIME_ZONE.text());
  }

  @Test
  void defaultLocaleUseIsReported() {
    class BuggyMachine extends RegisterV1 {
      @Override
      public Total applyTyped(OldCommand command, ApplyContext context) {
        return new Total("TITLE".toLowerCase(Locale.getDefault()).hashCode());
      }
    }
    assertThat(report(BuggyMachine::new)).contains(DivergenceCause.LOCALE.text());
  }

  @Test
  void messageOfARejectionIsNotCompared() {
    class RejectingMachine extends RegisterV1 {
      @Override
      public Total applyTyped(OldCommand command, ApplyContext context) {
        if (context.index() % 3 == 0) {
          throw new CommandRejected("CLOSED", "at " + System.nanoTime());
        }
        return super.applyTyped(command, context);
      }
    }
    simulation(RejectingMachine::new).faults("none").audit().jvms(0).assertPasses();
  }

  @Test
  void someRejectedCommandsPass() {
    class RejectingMachine extends RegisterV1 {
      @Override
      public int requiredVersionTyped(OldCommand command) {
        return ((OldCommand.Pay) command).cents() % 3 == 0 ? 2 : 1;
      }
    }
    assertThat(simulation(RejectingMachine::new).seeds(1, 3).run()).isNull();
  }

  @Test
  void otherThreadsKeepTheirTimeZone() {
    Set<ZoneId> own = ConcurrentHashMap.newKeySet();
    Set<ZoneId> others = ConcurrentHashMap.newKeySet();
    Supplier<RegisterV1> factory =
        () -> {
          own.add(ZoneId.systemDefault());
          others.add(
              CompletableFuture.supplyAsync(ZoneId::systemDefault, Thread::startVirtualThread)
                  .join());
          return new RegisterV1();
        };
    simulation(factory).faults("none").assertPasses();
    assertThat(own).hasSizeGreaterThan(1);
    assertThat(others).containsExactly(ZoneId.systemDefault());
  }
}
