// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.statetransfer;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.vsr.message.LogShape;
import io.quorate.vsr.message.VsrMessage.GetPrepares;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fills in the ops of the view's log that this replica lacks (VRR §5.2). It appends ops in order,
 * buffers those that arrive early, and requests those that do not arrive.
 *
 * <p>Invariant: buffered ops come after the last stored op and total at most {@code aheadBytesMax}.
 */
public final class Missing {
  private static final int PATIENCE_HEARTBEATS_MAX = 40;

  private final VsrLog log;
  private final long aheadBytesMax;
  private final long shortNanos;
  private final long repeatNanos;

  /** The request timeout. It adapts, because the link may be slow and the reply large. */
  private long patienceNanos;

  /** When the next op was first requested, or {@link Long#MIN_VALUE} if it has not been. */
  private long askedNanos = Long.MIN_VALUE;

  private final TreeMap<Long, Entry> ahead = new TreeMap<>();
  private long aheadBytes;
  private long wanted;
  private long askAtNanos = Long.MAX_VALUE;

  /**
   * Creates an instance with no missing ops.
   *
   * @param heartbeatNanos the minimum request timeout. The first request for a gap is delayed by a
   *     tenth of this, in case the ops are still in flight
   */
  public Missing(VsrLog log, long aheadBytesMax, long heartbeatNanos) {
    this.log = log;
    this.aheadBytesMax = aheadBytesMax;
    this.shortNanos = heartbeatNanos / 10;
    this.repeatNanos = heartbeatNanos;
    this.patienceNanos = heartbeatNanos;
  }

  /** Discards all state from the previous view. */
  public void reset() {
    ahead.clear();
    aheadBytes = 0;
    wanted = 0;
    askAtNanos = Long.MAX_VALUE;
    askedNanos = Long.MIN_VALUE;
  }

  /**
   * Records that the view's log extends at least to {@code op}, and schedules a request if it is
   * missing.
   */
  public void reaches(long op, Now now) {
    wanted = Math.max(wanted, op);
    if (log.last() < wanted && askAtNanos == Long.MAX_VALUE) {
      askAtNanos = now.monotonicNanos() + shortNanos;
    }
  }

  /** Adapts the request timeout when a reply arrives. */
  public void answered(Now now) {
    if (askedNanos != Long.MIN_VALUE) {
      patienceNanos = bounded(2 * (now.monotonicNanos() - askedNanos));
      askedNanos = Long.MIN_VALUE;
    }
  }

  private long bounded(long patience) {
    return Math.clamp(patience, repeatNanos, PATIENCE_HEARTBEATS_MAX * repeatNanos);
  }

  /** Makes a request due now, if any ops are missing. */
  public void askSoon(Now now) {
    if (log.last() < wanted()) {
      askAtNanos = now.monotonicNanos();
    }
  }

  /** Makes a request due now, unless one is already in flight or scheduled. */
  public void askIfIdle(Now now) {
    if (askAtNanos == Long.MAX_VALUE) {
      askSoon(now);
    }
  }

  private long wanted() {
    LogShape aim = log.target();
    return aim == null ? wanted : Math.max(wanted, aim.op());
  }

  /** Returns when {@link #ask} is due, or {@link Long#MAX_VALUE} if no ops are missing. */
  public long deadlineNanos() {
    return askAtNanos;
  }

  /** Requests the next missing ops from {@code holder} if a request is due. */
  public void ask(@Nullable NodeId holder, Now now, Effects out) {
    if (log.last() >= wanted()) {
      askAtNanos = Long.MAX_VALUE;
      askedNanos = Long.MIN_VALUE;
      return;
    }
    if (now.monotonicNanos() < askAtNanos) {
      return;
    }
    if (askedNanos == Long.MIN_VALUE) {
      askedNanos = now.monotonicNanos();
    } else {
      patienceNanos = bounded(2 * patienceNanos);
    }
    askAtNanos = now.monotonicNanos() + patienceNanos;
    if (holder != null) {
      log.send(
          new Outgoing(holder, new GetPrepares(log.view(), log.last() + 1, Long.MAX_VALUE)), out);
    }
  }

  /**
   * Appends or buffers an op from the primary.
   *
   * @return whether the log has grown
   */
  public boolean take(Entry entry, Now now) {
    long op = entry.slot();
    if (op <= log.last()) {
      Check.that(
          op < log.base().slot() || log.viewAt(op) == entry.epoch(),
          "op %s of view %s was prepared again in view %s",
          op,
          op < log.base().slot() ? 0 : log.viewAt(op),
          entry.epoch());
      return false;
    }
    if (op > log.last() + 1) {
      keep(entry);
      reaches(op, now);
      return false;
    }
    Check.that(
        entry.parentHash().equals(log.lastHash()),
        "%s does not link to the last entry of the log, whose hash is %s",
        entry,
        log.lastHash());
    log.append(entry);
    takeKept();
    return true;
  }

  private void keep(Entry entry) {
    if (aheadBytes + entry.sizeBytes() <= aheadBytesMax
        && ahead.putIfAbsent(entry.slot(), entry) == null) {
      aheadBytes += entry.sizeBytes();
    }
  }

  private void takeKept() {
    while (!ahead.isEmpty() && ahead.firstKey() <= log.last() + 1) {
      Entry entry = ahead.pollFirstEntry().getValue();
      aheadBytes -= entry.sizeBytes();
      if (entry.slot() == log.last() + 1) {
        log.append(entry);
      }
    }
  }

  /**
   * Appends the ops that match the target log during a view change. They may come from any replica.
   *
   * @return whether the log has grown
   */
  public boolean takeNamed(List<Entry> entries) {
    boolean grown = false;
    for (Entry entry : entries) {
      LogShape aim = log.target();
      boolean named =
          aim != null
              && entry.slot() == log.last() + 1
              && entry.epoch() == aim.viewAt(entry.slot())
              && entry.parentHash().equals(log.lastHash());
      if (named) {
        log.append(entry);
        grown = true;
      }
    }
    return grown;
  }
}
