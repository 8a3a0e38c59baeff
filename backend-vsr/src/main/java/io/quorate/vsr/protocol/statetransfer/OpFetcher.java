// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.statetransfer;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the ops of the current view's log that this replica is missing (VRR §5.2). It appends ops
 * in order, buffers those that arrive early, and requests those that do not arrive.
 *
 * <p>Invariant: buffered ops come after the last stored op and total at most {@code
 * outOfOrderBytesMax}.
 */
public final class OpFetcher {
  private static final int TIMEOUT_HEARTBEATS_MAX = 40;

  private final VsrLog log;
  private final long outOfOrderBytesMax;
  private final long gapDelayNanos;
  private final long retryNanos;

  /**
   * The timeout for a state transfer request. It adapts to observed response times, because the
   * link may be slow and the reply large.
   */
  private long timeoutNanos;

  /**
   * The time at which the outstanding request for ops was first sent, or {@link Long#MIN_VALUE} if
   * there is none.
   */
  private long requestedNanos = Long.MIN_VALUE;

  private final TreeMap<Long, Entry> outOfOrderOps = new TreeMap<>();
  private long outOfOrderBytes;
  private long expectedOp;
  private long nextRequestNanos = Long.MAX_VALUE;

  /**
   * Creates a fetcher that appends to the given log.
   *
   * @param heartbeatNanos the minimum request timeout. The first request for a gap is delayed by a
   *     tenth of this, in case the ops are still in flight
   */
  public OpFetcher(VsrLog log, long outOfOrderBytesMax, long heartbeatNanos) {
    this.log = log;
    this.outOfOrderBytesMax = outOfOrderBytesMax;
    this.gapDelayNanos = heartbeatNanos / 10;
    this.retryNanos = heartbeatNanos;
    this.timeoutNanos = heartbeatNanos;
  }

  /** Discards all state from the previous view. */
  public void reset() {
    outOfOrderOps.clear();
    outOfOrderBytes = 0;
    expectedOp = 0;
    nextRequestNanos = Long.MAX_VALUE;
    requestedNanos = Long.MIN_VALUE;
  }

  /**
   * Records that the view's log extends at least to {@code op}, and schedules a request if that op
   * is missing.
   */
  public void expectThrough(long op, Now now) {
    expectedOp = Math.max(expectedOp, op);
    if (log.last() < expectedOp && nextRequestNanos == Long.MAX_VALUE) {
      nextRequestNanos = now.monotonicNanos() + gapDelayNanos;
    }
  }

  /** Adjusts the request timeout to the observed response time when a reply arrives. */
  public void onReply(Now now) {
    if (requestedNanos != Long.MIN_VALUE) {
      timeoutNanos = clampTimeout(2 * (now.monotonicNanos() - requestedNanos));
      requestedNanos = Long.MIN_VALUE;
    }
  }

  private long clampTimeout(long timeout) {
    return Math.clamp(timeout, retryNanos, TIMEOUT_HEARTBEATS_MAX * retryNanos);
  }

  /** Schedules an immediate request if any ops are missing. */
  public void requestNow(Now now) {
    if (log.last() < targetOp()) {
      nextRequestNanos = now.monotonicNanos();
    }
  }

  /**
   * Schedules an immediate request for missing ops, unless a request is already in flight or
   * scheduled.
   */
  public void requestIfIdle(Now now) {
    if (nextRequestNanos == Long.MAX_VALUE) {
      requestNow(now);
    }
  }

  private long targetOp() {
    LogSummary targetLog = log.target();
    return targetLog == null ? expectedOp : Math.max(expectedOp, targetLog.op());
  }

  /**
   * Returns the time at which {@link #request} must next be called, or {@link Long#MAX_VALUE} if no
   * ops are missing.
   */
  public long deadlineNanos() {
    return nextRequestNanos;
  }

  /** Requests the next missing ops from {@code holder} if a request is due. */
  public void request(@Nullable NodeId holder, Now now, Effects out) {
    if (log.last() >= targetOp()) {
      nextRequestNanos = Long.MAX_VALUE;
      requestedNanos = Long.MIN_VALUE;
      return;
    }
    if (now.monotonicNanos() < nextRequestNanos) {
      return;
    }
    if (requestedNanos == Long.MIN_VALUE) {
      requestedNanos = now.monotonicNanos();
    } else {
      timeoutNanos = clampTimeout(2 * timeoutNanos);
    }
    nextRequestNanos = now.monotonicNanos() + timeoutNanos;
    if (holder != null) {
      log.send(new Outgoing(holder, new GetState(log.view(), log.last() + 1, Long.MAX_VALUE)), out);
    }
  }

  /**
   * Appends or buffers an op from the primary.
   *
   * @return whether the log has grown
   */
  public boolean appendOrBuffer(Entry entry, Now now) {
    long op = entry.slot();
    if (op <= log.last()) {
      Check.that(
          op < log.base().slot() || log.viewAt(op) == entry.epoch(),
          "conflicting entries for op %s: the stored entry is from view %s, but the received entry"
              + " is from view %s",
          op,
          op < log.base().slot() ? 0 : log.viewAt(op),
          entry.epoch());
      return false;
    }
    if (op > log.last() + 1) {
      buffer(entry);
      expectThrough(op, now);
      return false;
    }
    Check.that(
        entry.parentHash().equals(log.lastHash()),
        "%s has a parent hash that differs from the last log entry's hash %s",
        entry,
        log.lastHash());
    log.append(entry);
    appendBuffered();
    return true;
  }

  private void buffer(Entry entry) {
    if (outOfOrderBytes + entry.sizeBytes() <= outOfOrderBytesMax
        && outOfOrderOps.putIfAbsent(entry.slot(), entry) == null) {
      outOfOrderBytes += entry.sizeBytes();
    }
  }

  private void appendBuffered() {
    while (!outOfOrderOps.isEmpty() && outOfOrderOps.firstKey() <= log.last() + 1) {
      Entry entry = outOfOrderOps.pollFirstEntry().getValue();
      outOfOrderBytes -= entry.sizeBytes();
      if (entry.slot() == log.last() + 1) {
        log.append(entry);
      }
    }
  }

  /**
   * Appends the fetched ops that match the log selected in a view change. They may come from any
   * replica.
   *
   * @return whether the log has grown
   */
  public boolean appendMatching(List<Entry> entries) {
    boolean appended = false;
    for (Entry entry : entries) {
      LogSummary targetLog = log.target();
      boolean matches =
          targetLog != null
              && entry.slot() == log.last() + 1
              && entry.epoch() == targetLog.viewAt(entry.slot())
              && entry.parentHash().equals(log.lastHash());
      if (matches) {
        log.append(entry);
        appended = true;
      }
    }
    return appended;
  }
}
