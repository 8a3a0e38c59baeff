// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.s3.protocol.append.AppendPipeline;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;

/**
 * Detects that the store has not responded to the leader for {@code step-down-after}. The leader
 * then suspends its leadership, because another replica may still be able to reach the store.
 */
final class StoreOutageDetector {
  private final StoreRequestTracker requests;
  private final RootReader reader;
  private final AppendPipeline pipeline;
  private final long timeoutNanos;
  private final ReachabilityProbe probe;
  private long clientsWaitUntilNanos = Long.MIN_VALUE;

  StoreOutageDetector(StoreContext store, AppendPipeline pipeline) {
    this.requests = store.requests();
    this.reader = store.reader();
    this.pipeline = pipeline;
    this.timeoutNanos = store.context().config().timing().stepDownAfter().toNanos();
    this.probe = new ReachabilityProbe(store, this::retryNow);
  }

  void onClientRequest(Now now) {
    clientsWaitUntilNanos = now.monotonicNanos() + timeoutNanos;
  }

  /**
   * Looks for the end of an outage. Idle groups do not probe, because a process may host thousands.
   */
  void probeIfNeeded(Now now, Effects out) {
    if (!pipeline.isEmpty() || now.monotonicNanos() < clientsWaitUntilNanos) {
      probe.poll(now, out);
    }
  }

  private void retryNow(Now now, Effects out) {
    pipeline.retryNow(now, out);
    reader.retryNow(now, out);
  }

  /**
   * Returns true if the store has been unresponsive for {@code step-down-after}.
   *
   * @param fencingSinceNanos the start of a transfer's write, which bypasses the pipeline
   */
  boolean hasTimedOut(long fencingSinceNanos, Now now) {
    return outageStartNanos(fencingSinceNanos) <= now.monotonicNanos() - timeoutNanos;
  }

  /**
   * Returns the time at which the store stopped responding. A store that is out of space or is
   * receiving a large write counts as responsive, because a leader change would not help.
   */
  private long outageStartNanos(long fencingSinceNanos) {
    long oldest =
        pipeline.storeFullReason().isEmpty() && !pipeline.isTransferring()
            ? pipeline.oldestSentNanos()
            : Long.MAX_VALUE;
    return Math.min(
        requests.writesUnresponsiveSince(Math.min(oldest, fencingSinceNanos), timeoutNanos),
        requests.readsUnresponsiveSince(reader.failingSinceNanos(), timeoutNanos));
  }

  /**
   * Returns true if the outage is over: all pending writes have completed and the root manifest can
   * be read.
   */
  boolean hasRecovered() {
    return pipeline.isEmpty() && reader.failingSinceNanos() == Long.MAX_VALUE;
  }

  /** Returns a description of the outage for status and error messages. */
  String describe() {
    return "the store has not responded for " + timeoutNanos / 1_000_000 + " ms" + errorSuffix();
  }

  /** Returns the latest store error prefixed with a colon, or an empty string if there is none. */
  String errorSuffix() {
    String lastError = requests.lastError();
    return lastError == null ? "" : ": " + lastError;
  }
}
