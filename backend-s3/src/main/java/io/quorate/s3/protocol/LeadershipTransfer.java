// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.s3.protocol.append.LeadershipTransferFencer;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.TimerQueue;
import org.jspecify.annotations.Nullable;

/**
 * The state of a leadership transfer. The leader waits for in-flight commands to complete and then
 * fences its own epoch. The epoch cannot continue once fencing has started.
 */
final class LeadershipTransfer {
  private final StoreContext store;
  private final TimerQueue.Action onFenced;
  private final long timeoutNanos;
  private @Nullable PendingTransfer pending;
  private long fencingSinceNanos = Long.MAX_VALUE;

  /**
   * Creates an instance with no transfer in progress.
   *
   * @param onFenced called once the epoch is fenced
   */
  LeadershipTransfer(StoreContext store, TimerQueue.Action onFenced) {
    this.store = store;
    this.onFenced = onFenced;
    this.timeoutNanos = store.context().config().timing().stepDownAfter().toNanos();
  }

  void begin(NodeId successor, long requestId, Now now) {
    pending = new PendingTransfer(successor, requestId, now.monotonicNanos() + timeoutNanos, null);
  }

  /** Returns the transfer in progress, or null if there is none. */
  @Nullable PendingTransfer pending() {
    return pending;
  }

  /** Returns the transfer's target, or null if no transfer is in progress. */
  @Nullable NodeId successor() {
    PendingTransfer running = pending;
    return running == null ? null : running.successor();
  }

  /** Returns true if the transfer is waiting for in-flight commands. */
  boolean isWaiting() {
    PendingTransfer running = pending;
    return running != null && running.fencer() == null;
  }

  /** Returns when the leader started to fence its epoch, or {@link Long#MAX_VALUE}. */
  long fencingSinceNanos() {
    return fencingSinceNanos;
  }

  /** Returns true if the wait for in-flight commands has timed out. */
  boolean hasTimedOut(Now now) {
    PendingTransfer running = pending;
    return running != null
        && running.fencer() == null
        && now.monotonicNanos() >= running.deadlineNanos();
  }

  /**
   * Ends the epoch by writing a fence marker to the given slot, which must be the first unused one.
   */
  void fence(long slot, Now now, Effects out) {
    PendingTransfer running = pending;
    if (running != null) {
      LeadershipTransferFencer fencer = new LeadershipTransferFencer(store, slot, onFenced, now);
      pending = running.withFencer(fencer);
      fencingSinceNanos = now.monotonicNanos();
      fencer.send(now, out);
    }
  }

  /** Aborts the transfer and fails the admin request with the given reason. */
  void fail(Refusal reason, Effects out) {
    PendingTransfer running = pending;
    if (running != null) {
      pending = null;
      LeadershipTransferFencer fencer = running.fencer();
      if (fencer != null) {
        fencer.abandon();
      }
      out.adminDone(running.requestId(), reason);
    }
  }
}
