// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.GroupId;
import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.core.events.EventRingBuffer;
import io.quorate.core.outbox.Origin;
import io.quorate.core.outbox.Outbox;
import java.time.Instant;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The {@code ApplyContext} passed to the state machine. One instance is reused for all commands to
 * avoid allocation.
 */
final class DefaultApplyContext implements ApplyContext {
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final long groupSeed;
  private final EventRingBuffer events;
  private Outbox outbox;
  private long index;
  private long epoch;
  private long timeNanos;
  private int version;
  private int nextOrdinal;
  private @Nullable SeededRandom random;

  DefaultApplyContext(GroupId group, Outbox outbox, EventRingBuffer events) {
    groupSeed = SeededRandom.seedOf(group);
    this.outbox = outbox;
    this.events = events;
  }

  /** Switches to the outbox of a restored snapshot. */
  void setOutbox(Outbox restored) {
    outbox = restored;
  }

  void reset(long newIndex, long newEpoch, long newTimeNanos, int newVersion) {
    version = newVersion;
    index = newIndex;
    epoch = newEpoch;
    timeNanos = newTimeNanos;
    nextOrdinal = 0;
    random = null;
  }

  @Override
  public long index() {
    return index;
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public long timeNanos() {
    return timeNanos;
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public RandomGenerator random() {
    SeededRandom current = random;
    if (current == null) {
      current = SeededRandom.of(groupSeed, index);
      random = current;
    }
    return current;
  }

  @Override
  public void schedule(String name, Instant due, byte[] command) {
    outbox.schedule(nextOrigin(), name, toEpochNanos(due), command);
  }

  /** Converts to nanoseconds since 1970, saturating on overflow. */
  private static long toEpochNanos(Instant due) {
    try {
      return Math.addExact(
          Math.multiplyExact(due.getEpochSecond(), NANOS_PER_SECOND), due.getNano());
    } catch (ArithmeticException e) {
      return due.getEpochSecond() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }
  }

  @Override
  public boolean cancel(String name) {
    return outbox.cancel(name);
  }

  @Override
  public void publish(byte[] event) {
    events.publish(index, timeNanos, event);
  }

  @Override
  public void emit(Effect effect) {
    outbox.emit(nextOrigin(), timeNanos, effect);
  }

  private Origin nextOrigin() {
    return new Origin(index, nextOrdinal++);
  }
}
