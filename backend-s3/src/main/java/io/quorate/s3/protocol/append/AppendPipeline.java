// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.append;

import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.StopReason;
import io.quorate.s3.S3Config;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.protocol.pacing.BatchScheduler;
import io.quorate.s3.protocol.pacing.LatencyEstimator;
import io.quorate.s3.protocol.store.FatalErrorVerifier;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import io.quorate.s3.protocol.store.TimerQueue;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.UUID;

/**
 * Writes the log entries of one epoch to the bucket, with several PUT requests in flight.
 *
 * <p>Rule: Retry writes with identical content. Rule: Read back a write with an unknown outcome.
 * Rule: Acknowledge a slot only after all earlier slots are durable. Invariants: slots are
 * consecutive; no slot at or above a fence marker is ever reported as stored.
 */
public final class AppendPipeline {
  /** Maximum jitter added to the retry delay after a conflicting write to the same key. */
  private static final long CONFLICT_JITTER_NANOS = 45_000_000;

  private static final long CONFLICT_DELAY_MIN_NANOS = 5_000_000;

  private static final long HEDGE_MAX_NANOS = 2_500_000_000L;

  /** The size from which the duration of a write may depend on the bandwidth. */
  private static final int LARGE_BYTES = 64 << 10;

  /** Callbacks that report the outcome of writes to the leader. */
  public interface Listener {
    /**
     * Called when the given slot and all earlier ones are durable, and therefore committed.
     *
     * @param firstSentNanos when the slot's first attempt was sent
     */
    void onStored(long slot, long firstSentNanos, Now now, Effects out);

    /**
     * Called when a fence marker is found in an in-flight slot. It is not yet known whether the
     * leader's entry for that slot was committed.
     */
    void onFenceMarker(Now now, Effects out);
  }

  private static final class InFlightSlot {
    final long slot;
    final String key;
    final byte[] bytes;
    final int commands;
    final long firstSentNanos;
    final FatalErrorVerifier errorVerifier = new FatalErrorVerifier();
    int attempts;

    /** Number of attempts that timed out. Each one increases the next timeout. */
    int timeouts;

    boolean durable;
    boolean readingBack;

    /** The number of reads that were started. Only the last one is retried. */
    int readBacks;

    /** The time of the scheduled resend. A timer for any other time has been cancelled. */
    long resendNanos = Long.MAX_VALUE;

    long lastSentNanos;

    /** Whether the PUT rate limiter was low on tokens when the last attempt was sent. */
    boolean budgetLow;

    /** The number of write attempts for this slot that are in flight. */
    int attemptsInFlight;

    /**
     * Whether any attempt to write this slot may have been executed, or may still be executed
     * later.
     */
    boolean maybeExecuted;

    /** The error text if the last response reported a full store; empty otherwise. */
    String storeFullReason = "";

    InFlightSlot(long slot, String key, byte[] bytes, int commands, long firstSentNanos) {
      this.slot = slot;
      this.key = key;
      this.bytes = bytes;
      this.commands = commands;
      this.firstSentNanos = firstSentNanos;
    }
  }

  private final ReplicaContext context;
  private final UUID group;
  private final long epoch;
  private final StoreRequestTracker requests;
  private final TimerQueue timers;
  private final Listener leader;
  private final BatchScheduler scheduler;
  private final LatencyEstimator latency = new LatencyEstimator();
  private final ArrayDeque<InFlightSlot> inFlight = new ArrayDeque<>();
  private long bytesInFlight;
  private long fencedAt = Long.MAX_VALUE;
  private boolean closed;

  /** The speed of the last large write. Until there is one, 250 kB/s is assumed. */
  private long nanosPerByte = 4000;

  /** Creates the pipeline for an epoch that this replica leads. */
  public AppendPipeline(StoreContext store, long epoch, Listener leader) {
    this.context = store.context();
    this.group = store.rootCache().requireRoot().group();
    this.epoch = epoch;
    this.requests = store.requests();
    this.timers = store.timers();
    this.leader = leader;
    this.scheduler = new BatchScheduler(context.config().append());
  }

  /** Encodes an entry and sends it. All retries use the same bytes. */
  public void add(Entry entry, Now now, Effects out) {
    Check.that(
        !closed && fencedAt == Long.MAX_VALUE,
        "cannot add slot %s: the pipeline is closed or fenced at slot %s",
        entry.slot(),
        fencedAt);
    InFlightSlot last = inFlight.peekLast();
    Check.that(
        last == null || entry.slot() == last.slot + 1,
        "slot %s does not follow the last in-flight slot",
        entry.slot());
    Check.that(entry.epoch() == epoch, "entry has epoch %s, expected %s", entry.epoch(), epoch);
    InFlightSlot slot =
        new InFlightSlot(
            entry.slot(),
            context.keys().slot(epoch, entry.slot()),
            new LogObject.Data(entry, context.runId(), inFlight.size() + 1).encode(group),
            entry.count(),
            now.monotonicNanos());
    inFlight.add(slot);
    bytesInFlight += slot.bytes.length;
    scheduler.onSent(now.monotonicNanos());
    send(slot, now, out);
  }

  /**
   * Returns the earliest time at which the next batch may be sent; see {@link
   * BatchScheduler#nextSendNanos}.
   */
  public long nextSendNanos(boolean batchFull, Now now) {
    return scheduler.nextSendNanos(batchFull, inFlight.size(), bytesInFlight, now.monotonicNanos());
  }

  /** Records the number of commands waiting for the next batch. */
  public void setQueuedCommands(int commands) {
    scheduler.setQueuedCommands(commands);
  }

  /** Records that the state machine has applied all slots up to {@code slot}. */
  public void onApplied(long slot, Now now) {
    scheduler.onApplied(slot, now.monotonicNanos());
  }

  /** Returns the current limit on in-flight slots. */
  public int window() {
    return scheduler.window();
  }

  /** Returns the number of in-flight slots. */
  public int inFlight() {
    return inFlight.size();
  }

  /** Returns true if no slot is in flight. */
  public boolean isEmpty() {
    return inFlight.isEmpty();
  }

  /**
   * Returns the lowest slot in which a fence marker was found, or {@link Long#MAX_VALUE} if none.
   */
  public long fencedAt() {
    return fencedAt;
  }

  /** Returns true if all slots below {@code slot} are known to be durable. */
  public boolean isDurableBelow(long slot) {
    InFlightSlot oldest = inFlight.peekFirst();
    return oldest == null || oldest.slot >= slot;
  }

  /**
   * Returns the time at which the oldest in-flight slot was first sent, or {@link Long#MAX_VALUE}
   * if none.
   */
  public long oldestSentNanos() {
    InFlightSlot oldest = inFlight.peekFirst();
    return oldest == null ? Long.MAX_VALUE : oldest.firstSentNanos;
  }

  /**
   * Returns true if the oldest slot is large and still being transferred. The store ends an attempt
   * that makes no progress, so the age of such a slot does not indicate an outage.
   */
  public boolean isTransferring() {
    InFlightSlot oldest = inFlight.peekFirst();
    return oldest != null
        && oldest.bytes.length >= LARGE_BYTES
        && oldest.attemptsInFlight > 0
        && oldest.timeouts == 0;
  }

  /** Closes the pipeline. In-flight writes may still execute later; their results are ignored. */
  public void close() {
    closed = true;
    inFlight.clear();
    bytesInFlight = 0;
  }

  /**
   * Returns the store's error if the oldest in-flight slot was rejected for lack of space, or an
   * empty string otherwise. No slot can commit until that write succeeds.
   */
  public String storeFullReason() {
    InFlightSlot oldest = inFlight.peekFirst();
    return oldest == null ? "" : oldest.storeFullReason;
  }

  /**
   * Returns true if every attempt to write the oldest in-flight slot was rejected and the store is
   * out of space. In that case none of the in-flight entries can have been committed.
   */
  public boolean isDefinitelyUnwritten() {
    InFlightSlot oldest = inFlight.peekFirst();
    return oldest != null
        && !oldest.storeFullReason.isEmpty()
        && !oldest.maybeExecuted
        && oldest.attemptsInFlight == 0;
  }

  /**
   * Repeats the writes after an outage, without waiting for their timeout or backoff. A large write
   * in progress is not repeated, because it may be the reason why other requests timed out.
   */
  public void retryNow(Now now, Effects out) {
    for (InFlightSlot slot : inFlight) {
      if (!isResolved(slot) && (slot.bytes.length < LARGE_BYTES || slot.attemptsInFlight == 0)) {
        slot.attempts = 1; // Restart the backoff, in case the store now throttles.
        slot.resendNanos = Long.MAX_VALUE;
        slot.readingBack = false;
        send(slot, now, out);
      }
    }
  }

  private void send(InFlightSlot slot, Now now, Effects out) {
    S3Config.Requests config = context.config().requests();
    boolean hedged = config.hedge() && latency.hedgeDelayNanos() != Long.MAX_VALUE;
    // Use the maximum timeout if hedging is enabled. The hedged request already handles a lost
    // response, so a short timeout would only abort slow requests.
    long maxTimeoutNanos = config.attemptTimeoutMax().toNanos();
    long minTimeoutNanos = hedged ? maxTimeoutNanos : config.attemptTimeoutMin().toNanos();
    slot.attempts++;
    slot.attemptsInFlight++;
    slot.lastSentNanos = now.monotonicNanos();
    if (slot.attempts > 1) {
      scheduler.onRetry(now.monotonicNanos());
    }
    slot.budgetLow = scheduler.isBudgetLow(now.monotonicNanos());
    requests.sendOnce(
        new ObjectRequest.Create(slot.key, slot.bytes),
        slot.timeouts + 1,
        latency.timeoutNanos(minTimeoutNanos, maxTimeoutNanos),
        (result, sentNanos, then, effects) -> onResponse(slot, result, sentNanos, then, effects),
        now,
        out);
    scheduleHedge(slot, now);
  }

  private boolean isResolved(InFlightSlot slot) {
    return closed || slot.durable || slot.slot >= fencedAt;
  }

  private void onResponse(
      InFlightSlot slot, ObjectResult result, long sentNanos, Now now, Effects out) {
    long nowNanos = now.monotonicNanos();
    slot.attemptsInFlight--;
    slot.timeouts += requests.isTimeout(result, sentNanos, now) ? 1 : 0;
    slot.maybeExecuted |= !(result instanceof ObjectResult.Refused);
    slot.storeFullReason =
        result instanceof ObjectResult.Refused rejection && rejection.full()
            ? rejection.what()
            : "";
    // Record the latency of successful writes only, because timeouts would skew the estimate.
    if (result instanceof ObjectResult.Stored) {
      latency.add(nowNanos - sentNanos);
      if (slot.bytes.length >= LARGE_BYTES) {
        nanosPerByte = 1 + (nowNanos - sentNanos) / slot.bytes.length;
      }
    }
    if (isResolved(slot)) {
      return;
    }
    switch (result) {
      case ObjectResult.Stored stored -> {
        scheduler.onStored();
        markDurable(slot, now, out);
      }
      case ObjectResult.Conflict conflict ->
          scheduleResend(
              slot, CONFLICT_DELAY_MIN_NANOS + context.jitterNanos(CONFLICT_JITTER_NANOS), now);
      case ObjectResult.Throttled throttled -> {
        scheduler.onThrottled(sentNanos, nowNanos);
        scheduleResend(slot, requests.backoffNanos(slot.attempts), now);
      }
      case ObjectResult.Refused refused ->
          scheduleResend(slot, requests.backoffNanos(slot.attempts + 4), now);
      // The outcome is unknown after a 412, a 500 or a timeout, so read the slot to determine it.
      default -> readBack(slot, now, out);
    }
  }

  /**
   * Reads the slot back from the store to find out whether it holds this leader's entry, a fence
   * marker or nothing.
   */
  private void readBack(InFlightSlot slot, Now now, Effects out) {
    if (slot.readingBack || isResolved(slot)) {
      return;
    }
    slot.readingBack = true;
    int number = ++slot.readBacks;
    requests.sendWithRetries(
        new ObjectRequest.Get(slot.key, null),
        () -> !isResolved(slot) && number == slot.readBacks,
        (result, sentNanos, then, effects) -> {
          slot.readingBack = false;
          if (result instanceof ObjectResult.Found found) {
            onFound(slot, found.bytes(), sentNanos, then, effects);
          } else {
            scheduleResend(slot, requests.backoffNanos(slot.attempts), then);
          }
        },
        now,
        out);
  }

  private void onFound(InFlightSlot slot, byte[] found, long sentNanos, Now now, Effects out) {
    if (Arrays.equals(found, slot.bytes)) {
      markDurable(slot, now, out);
      return;
    }
    String error;
    try {
      LogObject object = LogObject.decode(slot.key, group, epoch, slot.slot, found);
      if (object instanceof LogObject.FenceMarker) {
        fencedAt = Math.min(fencedAt, slot.slot);
        leader.onFenceMarker(now, out);
        return;
      }
      error = "object " + slot.key + " differs from the entry that this leader wrote";
    } catch (CorruptObjectException e) {
      // Rule: Confirm a fault before halting.
      if (!slot.errorVerifier.isConfirmed(slot.key, sentNanos)) {
        timers.scheduleAt(
            now.monotonicNanos() + requests.backoffNanos(slot.errorVerifier.observationCount()),
            (then, effects) -> readBack(slot, then, effects));
        return;
      }
      error = String.valueOf(e.getMessage());
    }
    out.stop(
        StopReason.BUCKET_DAMAGED,
        error
            + ". Only this replica may write that key. Stop any other writer under "
            + context.keys().prefix()
            + ", restore the object from the bucket's version history, then restart");
  }

  private void markDurable(InFlightSlot slot, Now now, Effects out) {
    slot.durable = true;
    InFlightSlot oldest = inFlight.peekFirst();
    while (!closed && oldest != null && oldest.durable && oldest.slot < fencedAt) {
      inFlight.removeFirst();
      bytesInFlight -= oldest.bytes.length;
      scheduler.onCommitted(oldest.slot, oldest.commands, now.monotonicNanos());
      leader.onStored(oldest.slot, oldest.firstSentNanos, now, out);
      oldest = inFlight.peekFirst();
    }
    if (!closed && oldest != null) {
      // A duplicate (hedged) request may already be due for the slot that is now the oldest.
      hedgeIfDue(oldest, now, out);
    }
  }

  private void scheduleResend(InFlightSlot slot, long nanos, Now now) {
    if (slot.resendNanos != Long.MAX_VALUE) {
      return;
    }
    long dueNanos = now.monotonicNanos() + nanos;
    slot.resendNanos = dueNanos;
    timers.scheduleAt(
        dueNanos,
        (then, out) -> {
          if (slot.resendNanos != dueNanos) {
            return;
          }
          slot.resendNanos = Long.MAX_VALUE;
          if (!isResolved(slot)) {
            send(slot, then, out);
          }
        });
  }

  private void scheduleHedge(InFlightSlot slot, Now now) {
    long hedgeAt = hedgeAt(slot);
    if (hedgeAt != Long.MAX_VALUE) {
      timers.scheduleAt(
          Math.max(hedgeAt, now.monotonicNanos()), (then, out) -> hedgeIfDue(slot, then, out));
    }
  }

  /**
   * Returns the time at which to send a hedged (duplicate) PUT for the slot, or {@link
   * Long#MAX_VALUE} if hedging is off or there are too few latency samples.
   */
  private long hedgeAt(InFlightSlot slot) {
    long hedgeDelay = latency.hedgeDelayNanos();
    if (!context.config().requests().hedge() || hedgeDelay == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    int unanswered = Math.min(Math.max(0, slot.attemptsInFlight - 1), 10);
    // Wait longer if the rate limiter is low on tokens, because a hedged request would take a token
    // away from the next batch. With the longer delay, only lost responses trigger hedging, and
    // slow ones do not.
    int doublings = 2 * unanswered + (slot.budgetLow ? 1 : 0);
    long delay = Math.min(hedgeDelay << doublings, HEDGE_MAX_NANOS);
    if (slot.bytes.length >= LARGE_BYTES) {
      // On a slow link, a duplicate takes bandwidth from the write that it is meant to speed up.
      long transferNanos = nanosPerByte * slot.bytes.length;
      delay = Math.max(delay, (2 * transferNanos) << (4 * Math.min(unanswered, 3)));
    }
    return slot.lastSentNanos + delay;
  }

  /**
   * Sends a duplicate (hedged) PUT for the oldest slot if its write has exceeded the hedge delay.
   * The delay quadruples with each unanswered attempt. This avoids waiting for a timeout when a
   * response is lost.
   */
  private void hedgeIfDue(InFlightSlot slot, Now now, Effects out) {
    boolean due =
        now.monotonicNanos() >= hedgeAt(slot)
            && slot.attemptsInFlight > 0
            && !isResolved(slot)
            && inFlight.peekFirst() == slot;
    if (due) {
      send(slot, now, out);
    }
  }
}
