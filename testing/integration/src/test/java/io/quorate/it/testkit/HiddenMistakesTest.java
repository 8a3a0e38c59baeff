// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.it.testkit.Tills.OldCommand;
import io.quorate.it.testkit.Tills.Total;
import io.quorate.it.testkit.Tills.V1;
import io.quorate.sim.Backends;
import io.quorate.sim.MachineSimulation;
import io.quorate.sim.Simulation;
import io.quorate.sim.machine.Cause;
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
final class HiddenMistakesTest {
  private static MachineSimulation<V1, OldCommand, String> simulation(Supplier<V1> kind) {
    return Simulation.of(Backends.RAFT)
        .typed(kind)
        .clients(2, (random, client) -> new OldCommand.Pay(random.nextInt(20)))
        .time(Duration.ofSeconds(1));
  }

  private static String report(Supplier<V1> kind) {
    Locale locale = Locale.getDefault();
    ZoneId zone = ZoneId.systemDefault();
    String report = simulation(kind).faults("none").audit().run();
    assertThat(Locale.getDefault()).isEqualTo(locale);
    assertThat(ZoneId.systemDefault()).isEqualTo(zone);
    return String.valueOf(report);
  }

  @Test
  void commandsThatAllThrowFail() {
    class Wrong extends V1 {
      @Override
      public Total applyTyped(OldCommand command, ApplyContext context) {
        throw new IllegalStateException("broken");
      }
    }
    assertThat(report(Wrong::new)).contains("every command threw", "IllegalStateException: broken");
  }

  @Test
  void commandsThatAreAllRejectedFail() {
    class Wrong extends V1 {
      @Override
      public int requiredVersionTyped(OldCommand command) {
        return 2;
      }
    }
    assertThat(report(Wrong::new)).contains("rejected every command", "needs version 2");
  }

  @Test
  void theDefaultTimeZoneIsNamed() {
    class Wrong extends V1 {
      @Override
      public Total applyTyped(OldCommand command, ApplyContext context) {
        return new Total(context.time().atZone(ZoneId.systemDefault()).getDayOfYear());
      }
    }
    assertThat(report(Wrong::new)).contains(Cause.TIME_ZONE.text());
  }

  @Test
  void theDefaultLocaleIsNamed() {
    class Wrong extends V1 {
      @Override
      public Total applyTyped(OldCommand command, ApplyContext context) {
        return new Total("TITLE".toLowerCase(Locale.getDefault()).hashCode());
      }
    }
    assertThat(report(Wrong::new)).contains(Cause.LOCALE.text());
  }

  @Test
  void someRejectedCommandsPass() {
    class Picky extends V1 {
      @Override
      public int requiredVersionTyped(OldCommand command) {
        return ((OldCommand.Pay) command).cents() % 3 == 0 ? 2 : 1;
      }
    }
    assertThat(simulation(Picky::new).seeds(1, 3).run()).isNull();
  }

  @Test
  void otherThreadsKeepTheirTimeZone() {
    Set<ZoneId> own = ConcurrentHashMap.newKeySet();
    Set<ZoneId> others = ConcurrentHashMap.newKeySet();
    Supplier<V1> kind =
        () -> {
          own.add(ZoneId.systemDefault());
          others.add(
              CompletableFuture.supplyAsync(ZoneId::systemDefault, Thread::startVirtualThread)
                  .join());
          return new V1();
        };
    simulation(kind).faults("none").assertPasses();
    assertThat(own).hasSizeGreaterThan(1);
    assertThat(others).containsExactly(ZoneId.systemDefault());
  }
}
