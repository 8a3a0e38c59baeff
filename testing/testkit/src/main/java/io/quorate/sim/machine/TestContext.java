// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.GroupId;
import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.SeededRandom;
import io.quorate.core.apply.StateTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An {@link ApplyContext} for unit tests of state machines. The test controls time and can inspect
 * timers, effects and events. This class is not thread-safe.
 *
 * <pre>{@code
 * TestContext context = new TestContext();
 * byte[] reserved = context.apply(machine, reserve);
 * context.pass(machine, Duration.ofMinutes(15));      // applies the timers that are due
 * assertThat(context.effects()).hasSize(1);
 * }</pre>
 */
public final class TestContext implements ApplyContext {

  /** A scheduled command. */
  public record Timer(Instant due, byte[] command) {}

  private static final GroupId GROUP = GroupId.of("test");

  private final Map<String, Timer> timers = new TreeMap<>();
  private final List<Effect> effects = new ArrayList<>();
  private final List<byte[]> events = new ArrayList<>();

  // The former values of the timers that the current command has changed, and its new timers.
  private final Map<String, Optional<Timer>> timersBefore = new TreeMap<>();
  private final Map<String, Timer> scheduled = new TreeMap<>();

  private Instant time = Instant.parse("2026-01-01T00:00:00Z");
  private long index = 1;
  private int version = 1;
  private @Nullable RandomGenerator random;

  /**
   * Applies the next command of the log. If it throws, its timers, effects, events and {@code
   * RocksState} writes are discarded, as on a replica.
   */
  public byte[] apply(StateMachine machine, byte[] command) {
    return apply(machine, command, /* keepScheduled= */ false);
  }

  private byte[] apply(StateMachine machine, byte[] command, boolean keepScheduled) {
    next();
    int effectsBefore = effects.size();
    int eventsBefore = events.size();
    try {
      return new StateTransaction().apply(machine, command, this);
    } catch (Exception e) {
      effects.subList(effectsBefore, effects.size()).clear();
      events.subList(eventsBefore, events.size()).clear();
      timersBefore.forEach(
          (name, before) -> timers.compute(name, (key, now) -> before.orElse(null)));
      if (keepScheduled) {
        timers.putAll(scheduled);
      }
      throw e;
    }
  }

  /** Sets the active version without migrating a state machine. The initial version is 1. */
  public TestContext version(int active) {
    if (active < 1) {
      throw new IllegalArgumentException("version must be at least 1, was " + active);
    }
    version = active;
    return this;
  }

  /**
   * Activates the state machine's {@link StateMachine#version() version} and calls its {@link
   * StateMachine#upgrade upgrade} method, as a real group would. Does nothing if that version is
   * already active.
   */
  public void upgrade(StateMachine machine) {
    int fromVersion = version;
    if (machine.version() > fromVersion) {
      machine.upgrade(fromVersion, next().version(machine.version()));
    }
  }

  /** Advances to the next index, for tests that call the state machine directly. */
  public TestContext next() {
    index++;
    timersBefore.clear();
    scheduled.clear();
    random = null;
    return this;
  }

  /** Advances time and fires the timers that become due, in order and each at its due time. */
  public void pass(StateMachine machine, Duration duration) {
    Instant end = time.plus(duration);
    Map.Entry<String, Timer> next = firstDue(end);
    while (next != null) {
      Timer timer = next.getValue();
      timers.remove(next.getKey());
      time = timer.due().isAfter(time) ? timer.due() : time;
      apply(machine, timer.command(), /* keepScheduled= */ true);
      next = firstDue(end);
    }
    time = end;
  }

  private Map.@Nullable Entry<String, Timer> firstDue(Instant end) {
    return timers.entrySet().stream()
        .filter(entry -> !entry.getValue().due().isAfter(end))
        .min(Map.Entry.comparingByValue((one, other) -> one.due().compareTo(other.due())))
        .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
        .orElse(null);
  }

  /** Returns the pending timers by name. */
  public Map<String, Timer> timers() {
    return timers;
  }

  /** Returns the effects emitted so far, in order. */
  public List<Effect> effects() {
    return effects;
  }

  /** Returns the events published so far, in order. */
  public List<byte[]> events() {
    return events;
  }

  @Override
  public long index() {
    return index;
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public long epoch() {
    return 1;
  }

  @Override
  public long timeNanos() {
    return time.getEpochSecond() * 1_000_000_000 + time.getNano();
  }

  @Override
  public RandomGenerator random() {
    RandomGenerator drawing = random;
    if (drawing == null) {
      drawing = SeededRandom.of(GROUP, index);
      random = drawing;
    }
    return drawing;
  }

  @Override
  public void schedule(String name, Instant due, byte[] command) {
    Timer timer = new Timer(due, command);
    timersBefore.putIfAbsent(name, Optional.ofNullable(timers.put(name, timer)));
    scheduled.put(name, timer);
  }

  @Override
  public boolean cancel(String name) {
    Timer cancelled = timers.remove(name);
    timersBefore.putIfAbsent(name, Optional.ofNullable(cancelled));
    return cancelled != null;
  }

  @Override
  public void publish(byte[] event) {
    events.add(event);
  }

  @Override
  public void emit(Effect effect) {
    effects.add(effect);
  }
}
