// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.compaction;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.protocol.store.BucketListing;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker.ResponseHandler;
import java.util.List;

/**
 * Warns if the current snapshot is incomplete in the bucket. Running replicas never read it, so the
 * loss would otherwise be noticed only when their own copies are gone. The check runs when an epoch
 * begins and once per sweep interval.
 */
final class SnapshotAuditor {
  private static final long RECHECK_NANOS = 60_000_000_000L;

  private final StoreContext store;
  private final ObjectKeys keys;
  private long nextCheckNanos = Long.MIN_VALUE;
  private long round;

  SnapshotAuditor(StoreContext store) {
    this.store = store;
    this.keys = store.context().keys();
  }

  /** Abandons the running check and withdraws the warning. */
  void reset() {
    round++;
    store.requests().clearWarning();
  }

  void tick(Now now, Effects out) {
    if (now.monotonicNanos() < nextCheckNanos) {
      return;
    }
    nextCheckNanos =
        now.monotonicNanos() + store.context().config().snapshots().sweepInterval().toNanos();
    round++;
    SnapshotLocation location = store.rootCache().requireRoot().snapshot();
    if (location != null) {
      send(
          new ObjectRequest.Get(keys.manifest(location), null),
          (result, sentNanos, then, effects) -> onManifest(location, result, then, effects),
          now,
          out);
    }
  }

  private void onManifest(SnapshotLocation location, ObjectResult result, Now now, Effects out) {
    String key = keys.manifest(location);
    if (!(result instanceof ObjectResult.Found found)) {
      warn("object " + key + " is missing", now, out);
      return;
    }
    try {
      int parts =
          SnapshotManifest.decode(
                  key, store.rootCache().requireRoot().group(), location, found.bytes())
              .partCount();
      long expectedRound = round;
      new BucketListing(
              store.requests(),
              () -> round == expectedRound,
              (listing, then, effects) -> checkParts(location, parts, listing, then, effects))
          .load(List.of(keys.snapshot(location)), now, out);
    } catch (CorruptObjectException e) {
      warn(String.valueOf(e.getMessage()), now, out);
    }
  }

  private void checkParts(
      SnapshotLocation location, int parts, BucketListing present, Now now, Effects out) {
    char zeroDigit = keys.zeroDigitOf(location, present.under(""));
    for (int part = 0; part < parts; part++) {
      String key = keys.part(location, part, zeroDigit);
      if (!present.contains(key)) {
        // A listing may be stale, so only a read proves that the part is missing.
        send(
            new ObjectRequest.Get(key, null),
            (result, sentNanos, then, effects) -> {
              if (result instanceof ObjectResult.Absent) {
                warn("object " + key + " is missing", then, effects);
              } else {
                reset();
              }
            },
            now,
            out);
        return;
      }
    }
    reset();
  }

  private void send(ObjectRequest request, ResponseHandler handler, Now now, Effects out) {
    long expectedRound = round;
    store.requests().sendWithRetries(request, () -> round == expectedRound, handler, now, out);
  }

  private void warn(String error, Now now, Effects out) {
    nextCheckNanos = Math.min(nextCheckNanos, now.monotonicNanos() + RECHECK_NANOS);
    long expectedRound = round;
    String warning =
        error
            + ", but the current snapshot needs it; restore the object, or submit a command"
            + " and run 'quorate admin snapshot' to replace the snapshot";
    // A later leader may have deleted the snapshot. Reading the root then resets this auditor.
    store
        .reader()
        .read(
            (sentNanos, then, effects) -> {
              if (round == expectedRound) {
                store.requests().warn(warning, effects);
              }
            },
            now,
            out);
  }
}
