// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.ThreadState;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Clock;
import io.quorate.core.port.DiskRoom;
import io.quorate.core.port.DiskRoom.Level;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.ReplicaLogger;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tracks free disk space, and decides which commands to reject when space is low. The log writer
 * updates this state, and any thread may read it.
 *
 * <p>Commands are refused before the disk is full. The remaining space lets the group elect
 * leaders, keep sessions alive, and log deletions that shrink the next snapshot.
 */
public final class DiskMonitor {
  /** The interval between free space checks while the log is being written. */
  private static final long CHECK_INTERVAL_NANOS = 100_000_000;

  /** The interval between checks while space is low. */
  private static final long LOW_SPACE_CHECK_NANOS = 500_000_000;

  private static final long CHECK_INTERVAL_BYTES = 1 << 20;

  /** How long clients retry while no quorum has space. A snapshot often frees some in this time. */
  private static final long GRACE_NANOS = 1_000_000_000;

  private final Clock clock;
  private final LogStore log;
  private final StateMachine stateMachine;
  private final UserFailureLog failureLog = new UserFailureLog(ReplicaLogger.of(DiskMonitor.class));

  /** Whether the log is stored on the local disk rather than in an object store. */
  private final boolean logIsLocal;

  private long lastCheckNanos;
  private long writtenBytes = CHECK_INTERVAL_BYTES;

  private volatile DiskRoom space = DiskRoom.ENOUGH;
  private volatile String remoteFullReason = "";
  private volatile long graceEndNanos = Long.MAX_VALUE;
  private volatile boolean lacksSnapshot;
  private volatile String snapshotError = "";
  private volatile @Nullable String snapshotStall;

  public DiskMonitor(LogStore log, StateMachine stateMachine, boolean logIsLocal, Clock clock) {
    this.clock = clock;
    this.log = log;
    this.stateMachine = stateMachine;
    this.logIsLocal = logIsLocal;
  }

  /**
   * Records a write, and checks the free disk space if the check interval has passed. Called by the
   * log writer.
   *
   * @return true if the result of {@link #hasSpace} changed, so the protocol must be notified
   */
  public boolean onWrite(long bytes, Now now) {
    writtenBytes += bytes;
    if (writtenBytes < CHECK_INTERVAL_BYTES && now.monotonicNanos() < nextCheckNanos()) {
      return false;
    }
    writtenBytes = 0;
    lastCheckNanos = now.monotonicNanos();
    return update(log.room());
  }

  /**
   * Returns the time of the next free space check. No check is scheduled while the disk is idle and
   * has enough space.
   */
  public long nextCheckNanos() {
    if (!hasSpace()) {
      return lastCheckNanos + LOW_SPACE_CHECK_NANOS;
    }
    return writtenBytes > 0 ? lastCheckNanos + CHECK_INTERVAL_NANOS : Long.MAX_VALUE;
  }

  /** Records that a write failed because the disk is full. Called by the log writer. */
  public boolean onNoSpace(LogStore.NoSpace reason) {
    return update(new DiskRoom(Level.NONE, String.valueOf(reason.getMessage())));
  }

  private boolean update(DiskRoom next) {
    boolean before = hasSpace();
    space = next;
    return before != hasSpace();
  }

  /** Returns true if there is enough space for all commands. */
  public boolean hasSpace() {
    return space.level() == Level.ENOUGH;
  }

  /** Returns true if even the disk space reserved for the log is almost exhausted. */
  public boolean isExhausted() {
    return logIsLocal && space.level() == Level.NONE;
  }

  /**
   * Sets the error message to report while no quorum has space or the object store is full, or
   * clears it if the string is empty. Called by the replica loop.
   */
  public void setRemoteFullReason(String reason) {
    if (!reason.equals(remoteFullReason)) {
      graceEndNanos =
          reason.isEmpty()
              ? Long.MAX_VALUE
              : Math.min(graceEndNanos, clock.monotonicNanos() + GRACE_NANOS);
      remoteFullReason = reason;
    }
  }

  /**
   * Records the outcome of the last snapshot.
   *
   * @param fault the problem to report in the health status, or empty if there is none
   */
  public void onSnapshotFinished(boolean saved, String fault) {
    lacksSnapshot = !saved;
    snapshotError = fault;
  }

  /** Records why a snapshot hangs, or null if none does. */
  public void setSnapshotStall(@Nullable String reason) {
    snapshotStall = reason;
  }

  public @Nullable String snapshotStall() {
    return snapshotStall;
  }

  /** Records that the newest snapshot is damaged, so that the apply loop takes another one. */
  public void onSnapshotLost() {
    lacksSnapshot = true;
  }

  /** Returns true if the last snapshot was not saved, or was found damaged. */
  public boolean lacksSnapshot() {
    return lacksSnapshot;
  }

  /** Returns a refusal if there is not enough disk space for the command, otherwise null. */
  public @Nullable Refusal refusalOf(SubmitRequest command) {
    String reason = fullReason();
    if (reason.isEmpty()) {
      return null;
    }
    boolean small = !command.kind().isUserCommand() || freesSpace(command.payload());
    if (small && logIsLocal && !isExhausted()) {
      return null;
    }
    // Clients retry OVERLOADED, which blocks their later commands. That is right while a leader
    // hands over, and for a full object store, which accepts no deletes either.
    boolean lasting = logIsLocal && clock.monotonicNanos() >= graceEndNanos;
    CommandKind kind = command.kind();
    boolean fails = lasting && (kind.isUserCommand() || kind == CommandKind.OPEN_SESSION);
    return Refusal.of(fails ? RefusalCode.DISK_FULL : RefusalCode.OVERLOADED, reason);
  }

  /**
   * Returns the error with which waiting commands are rejected while the disk is full, or null if
   * there is enough space.
   */
  public @Nullable Refusal refusal() {
    String reason = fullReason();
    return reason.isEmpty() ? null : Refusal.of(RefusalCode.OVERLOADED, reason);
  }

  private String fullReason() {
    return hasSpace() || !logIsLocal ? remoteFullReason : space.text();
  }

  private boolean freesSpace(byte[] command) {
    ThreadState thread = new ThreadState().save();
    try {
      return stateMachine.frees(command);
    } catch (Exception | Error e) {
      failureLog.warn("StateMachine.frees() failed, so the command is assumed to need space", e);
      return false;
    } finally {
      thread.restore();
    }
  }

  /** Returns the current disk or snapshot problem, or an empty string. */
  public String health() {
    if (!hasSpace()) {
      return space.text();
    }
    return remoteFullReason.isEmpty()
        ? Objects.requireNonNullElse(snapshotStall, snapshotError)
        : remoteFullReason;
  }
}
