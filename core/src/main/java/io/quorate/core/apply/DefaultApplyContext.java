// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.GroupId;
import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.events.EventRingBuffer;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Slab;
import io.quorate.core.log.Utf8;
import io.quorate.core.outbox.Origin;
import io.quorate.core.outbox.Outbox;
import java.time.Instant;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The {@code ApplyContext} passed to the state machine. One instance is reused for all commands to
 * avoid allocation. It keeps or discards what a command has requested when the command ends.
 */
final class DefaultApplyContext implements ApplyContext {
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final long groupSeed;
  private final EventRingBuffer events;
  private final EventRingBuffer uncommittedEvents;
  private final StateTransaction transaction = new StateTransaction();
  private Outbox outbox;
  private boolean rolledBack;
  private boolean checksNames;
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
    this.uncommittedEvents = new EventRingBuffer(events.retention());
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
    rolledBack = false;
    checksNames = false;
  }

  /**
   * Applies a command. If it throws, its timers, effects, events and {@code RocksState} writes are
   * discarded. The command of a timer keeps the timers that it scheduled, so that one failure does
   * not end a repeating timer.
   *
   * @param record the log record that holds the command, or the timer or effect that triggers it
   */
  byte[] apply(StateMachine machine, byte[] command, Slab.Cursor record) {
    boolean atomic = record.isAtomic();
    checksNames = atomic;
    try {
      return atomic ? transaction.apply(machine, command, this) : machine.apply(command, this);
    } catch (Exception | Error e) {
      if (atomic) {
        outbox.rollBack(/* keepScheduled= */ record.kind() == CommandKind.TIMER);
        uncommittedEvents.discard();
        rolledBack = true;
      }
      throw e;
    } finally {
      commit();
    }
  }

  /** Keeps what the state machine has requested. */
  void commit() {
    outbox.commit();
    uncommittedEvents.moveTo(events);
  }

  /** Returns true if the changes of the last command were discarded. */
  boolean wasRolledBack() {
    return rolledBack;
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
    checkName(name);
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
    checkName(name);
    return outbox.cancel(name);
  }

  @Override
  public void publish(byte[] event) {
    uncommittedEvents.publish(index, timeNanos, event);
  }

  @Override
  public void emit(Effect effect) {
    checkName(effect.type());
    checkName(effect.key());
    outbox.emit(nextOrigin(), timeNanos, effect);
  }

  /** Two such names could become one. Commands of earlier releases must still replay as before. */
  private void checkName(String name) {
    if (checksNames && !Utf8.canEncode(name)) {
      throw new IllegalArgumentException(
          "the name of a timer or effect contains an unpaired surrogate. Cut text only between code"
              + " points");
    }
  }

  private Origin nextOrigin() {
    return new Origin(index, nextOrdinal++);
  }
}
