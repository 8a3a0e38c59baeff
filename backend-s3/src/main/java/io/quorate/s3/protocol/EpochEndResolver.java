// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.check.Check;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.s3.layout.FencedEpoch;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.protocol.append.AppendPipeline;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.TimerQueue;

/**
 * Finds the slot at which a leader's epoch ended after the leader was fenced or deposed. In-flight
 * entries before the end slot are committed. All other in-flight entries will never be committed.
 */
final class EpochEndResolver {
  private static final long UNKNOWN = 0;
  private static final long NOT_IN_HISTORY = -1;

  private final RootManifestCache rootCache;
  private final RootReader reader;
  private final S3Log log;
  private final long epoch;
  private final AppendPipeline pipeline;
  private final TimerQueue.Action onResolved;
  private long endSlot = UNKNOWN;
  private boolean confirming;
  private boolean stopped;

  /**
   * Creates an instance that is idle until {@code tryResolve} is called.
   *
   * @param onResolved called once the end of the epoch has been found or can no longer be
   *     determined
   */
  EpochEndResolver(
      StoreContext store,
      S3Log log,
      long epoch,
      AppendPipeline pipeline,
      TimerQueue.Action onResolved) {
    this.rootCache = store.rootCache();
    this.reader = store.reader();
    this.log = log;
    this.epoch = epoch;
    this.pipeline = pipeline;
    this.onResolved = onResolved;
  }

  /**
   * Returns true if the slot at which the epoch ended has been found, or can no longer be
   * determined.
   */
  boolean isKnown() {
    return endSlot != UNKNOWN;
  }

  /** Returns the first slot after this epoch, or a value of 0 or less if it is unknown. */
  long endSlot() {
    return endSlot;
  }

  /** Stops searching for the end of the epoch. */
  void stop() {
    stopped = true;
  }

  /**
   * Records that this leader ended its own epoch by writing a fence marker to the given slot during
   * a leadership transfer.
   */
  void recordOwnFenceMarker(long markerSlot) {
    endSlot = markerSlot;
  }

  /**
   * Tries to determine the slot at which the epoch ended, either from a newer root manifest or from
   * a fence marker found in an in-flight slot.
   */
  void tryResolve(Now now, Effects out) {
    if (isKnown() || stopped) {
      return;
    }
    RootManifest root = rootCache.requireRoot();
    if (root.epoch() > epoch) {
      FencedEpoch ended = root.endOf(epoch);
      if (ended == null) {
        abandonAsUnknown(now, out);
      } else {
        resolveAt(ended.end(), now, out);
      }
      return;
    }
    long fencedAt = pipeline.fencedAt();
    if (confirming || fencedAt == Long.MAX_VALUE || !pipeline.isDurableBelow(fencedAt)) {
      return;
    }
    // Reread the root manifest before trusting the fence marker. A delayed request may have written
    // the fence marker to a committed slot after the next leader deleted that slot's entry.
    // Rule: Reread the root object after finding a fence marker or a log gap.
    confirming = true;
    reader.read(
        (sentNanos, then, effects) -> {
          confirming = false;
          boolean open = !stopped && !isKnown();
          if (open && rootCache.requireRoot().epoch() == epoch) {
            resolveAt(fencedAt, then, effects);
          } else if (open) {
            tryResolve(then, effects);
          }
        },
        now,
        out);
  }

  /** Commits all slots below {@code end} and fails the rest, which can never be committed. */
  private void resolveAt(long end, Now now, Effects out) {
    Check.that(
        end > log.committed().slot() && end <= log.head().slot() + 1,
        "epoch end %s is out of range: commit slot %s, last slot %s",
        end,
        log.committed().slot(),
        log.head().slot());
    endSlot = end;
    pipeline.close();
    log.commitTo(end - 1, out);
    if (log.head().slot() >= end) {
      out.notCommitted(
          end,
          new Refusal(
              RefusalCode.NOT_COMMITTED,
              null,
              "the leader's epoch ended before the command was committed"));
      log.dropUncommitted();
    }
    onResolved.run(now, out);
  }

  /**
   * Stops searching for the end of the epoch, because the epoch is too old to appear in the root
   * manifest's history.
   */
  private void abandonAsUnknown(Now now, Effects out) {
    endSlot = NOT_IN_HISTORY;
    pipeline.close();
    log.dropUncommitted();
    onResolved.run(now, out);
  }
}
