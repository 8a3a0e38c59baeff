// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.apply.Applier;
import io.quorate.core.apply.MachineDescription;
import io.quorate.core.outbox.OutboxStats;
import io.quorate.core.session.SessionTable;

/**
 * The progress of the state machine, which the apply loop publishes to other threads after each
 * iteration.
 */
public final class ApplyProgress {
  private final MachineDescription machine;
  private volatile long appliedSlot;
  private volatile long appliedEpoch;
  private volatile long appliedIndex;
  private volatile long earliestExpiryNanos;
  private volatile long timeFloorNanos;
  private volatile int sessions;
  private volatile SessionTable sessionTable;
  private volatile long effectChanges;
  private volatile OutboxStats outbox = OutboxStats.EMPTY;
  private volatile long checkpointDueBytes;
  private volatile int version;
  private volatile int featureLevel;
  private volatile boolean machineLogged;

  /** Creates an instance with the state of a newly restored applier. */
  public ApplyProgress(Applier applier) {
    machine = applier.guard().own();
    sessionTable = applier.sessions();
    publish(applier, 0);
  }

  /**
   * Publishes the current state. The slot is written last, because readers use it to detect
   * changes.
   */
  public void publish(Applier applier, long dueBytes) {
    checkpointDueBytes = dueBytes;
    featureLevel = applier.control().level();
    machineLogged = applier.guard().isOwnLogged();
    // Publish the version before the epoch, which readers use to check that the version is current.
    version = applier.version();
    appliedEpoch = applier.appliedEpoch();
    sessionTable = applier.sessions(); // Installing a snapshot replaces the table.
    appliedIndex = applier.appliedIndex();
    sessions = applier.sessions().size();
    effectChanges = applier.outbox().effectChanges();
    outbox = outbox.of(applier.outbox());
    earliestExpiryNanos = applier.sessions().earliestExpiryNanos();
    timeFloorNanos = applier.timeFloorNanos();
    appliedSlot = applier.appliedSlot();
  }

  /** Publishes only the slot, so that the protocol proceeds but the leader's tasks do not start. */
  public void publishSlot(long slot) {
    appliedSlot = slot;
  }

  /** Returns the last applied slot. */
  public long appliedSlot() {
    return appliedSlot;
  }

  /** Returns the epoch of the last applied entry. */
  public long appliedEpoch() {
    return appliedEpoch;
  }

  /** Returns the index of the last applied command. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /**
   * Returns the number of log bytes applied since the last checkpoint, or 0 if no checkpoint is
   * due.
   */
  public long checkpointDueBytes() {
    return checkpointDueBytes;
  }

  /** Returns the live table, which is at least as recent as an earlier {@link #appliedIndex}. */
  public SessionTable sessionTable() {
    return sessionTable;
  }

  /** Returns the number of open sessions. */
  public int sessions() {
    return sessions;
  }

  /** See {@link io.quorate.core.outbox.Outbox#effectChanges}. */
  public long effectChanges() {
    return effectChanges;
  }

  /** Returns a summary of timers and side effects. */
  public OutboxStats outbox() {
    return outbox;
  }

  /** Returns the description of this replica's state machine. */
  public MachineDescription machine() {
    return machine;
  }

  /** Returns true if {@link #machine} is the latest description in the applied log. */
  public boolean isMachineLogged() {
    return machineLogged;
  }

  /** Returns the active feature level. */
  public int featureLevel() {
    return featureLevel;
  }

  /** Returns the active version of the state machine. */
  public int version() {
    return version;
  }

  /** Returns the consensus time at which the next session expires. */
  public long earliestExpiryNanos() {
    return earliestExpiryNanos;
  }

  /** Returns the consensus time of the applied state. It is meaningless before the first entry. */
  public long timeFloorNanos() {
    return timeFloorNanos;
  }
}
