// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.DiskRoom;
import io.quorate.core.port.DiskRoom.Level;
import io.quorate.core.port.LogStore;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Tracks free disk space, and decides which commands are refused for lack of it. The log writer
 * updates it; any thread may read it.
 *
 * <p>Commands are refused before the disk is full: what is left then lets the group elect leaders,
 * keep sessions alive, and log the deletions after which a snapshot fits again.
 */
public final class DiskMonitor {
  /** How soon after a write the disk is looked at. */
  private static final long LOOK_NANOS = 100_000_000;

  /** How often a full one is looked at. */
  private static final long LOOK_AGAIN_NANOS = 500_000_000;

  private static final long LOOK_BYTES = 1 << 20;

  private final LogStore log;
  private final StateMachine stateMachine;

  /** Whether commands go to this disk at all. */
  private final boolean logHere;

  private long lookedNanos;
  private long writtenBytes = LOOK_BYTES;

  private volatile DiskRoom room = DiskRoom.ENOUGH;
  private volatile String others = "";
  private volatile boolean lacksSnapshot;
  private volatile String snapshotTrouble = "";

  public DiskMonitor(LogStore log, StateMachine stateMachine, boolean logHere) {
    this.log = log;
    this.stateMachine = stateMachine;
    this.logHere = logHere;
  }

  /**
   * So much was written: looks at the disk if it is time to. By the log writer.
   *
   * @return whether something changed that the protocol wants to know
   */
  public boolean written(long bytes, Now now) {
    writtenBytes += bytes;
    if (writtenBytes < LOOK_BYTES && now.monotonicNanos() < nextLookNanos()) {
      return false;
    }
    writtenBytes = 0;
    lookedNanos = now.monotonicNanos();
    return becomes(log.room());
  }

  /** When the disk is to be looked at without a write; never while nothing happens to it. */
  public long nextLookNanos() {
    if (!isEnough()) {
      return lookedNanos + LOOK_AGAIN_NANOS;
    }
    return writtenBytes > 0 ? lookedNanos + LOOK_NANOS : Long.MAX_VALUE;
  }

  /** A write found no space at all. By the log writer. */
  public boolean refused(LogStore.NoSpace why) {
    return becomes(new DiskRoom(Level.NONE, String.valueOf(why.getMessage())));
  }

  private boolean becomes(DiskRoom next) {
    boolean before = isEnough();
    room = next;
    return before != isEnough();
  }

  /** Whether all commands may be written here. */
  public boolean isEnough() {
    return room.level() == Level.ENOUGH;
  }

  /** Whether even the reserve of the log is nearly gone. */
  public boolean isNone() {
    return logHere && room.level() == Level.NONE;
  }

  /** What the protocol says of the others. By the loop. */
  public void others(String withoutRoom) {
    if (!withoutRoom.equals(others)) {
      others = withoutRoom;
    }
  }

  /**
   * Records the outcome of the last snapshot.
   *
   * @param fault makes the replica unhealthy; empty if there is none
   */
  public void snapshotEnded(boolean saved, String fault) {
    lacksSnapshot = !saved;
    snapshotTrouble = fault;
  }

  /** Returns true if the last snapshot was not saved. */
  public boolean lacksSnapshot() {
    return lacksSnapshot;
  }

  /** Why a command cannot be taken; null if it can. */
  public @Nullable Refusal refusalOf(CommandKind kind, byte[] payload, int offset, int bytes) {
    String why = why();
    if (why.isEmpty()) {
      return null;
    }
    boolean small =
        !kind.isUserCommand() || frees(Arrays.copyOfRange(payload, offset, offset + bytes));
    return small && logHere && !isNone() ? null : Refusal.of(RefusalCode.OVERLOADED, why);
  }

  /** What all that waits is refused with; null while commands are taken. */
  public @Nullable Refusal refusal() {
    String why = why();
    return why.isEmpty() ? null : Refusal.of(RefusalCode.OVERLOADED, why);
  }

  private String why() {
    return isEnough() || !logHere ? others : room.text();
  }

  private boolean frees(byte[] command) {
    try {
      return stateMachine.frees(command);
    } catch (RuntimeException notWellFormed) {
      return false;
    }
  }

  /** What an operator should know; empty if nothing. */
  public String health() {
    if (!isEnough()) {
      return room.text();
    }
    return others.isEmpty() ? snapshotTrouble : others;
  }
}
