// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.reads;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Refusal;
import io.quorate.s3.S3Config;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootReader;
import java.util.LinkedHashSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads on the leader. Each read waits for a GET of the root manifest that was sent after
 * the read arrived; concurrent reads share one GET. Lease reads skip this check while the lease is
 * valid.
 *
 * <p>Rule: Check the root after a read arrives. Rule: Wait for pending writes before serving a
 * read. Rule: Measure a lease from the first attempt to renew it.
 */
public final class LeaderReadHandler {
  private static final long NEVER = Long.MIN_VALUE / 2;

  /** A local read, or a ReadIndex request from a follower. */
  private record PendingRead(@Nullable NodeId requester, long id, long slot, long sequence) {}

  private final ReplicaContext context;
  private final long epoch;
  private final S3Log log;
  private final RootReader reader;
  private final long leaseNanos;
  private final LongSupplier sentSlot;
  private final LongSupplier oldestSentNanos;
  private final LinkedHashSet<PendingRead> waiting = new LinkedHashSet<>();
  private long nextSequence;
  private long switchSlot;
  private long confirmedNanos = NEVER;
  private boolean closed;

  /**
   * Creates the read handler for one epoch.
   *
   * @param leaseNanos the lease duration recorded in the root manifest, or 0 if leases are disabled
   * @param sentSlot the last slot that another replica may already have read from the store
   * @param oldestSentNanos when the oldest in-flight slot was first sent, or {@link Long#MAX_VALUE}
   *     if there is none
   */
  public LeaderReadHandler(
      ReplicaContext context,
      long epoch,
      S3Log log,
      RootReader reader,
      long leaseNanos,
      LongSupplier sentSlot,
      LongSupplier oldestSentNanos) {
    this.context = context;
    this.epoch = epoch;
    this.log = log;
    this.reader = reader;
    this.leaseNanos = leaseNanos;
    this.sentSlot = sentSlot;
    this.oldestSentNanos = oldestSentNanos;
  }

  /** Records that a request sent at {@code sentNanos} has confirmed this replica's leadership. */
  public void confirmLeadership(long sentNanos) {
    confirmedNanos = Math.max(confirmedNanos, sentNanos);
  }

  /**
   * Makes reads wait for pending writes until the entry that switches the backend is committed,
   * regardless of the configured read barrier. Followers may read that entry from the bucket before
   * the leader knows that it is stored, and may then accept writes in the new backend.
   */
  public void onSwitchProposed(long slot) {
    switchSlot = slot;
  }

  /** Handles a local read. */
  public void onRead(long readId, ReadConsistency consistency, Now now, Effects out) {
    long age = now.monotonicNanos() - confirmedNanos;
    boolean serveImmediately =
        switch (consistency) {
          case ReadConsistency.Linearizable linearizable -> false;
          case ReadConsistency.Lease lease -> holdsLease(now);
          case ReadConsistency.Bounded bounded -> age <= bounded.maxStaleness().toNanos();
          case ReadConsistency.Local local -> true;
        };
    if (serveImmediately && consistency instanceof ReadConsistency.Bounded bounded) {
      long remainingNanos = bounded.maxStaleness().toNanos() - age;
      out.answer(readId, barrierSlot(consistency, now), now.monotonicNanos() + remainingNanos);
    } else if (serveImmediately) {
      out.answer(readId, barrierSlot(consistency, now));
    } else {
      confirmAndServe(
          new PendingRead(null, readId, barrierSlot(consistency, now), nextSequence++), now, out);
    }
  }

  /**
   * Returns true if the lease is still valid. Assuming bounded clock drift, no other replica can be
   * the leader during that time.
   */
  private boolean holdsLease(Now now) {
    return leaseNanos > 0 && now.monotonicNanos() - confirmedNanos < leaseNanos;
  }

  private long barrierSlot(ReadConsistency consistency, Now now) {
    boolean sent =
        (context.config().reads().barrier() == S3Config.ReadBarrier.SENT
                || switchSlot > log.committed().slot())
            && (consistency instanceof ReadConsistency.Linearizable
                || consistency instanceof ReadConsistency.Lease
                || isOlderThanBound(consistency, now));
    return sent ? sentSlot.getAsLong() : log.committed().slot();
  }

  /**
   * Returns true if a write has been in flight for at least the read's staleness bound. A follower
   * may have been serving that entry for just as long, so the leader's state may be too stale for
   * this read.
   */
  private boolean isOlderThanBound(ReadConsistency consistency, Now now) {
    long oldest = oldestSentNanos.getAsLong();
    return consistency instanceof ReadConsistency.Bounded bounded
        && oldest != Long.MAX_VALUE
        && now.monotonicNanos() - oldest >= bounded.maxStaleness().toNanos();
  }

  /** Handles a follower's ReadIndex request. */
  public void onReadIndex(NodeId from, S3Message.ReadIndex request, Now now, Effects out) {
    long slot = barrierSlot(ReadConsistency.LINEARIZABLE, now);
    confirmAndServe(new PendingRead(from, request.requestId(), slot, nextSequence++), now, out);
  }

  private void confirmAndServe(PendingRead read, Now now, Effects out) {
    waiting.add(read);
    reader.read(
        (sentNanos, then, effects) -> {
          // If the root manifest showed that this leader was deposed, the read has already been
          // rejected and is no longer waiting.
          if (!closed && waiting.remove(read)) {
            confirmLeadership(sentNanos);
            serve(read, effects);
          }
        },
        now,
        out);
  }

  private void serve(PendingRead read, Effects out) {
    NodeId requester = read.requester;
    if (requester == null) {
      out.answer(read.id, read.slot);
    } else {
      out.send(new Outgoing(requester, new S3Message.ReadIndexReply(epoch, read.id, read.slot)));
    }
  }

  /**
   * Rejects pending reads and discards the last leadership confirmation. Followers get no reply to
   * their pending ReadIndex requests, and retry them later.
   */
  public void close(Refusal reason, Effects out) {
    closed = true;
    confirmedNanos = NEVER;
    rejectAll(reason, out);
  }

  /** Rejects pending local reads and drops pending ReadIndex requests. */
  public void rejectAll(Refusal reason, Effects out) {
    for (PendingRead read : waiting) {
      if (read.requester == null) {
        out.rejectRead(read.id, reason);
      }
    }
    waiting.clear();
  }
}
