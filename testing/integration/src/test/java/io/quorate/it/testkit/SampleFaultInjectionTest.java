// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import io.quorate.samples.json.Json;
import io.quorate.samples.kv.KvCommand;
import io.quorate.samples.kv.KvQuery;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.samples.orderdesk.Command;
import io.quorate.samples.orderdesk.Order;
import io.quorate.samples.orderdesk.OrderDesk;
import io.quorate.sim.Backends;
import io.quorate.sim.Simulation;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs two samples under simulated faults: a typed state machine and one with effects. */
@Tag("full")
final class SampleFaultInjectionTest {

  @ParameterizedTest
  @EnumSource(Backends.class)
  void kvStoreSurvivesFaults(Backends backend) {
    Simulation.of(backend)
        .typed(KvStateMachine::new)
        .clients(3, (random, client) -> randomCommand(random))
        .queries((random, client) -> new KvQuery.Get("key " + random.nextInt(5)))
        .audit()
        .jvms(0)
        .time(Duration.ofSeconds(5))
        .seeds(1, 3)
        .assertPasses();
  }

  private static KvCommand randomCommand(RandomGenerator random) {
    String key = "key " + random.nextInt(5);
    return switch (random.nextInt(3)) {
      case 0 -> new KvCommand.Put(key, "value " + random.nextInt(100));
      case 1 -> new KvCommand.Increment(key, random.nextInt(100));
      default -> new KvCommand.Delete(key);
    };
  }

  @ParameterizedTest
  @EnumSource(Backends.class)
  void orderDeskSurvivesFaults(Backends backend) {
    Simulation.of(backend)
        .machine(OrderDesk::new)
        .clients(2, SampleFaultInjectionTest::randomOrderCommand)
        .effect(OrderDesk.PAYMENTS, SampleFaultInjectionTest::charge)
        .audit()
        .jvms(0)
        .time(Duration.ofSeconds(5))
        .seeds(1, 3)
        .assertPasses();
  }

  private static byte[] randomOrderCommand(RandomGenerator random, int client) {
    String id = "o" + random.nextInt(20);
    return Json.write(
        random.nextBoolean() ? new Command.Reserve(id, 100, 500) : new Command.Accept(id));
  }

  private static byte[] charge(byte[] payload) {
    String id = Json.read(payload, Order.class).id();
    return Json.write(new Command.Paid(id, "receipt for " + id));
  }
}
