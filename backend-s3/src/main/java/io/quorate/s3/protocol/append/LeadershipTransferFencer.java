// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.append;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.StopReason;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.protocol.store.FatalErrorVerifier;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import io.quorate.s3.protocol.store.TimerQueue;

/**
 * Ends a leader's own epoch for a leadership transfer by fencing the slot it would write next. This
 * cannot be undone once the first attempt has been sent.
 */
public final class LeadershipTransferFencer {

  private final ReplicaContext context;
  private final RootManifest root;
  private final long slot;
  private final String key;
  private final StoreRequestTracker requests;
  private final TimerQueue timers;
  private final TimerQueue.Action onFenced;
  private final byte[] bytes;
  private final FatalErrorVerifier errorVerifier = new FatalErrorVerifier();
  private int attempts;
  private boolean ended;

  /**
   * Prepares a fence marker for {@code slot}, which must hold no entry.
   *
   * @param onFenced called once the slot holds a fence marker from this or another replica
   */
  public LeadershipTransferFencer(
      StoreContext store, long slot, TimerQueue.Action onFenced, Now now) {
    this.context = store.context();
    this.root = store.rootCache().requireRoot();
    this.slot = slot;
    this.key = context.keys().slot(root.epoch(), slot);
    this.requests = store.requests();
    this.timers = store.timers();
    this.onFenced = onFenced;
    this.bytes =
        new LogObject.FenceMarker(
                root.epoch(),
                slot,
                context.runId(),
                root.version(),
                LogObject.FenceReason.HANDOVER,
                now.wallNanos())
            .encode(root.group());
  }

  /** Stops retrying and ignores any outstanding response. */
  public void abandon() {
    ended = true;
  }

  /** Sends one attempt to create the fence marker. */
  public void send(Now now, Effects out) {
    if (ended) {
      return;
    }
    attempts++;
    requests.sendOnce(
        new ObjectRequest.Create(key, bytes),
        attempts,
        (result, sentNanos, then, effects) -> {
          if (ended) {
            return;
          }
          if (result instanceof ObjectResult.Stored) {
            complete(then, effects);
          } else {
            readBack(then, effects);
          }
        },
        now,
        out);
  }

  private void readBack(Now now, Effects out) {
    requests.sendWithRetries(
        new ObjectRequest.Get(key, null),
        () -> !ended,
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Found found) {
            onFound(found.bytes(), then, effects);
          } else {
            timers.scheduleAt(then.monotonicNanos() + requests.backoffNanos(attempts), this::send);
          }
        },
        now,
        out);
  }

  private void onFound(byte[] found, Now now, Effects out) {
    String error = "object " + key + " contains unexpected data that this leader did not write";
    try {
      LogObject object = LogObject.decode(key, root.group(), root.epoch(), slot, found);
      if (object instanceof LogObject.FenceMarker) {
        complete(now, out);
        return;
      }
    } catch (CorruptObjectException e) {
      error = String.valueOf(e.getMessage());
    }
    // Rule: Confirm a fault before halting. The retry fails, and reads the object again.
    if (!errorVerifier.isConfirmed(key, now.monotonicNanos())) {
      timers.scheduleAt(now.monotonicNanos() + requests.backoffNanos(attempts), this::send);
      return;
    }
    ended = true;
    out.stop(
        StopReason.BUCKET_DAMAGED,
        error + "; stop any other writer under " + context.keys().prefix() + ", then restart");
  }

  private void complete(Now now, Effects out) {
    ended = true;
    onFenced.run(now, out);
  }
}
