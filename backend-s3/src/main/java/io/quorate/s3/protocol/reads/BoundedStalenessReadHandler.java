// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.reads;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Serves bounded-staleness reads on a follower. A read is served immediately if the follower last
 * caught up with the log in the bucket within the staleness bound. Otherwise the read waits until
 * the follower has caught up again.
 */
public final class BoundedStalenessReadHandler {
  private static final long NEVER = Long.MIN_VALUE / 2;

  private record PendingRead(long readId, long maxAgeNanos, long deadlineNanos) {}

  private final long timeoutNanos;
  private final List<PendingRead> waiting = new ArrayList<>();
  private long lastCaughtUpNanos = NEVER;

  /**
   * Creates an instance with no pending reads.
   *
   * @param timeoutNanos the timeout after which a read is rejected
   */
  public BoundedStalenessReadHandler(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * Serves or queues a read.
   *
   * @return true if the read must wait until the log has been read to its end
   */
  public boolean add(long readId, long maxAgeNanos, long slot, Now now, Effects out) {
    long remainingNanos = maxAgeNanos - (now.monotonicNanos() - lastCaughtUpNanos);
    if (remainingNanos >= 0) {
      out.answer(readId, slot, now.monotonicNanos() + remainingNanos);
      return false;
    }
    waiting.add(new PendingRead(readId, maxAgeNanos, now.monotonicNanos() + timeoutNanos));
    return true;
  }

  /**
   * Completes pending reads after this replica has caught up. The local log must contain all
   * entries that were acknowledged before {@code sentNanos}.
   */
  public void onEndOfLog(long sentNanos, long slot, Now now, Effects out) {
    lastCaughtUpNanos = Math.max(lastCaughtUpNanos, sentNanos);
    long age = now.monotonicNanos() - lastCaughtUpNanos;
    for (PendingRead read : waiting) {
      if (age <= read.maxAgeNanos) {
        out.answer(read.readId, slot);
      } else {
        out.rejectRead(
            read.readId,
            Refusal.of(
                RefusalCode.NOT_READY,
                "reading the bucket took "
                    + age / 1_000_000
                    + " ms, which exceeds the requested maximum staleness"));
      }
    }
    waiting.clear();
  }

  /** Rejects reads that have timed out. */
  public void tick(Now now, Effects out) {
    int expired = 0;
    while (expired < waiting.size() && waiting.get(expired).deadlineNanos <= now.monotonicNanos()) {
      out.rejectRead(
          waiting.get(expired).readId,
          Refusal.of(RefusalCode.NOT_READY, "timed out reading the log from the bucket"));
      expired++;
    }
    waiting.subList(0, expired).clear();
  }

  /** Returns true if any read is pending. */
  public boolean hasPendingReads() {
    return !waiting.isEmpty();
  }

  /** Rejects all pending reads when this replica becomes the leader. */
  public void rejectAll(Refusal reason, Effects out) {
    for (PendingRead read : waiting) {
      out.rejectRead(read.readId, reason);
    }
    waiting.clear();
  }
}
