// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import io.quorate.core.check.Check;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the disk writes in flight in submission order, along with the last slot that each write
 * makes durable.
 */
public final class WriteQueue {
  /**
   * How long the disk must be idle before the commit position is persisted in a write of its own.
   */
  private static final long COMMIT_MARKER_DELAY_NANOS = 50_000_000;

  private static final class PendingWrite {
    private final long token;
    private final long sinceNanos;
    private long lastSlot;

    PendingWrite(long token, long lastSlot, long sinceNanos) {
      this.token = token;
      this.lastSlot = lastSlot;
      this.sinceNanos = sinceNanos;
    }
  }

  private final ArrayDeque<PendingWrite> pending = new ArrayDeque<>();
  private long lastToken;
  private long doneToken;
  private long hardStateToken;
  private long commitMarker;
  private long lastNanos;

  /** Creates an empty queue. */
  public WriteQueue() {}

  /**
   * Creates the next disk write, and assigns it an increasing token that identifies its completion.
   */
  public DurableWrite next(
      byte @Nullable [] hardState,
      List<Entry> repair,
      long truncateFrom,
      @Nullable LogBase base,
      List<Entry> append,
      long lastSlot,
      long committed,
      long nowNanos) {
    lastToken++;
    if (hardState != null) {
      hardStateToken = lastToken;
    }
    DurableWrite next =
        new DurableWrite(lastToken, hardState, repair, truncateFrom, base, append, committed);
    // Do not track a write that only updates the commit position, because nothing waits for it.
    if (!next.isNote()) {
      pending.addLast(new PendingWrite(lastToken, lastSlot, nowNanos));
    }
    commitMarker = committed;
    lastNanos = nowNanos;
    return next;
  }

  /** Sets the commit position that was read from disk at startup. */
  public void restoreCommitMarker(long committed) {
    commitMarker = committed;
  }

  /**
   * Returns true if the commit position has advanced and should be persisted in a separate write.
   * Normally it is piggybacked on other writes.
   */
  public boolean isCommitMarkerDue(long committed, long nowNanos) {
    return committed > commitMarker
        && pending.isEmpty()
        && nowNanos - lastNanos >= COMMIT_MARKER_DELAY_NANOS;
  }

  /**
   * Records a truncation, so that pending writes do not report {@code slot} or later slots as
   * durable.
   */
  public void truncateFrom(long slot) {
    for (PendingWrite write : pending) {
      write.lastSlot = Math.min(write.lastSlot, slot - 1);
    }
  }

  /**
   * Completes all writes up to and including the one with the given token. Returns the last slot
   * that they made durable, or 0 if none was pending.
   */
  public long done(long token) {
    Check.that(
        token <= lastToken,
        "disk write %s was reported as complete, but the last submitted write is %s",
        token,
        lastToken);
    long reached = 0;
    while (!pending.isEmpty() && pending.getFirst().token <= token) {
      reached = Math.max(reached, pending.removeFirst().lastSlot);
    }
    doneToken = Math.max(doneToken, token);
    return reached;
  }

  /** Returns true if the most recently written hard state is durable. */
  public boolean hardStateDurable() {
    return hardStateToken <= doneToken;
  }

  /** Returns true if no write is in flight. */
  public boolean idle() {
    return pending.isEmpty();
  }

  /**
   * Returns the start time of the oldest write in flight, or {@link Long#MAX_VALUE} if there is
   * none.
   */
  public long oldestNanos() {
    return pending.isEmpty() ? Long.MAX_VALUE : pending.getFirst().sinceNanos;
  }
}
