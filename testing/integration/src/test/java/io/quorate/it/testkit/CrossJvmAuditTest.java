// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.Guice;
import com.google.inject.Injector;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.it.testkit.CashRegisterStateMachines.OldCommand;
import io.quorate.it.testkit.CashRegisterStateMachines.RegisterV1;
import io.quorate.it.testkit.CashRegisterStateMachines.Total;
import io.quorate.sim.Backends;
import io.quorate.sim.MachineSimulation;
import io.quorate.sim.Simulation;
import io.quorate.sim.StateMachineFactory;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Month;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the replay in child JVMs, and the reports of skipped checks. */
@Tag("full")
final class CrossJvmAuditTest {
  private static final String SETUP_PROPERTY = "quorate.test.audit.setup";

  private final Injector injector =
      Guice.createInjector(binder -> binder.bind(String.class).toInstance("grouping"));
  private final List<String> skipped = new ArrayList<>();

  static final class Idiom extends RegisterV1 {
    private final String idiom;

    @Inject
    Idiom(String idiom) {
      this.idiom = idiom;
    }

    @Override
    public Total applyTyped(OldCommand command, ApplyContext context) {
      Set<Integer> pair = Set.of(1, 2);
      int first = pair.iterator().next();
      switch (idiom) {
        case "result" -> {
          return new Total(first);
        }
        case "grouping" -> {
          return new Total(
              Stream.of(Month.values())
                  .collect(Collectors.groupingBy(month -> month))
                  .toString()
                  .hashCode());
        }
        case "event" -> context.publish(new byte[] {(byte) first});
        case "state" -> total = first;
        case "exception" -> {
          if (context.random().nextBoolean()) {
            throw new IllegalArgumentException("must be one of " + pair);
          }
        }
        default -> {}
      }
      return new Total(idiom.length());
    }
  }

  private MachineSimulation<Idiom, OldCommand, String> simulation(
      StateMachineFactory<Idiom> factory) {
    return Simulation.of("paxos")
        .typed(factory)
        .clients(1, (random, client) -> new OldCommand.Pay(7))
        .queries((random, client) -> "total")
        .time(Duration.ofMillis(200))
        .faults("none")
        .jvms(2)
        .onSkipped(skipped::add);
  }

  @ParameterizedTest
  @CsvSource({
    "result, Total[cents=1], Total[cents=2]",
    "event, event 01, event 02",
    "state, snapshot, digest"
  })
  void orderOfTwoElementsIsAlwaysFound(String idiom, String one, String other) {
    assertThat(simulation(() -> new Idiom(idiom)).audit().run())
        .contains("differs between JVMs", "Pay[cents=7]", one, other);
  }

  @Test
  void enumOrderIsFoundWithAnInjectorInAField() {
    assertThat(simulation(() -> injector.getInstance(Idiom.class)).audit().run())
        .contains("the result differs between JVMs");
  }

  @Test
  void exceptionMessagesMayDiffer() {
    simulation(() -> new Idiom("exception")).audit().seeds(1, 2).assertPasses();
    assertThat(skipped).isEmpty();
  }

  @Test
  void unserializableFactoryIsReportedOnce() {
    Injector local = injector;
    simulation(() -> local.getInstance(Idiom.class)).audit().seeds(1, 2).assertPasses();
    assertThat(skipped).singleElement().asString().contains("other JVMs", "InjectorImpl");
  }

  @Test
  void missingAuditIsReported() {
    simulation(() -> new Idiom("result")).assertPasses();
    assertThat(skipped).singleElement().asString().endsWith("call audit()");
  }

  @Test
  @Tag("slow")
  void factoryThatDependsOnTheTestIsReportedButDoesNotFail() {
    System.setProperty(SETUP_PROPERTY, "configured");
    simulation(() -> new Idiom(System.getProperty(SETUP_PROPERTY, ""))).audit().assertPasses();
    simulation(() -> new Idiom(Objects.requireNonNull(System.getProperty(SETUP_PROPERTY))))
        .audit()
        .assertPasses();
    assertThat(skipped).hasSize(2);
    assertThat(skipped.getFirst()).contains("but not with this JVM");
    assertThat(skipped.getLast()).contains("NullPointerException");
  }

  @Test
  void namesIncludePaxos() {
    assertThat(Backends.names()).contains("paxos", "raft", "s3", "vsr");
  }
}
