// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.batch;

import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Refuses the application's commands and reads while they would wait too long in this replica. A
 * logged command cannot be dropped, so excess calls must wait in their clients instead.
 *
 * <p>The waiting time is derived from queued work and not from latency. A distant quorum or an idle
 * group after a pause therefore does not count as overloaded. Thread-safe.
 */
public final class WaitingTimeLimiter {
  /** The response to a call that is not admitted. */
  public static final Refusal REFUSAL =
      Refusal.of(
          RefusalCode.OVERLOADED,
          "the replica receives more calls than it can handle. Reduce the load, or retry later");

  /** Above this time, only clients that have not used their share are admitted. */
  private static final long TARGET_NANOS = 400_000_000;

  /** Above this time, no client is admitted. It is well below the default attempt timeout. */
  private static final long LIMIT_NANOS = 2 * TARGET_NANOS;

  private static final long REPORT_NANOS = 5_000_000_000L;

  private final Batcher batcher;
  private final LongSupplier monotonicNanos;
  private final ServiceTime commandTime = new ServiceTime();
  private final ServiceTime readTime = new ServiceTime();
  private final ServiceTime viewTime = new ServiceTime();
  private final AtomicLong queuedReads = new AtomicLong();
  private final FairShare shares = new FairShare(TARGET_NANOS);
  private long lastCommitNanos;
  private volatile long commitNanos;
  private long refusals;
  private long refusedWaitNanos;
  private long overloadedUntilNanos = Long.MIN_VALUE;

  public WaitingTimeLimiter(Batcher batcher, LongSupplier monotonicNanos) {
    this.batcher = batcher;
    this.monotonicNanos = monotonicNanos;
  }

  /** Returns true if a command may be added to the batcher. */
  public boolean admitsCommand(ReplySink sink) {
    return admits(commandWaitNanos(), sink);
  }

  /** Returns true if a read may be queued. The caller must then call {@link #addQueuedReads}. */
  public boolean admitsRead(ReplySink sink, int admittedBefore) {
    return admits(applyWaitNanos() + admittedBefore * readTime.nanos(), sink);
  }

  /** Returns true if a query may wait for a thread that answers this many others before it. */
  public boolean admitsView(ReplySink sink, int queriesBefore) {
    return admits(queriesBefore * viewTime.nanos(), sink);
  }

  /** Changes the number of reads that wait for the apply loop. */
  public void addQueuedReads(int delta) {
    queuedReads.addAndGet(delta);
  }

  public ServiceTime commandTime() {
    return commandTime;
  }

  public ServiceTime readTime() {
    return readTime;
  }

  /** Returns the time of the queries that do not run on the apply loop. */
  public ServiceTime viewTime() {
    return viewTime;
  }

  /** Measures the commit latency, ignoring a single pause. Called by the replica loop. */
  public void onCommitted(Batch batch) {
    long nanos = Math.min(LIMIT_NANOS, monotonicNanos.getAsLong() - batch.openedNanos());
    commitNanos = Math.min(nanos, lastCommitNanos);
    lastCommitNanos = nanos;
  }

  /** The state machine works off earlier commands while a new one is being committed. */
  private long applyWaitNanos() {
    return Math.max(0, batcher.unappliedCommands() * commandTime.nanos() - commitNanos)
        + queuedReads.get() * readTime.nanos();
  }

  private long commandWaitNanos() {
    return Math.max(applyWaitNanos(), batcher.proposalWaitNanos());
  }

  private boolean admits(long waitNanos, ReplySink sink) {
    return waitNanos < TARGET_NANOS / 2 || admitsUnderLoad(waitNanos, sink.client());
  }

  private synchronized boolean admitsUnderLoad(long waitNanos, Object client) {
    long now = monotonicNanos.getAsLong();
    if (waitNanos < (shares.isBelowShare(client, now) ? LIMIT_NANOS : TARGET_NANOS)) {
      shares.count(client);
      return true;
    }
    refusals++;
    refusedWaitNanos = waitNanos;
    overloadedUntilNanos = now + REPORT_NANOS;
    return false;
  }

  /** Returns true if a status report is from a replica that has recently refused calls. */
  public static boolean isOverloaded(ReplicaReport report) {
    return report.counters().getOrDefault("overloaded", 0L) != 0;
  }

  private boolean hasRefusedRecently() {
    return monotonicNanos.getAsLong() < overloadedUntilNanos;
  }

  /** Returns the health text of a replica that has no other problem. */
  public synchronized String health() {
    return !hasRefusedRecently()
        ? "ok"
        : "overloaded: calls wait "
            + refusedWaitNanos / 1_000_000
            + " ms, and clients are being slowed down";
  }

  /** Adds the waiting time and the number of refusals to a status report. */
  public synchronized void addCountersTo(Map<String, Long> counters) {
    counters.put("admission_wait_ms", commandWaitNanos() / 1_000_000);
    counters.put("admission_refusals", refusals);
    counters.put("overloaded", hasRefusedRecently() ? 1L : 0L);
  }
}
