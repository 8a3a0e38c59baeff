// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.apply.Applier;
import io.quorate.core.outbox.OutboxSummary;

/** How far the state machine is, for other threads; told by the apply loop after each turn. */
public final class ApplyProgress {
  private volatile long appliedSlot;
  private volatile long appliedEpoch;
  private volatile long appliedIndex;
  private volatile long earliestExpiryNanos;
  private volatile long timeFloorNanos;
  private volatile int sessions;
  private volatile long effectChanges;
  private volatile OutboxSummary outbox = OutboxSummary.EMPTY;
  private volatile long checkpointDueBytes;
  private volatile int version;

  /** That of a state machine that was just restored. */
  public ApplyProgress(Applier applier) {
    publish(applier, 0);
  }

  /** Publishes the current state. The slot is written last, since readers detect changes by it. */
  public void publish(Applier applier, long dueBytes) {
    checkpointDueBytes = dueBytes;
    version = applier.version(); // before the epoch, which marks it as current
    appliedEpoch = applier.appliedEpoch();
    appliedIndex = applier.appliedIndex();
    sessions = applier.sessions().size();
    effectChanges = applier.outbox().effectChanges();
    outbox = outbox.of(applier.outbox());
    earliestExpiryNanos = applier.sessions().earliestExpiryNanos();
    timeFloorNanos = applier.timeFloorNanos();
    appliedSlot = applier.appliedSlot();
  }

  /** Last slot applied. */
  public long appliedSlot() {
    return appliedSlot;
  }

  /** Epoch of the last entry applied. */
  public long appliedEpoch() {
    return appliedEpoch;
  }

  /** Last command applied. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Bytes of log applied since the last checkpoint, once they are enough for another; else 0. */
  public long checkpointDueBytes() {
    return checkpointDueBytes;
  }

  /** Open sessions. */
  public int sessions() {
    return sessions;
  }

  /** See {@link io.quorate.core.outbox.Outbox#effectChanges}. */
  public long effectChanges() {
    return effectChanges;
  }

  /** Timers and effects. */
  public OutboxSummary outbox() {
    return outbox;
  }

  /** Returns the active version of the state machine. */
  public int version() {
    return version;
  }

  /** Consensus time at which the first session expires. */
  public long earliestExpiryNanos() {
    return earliestExpiryNanos;
  }

  /** Consensus time that was reached by applying; before the first entry there is none. */
  public long timeFloorNanos() {
    return timeFloorNanos;
  }
}
