// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples;

import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.samples.json.Json;
import io.quorate.sim.machine.TestContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs a state machine without replication. The test controls time and inspects timers and effects.
 */
public final class StateMachineHarness {

  private final StateMachine machine;
  private final TestContext context = new TestContext();

  /** Creates a harness for a state machine in its initial state. */
  public StateMachineHarness(StateMachine machine) {
    this.machine = machine;
  }

  /** Applies a command and returns its result. */
  public <T> T apply(Object command, Class<T> result) {
    return Json.read(context.apply(machine, Json.write(command)), result);
  }

  /** Runs a query and returns its result. */
  public <T> T query(Object query, Class<T> result) {
    return Json.read(
        machine.query(
            Json.write(query), new FixedQueryContext(context.index(), context.timeNanos())),
        result);
  }

  /** Simulates a restart by taking a snapshot and restoring the state machine from it. */
  public void restart() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (SnapshotSource snapshot = machine.capture()) {
      snapshot.writeTo(bytes);
    }
    machine.restore(new ByteArrayInputStream(bytes.toByteArray()), machine.version());
  }

  /** Advances the time and fires the timers that become due. */
  public void advanceTime(Duration duration) {
    context.pass(machine, duration);
  }

  /** Advances the time without firing timers. */
  public void advanceTimeWithoutTimers(Duration duration) {
    Map<String, TestContext.Timer> pending = Map.copyOf(context.timers());
    context.timers().clear();
    advanceTime(duration);
    context.timers().putAll(pending);
  }

  public List<String> timers() {
    return List.copyOf(context.timers().keySet());
  }

  public List<Effect> effects() {
    return context.effects();
  }

  private record FixedQueryContext(long index, long timeNanos) implements QueryContext {}
}
