// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.election;

import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import io.quorate.s3.protocol.store.TimerQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fences the old leader's log segment, and finds the slot at which the segment ends. It tries to
 * write fence markers to the next N + 1 slots, where N is the leader's limit on in-flight slots.
 * The end is the lowest slot that holds a fence marker and is preceded only by entries. Every
 * replica finds the same end, because each key is written once.
 */
final class EpochFencer {
  private static final long CONFLICT_JITTER_NANOS = 50_000_000;

  /** Receives the result of fencing. */
  interface Listener {
    /**
     * Called when the end of the segment has been found: the slot after the last committed entry
     * holds a fence marker.
     */
    void onFencedEnd(Now now, Effects out);

    /**
     * Called when a slot contains an unexpected object, which is neither the next log entry nor a
     * fence marker.
     */
    void onMismatch(String error, Now now, Effects out);
  }

  private static final class FenceAttempt {
    final long slot;
    final String key;
    final byte[] marker;
    int attempts;
    boolean fenced;
    @Nullable Entry data;
    @Nullable String corruptionError;

    FenceAttempt(long slot, String key, byte[] marker) {
      this.slot = slot;
      this.key = key;
      this.marker = marker;
    }
  }

  private final ReplicaContext context;
  private final RootManifest baseRoot;
  private final StoreRequestTracker requests;
  private final TimerQueue timers;
  private final S3Log log;
  private final Listener listener;
  private final TreeMap<Long, FenceAttempt> targets = new TreeMap<>();
  private boolean stopped;

  EpochFencer(StoreContext store, RootManifest baseRoot, S3Log log, Listener listener) {
    this.context = store.context();
    this.baseRoot = baseRoot;
    this.requests = store.requests();
    this.timers = store.timers();
    this.log = log;
    this.listener = listener;
  }

  void stop() {
    stopped = true;
  }

  /**
   * Tries to write fence markers to a range of consecutive slots, starting at the first uncommitted
   * slot.
   */
  void fenceNextSlots(Now now, Effects out) {
    targets.clear();
    long from = log.committed().slot() + 1;
    for (long slot = from; slot <= from + context.config().append().putsInFlightMax(); slot++) {
      LogObject.FenceMarker marker =
          new LogObject.FenceMarker(
              baseRoot.epoch(),
              slot,
              context.runId(),
              baseRoot.version(),
              LogObject.FenceReason.TAKEOVER,
              now.wallNanos());
      targets.put(
          slot,
          new FenceAttempt(
              slot, context.keys().slot(baseRoot.epoch(), slot), marker.encode(baseRoot.group())));
    }
    for (FenceAttempt target : targets.values()) {
      send(target, now, out);
    }
  }

  private void send(FenceAttempt target, Now now, Effects out) {
    target.attempts++;
    requests.sendOnce(
        new ObjectRequest.Create(target.key, target.marker),
        target.attempts,
        (result, sentNanos, then, effects) -> onResponse(target, result, then, effects),
        now,
        out);
  }

  private void onResponse(FenceAttempt target, ObjectResult result, Now now, Effects out) {
    if (stopped) {
      return;
    }
    switch (result) {
      case ObjectResult.Stored stored -> {
        target.fenced = true;
        processCompletedAttempts(now, out);
      }
      case ObjectResult.Conflict conflict ->
          scheduleResend(target, context.jitterNanos(CONFLICT_JITTER_NANOS), now);
      case ObjectResult.Refused refused ->
          scheduleResend(target, requests.backoffNanos(target.attempts + 4), now);
      default -> readBack(target, now, out);
    }
  }

  private void scheduleResend(FenceAttempt target, long nanos, Now now) {
    timers.scheduleAt(
        now.monotonicNanos() + nanos,
        (then, out) -> {
          if (!stopped) {
            send(target, then, out);
          }
        });
  }

  private void readBack(FenceAttempt target, Now now, Effects out) {
    requests.sendWithRetries(
        new ObjectRequest.Get(target.key, null),
        () -> !stopped,
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Found found) {
            recordContent(target, found.bytes());
            processCompletedAttempts(then, effects);
          } else {
            scheduleResend(target, requests.backoffNanos(target.attempts), then);
          }
        },
        now,
        out);
  }

  private void recordContent(FenceAttempt target, byte[] found) {
    try {
      switch (LogObject.decode(
          target.key, baseRoot.group(), baseRoot.epoch(), target.slot, found)) {
        case LogObject.Data data -> target.data = data.entry();
        case LogObject.FenceMarker marker -> target.fenced = true;
      }
    } catch (CorruptObjectException e) {
      target.corruptionError = e.getMessage();
    }
  }

  /**
   * Processes the completed attempts in slot order, up to the first fence marker. If a slot already
   * held an entry, that entry is committed locally.
   */
  private void processCompletedAttempts(Now now, Effects out) {
    while (!stopped) {
      FenceAttempt next = targets.get(log.committed().slot() + 1);
      if (next == null) {
        // No fence marker could be written, because the old leader had already filled all of these
        // slots with entries. Try the next range of slots.
        fenceNextSlots(now, out);
        return;
      }
      Entry entry = next.data;
      if (next.fenced) {
        listener.onFencedEnd(now, out);
        return;
      }
      if (next.corruptionError != null) {
        stopped = true;
        listener.onMismatch(next.corruptionError, now, out);
        return;
      }
      if (entry == null) {
        return;
      }
      if (!log.committed().linksTo(entry)) {
        stopped = true;
        listener.onMismatch(
            "object " + next.key + " has a parent hash that does not match the previous entry",
            now,
            out);
        return;
      }
      log.appendCommitted(entry, out);
    }
  }
}
