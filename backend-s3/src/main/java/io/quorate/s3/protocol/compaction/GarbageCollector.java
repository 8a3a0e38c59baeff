// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.compaction;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SealedEpoch;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.StoreRequestTracker;

/**
 * Deletes unreferenced objects: uncommitted entries and seals beyond the end of an epoch, leftover
 * entries below the truncation watermark, and abandoned snapshots. It does not depend on the order
 * of a listing.
 *
 * <p>Rule: Raise the watermark before deleting. Rule: Keep the seal that ends an epoch. A seal is
 * therefore deleted only beyond the recorded end of its epoch.
 */
final class GarbageCollector {
  private static final int READS_MAX = 100;
  private static final int EPOCHS_PER_SWEEP = 8;

  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final StoreRequestTracker requests;
  private final DeletionQueue deletions;
  private long nextSweepNanos = Long.MIN_VALUE;
  private boolean stopped;
  private int reads;

  GarbageCollector(
      ReplicaContext context,
      RootManifestCache rootCache,
      StoreRequestTracker requests,
      DeletionQueue deletions) {
    this.context = context;
    this.rootCache = rootCache;
    this.requests = requests;
    this.deletions = deletions;
  }

  void stop() {
    stopped = true;
  }

  /**
   * Starts a garbage collection pass if one is due. The first pass is due one sweep interval after
   * the epoch begins. In some epochs it is due at once, because the leaders of a group that scales
   * to zero may never run that long.
   */
  void tick(Now now, Effects out) {
    long interval = context.config().snapshots().sweepInterval().toNanos();
    if (nextSweepNanos == Long.MIN_VALUE) {
      boolean atOnce = rootCache.requireRoot().epoch() % EPOCHS_PER_SWEEP == 0;
      nextSweepNanos = now.monotonicNanos() + (atOnce ? 0 : interval);
    }
    if (now.monotonicNanos() >= nextSweepNanos && deletions.isIdle()) {
      nextSweepNanos = now.monotonicNanos() + interval;
      reads = 0;
      list(context.keys().log(), now, out);
      list(context.keys().snapshots(), now, out);
    }
  }

  private void list(String prefix, Now now, Effects out) {
    requests.list(new ObjectRequest.List(prefix, null), () -> !stopped, this::sweep, now, out);
  }

  private void sweep(ObjectResult.Item item, Now now, Effects out) {
    String key = item.key();
    switch (context.keys().parse(key)) {
      case ObjectKeys.ParsedKey.SlotKey slot -> sweepSlot(item, slot, now, out);
      case ObjectKeys.ParsedKey.SnapshotKey snapshot -> {
        if (isUnreferenced(snapshot)) {
          deletions.add(key, now, out);
        }
      }
      case ObjectKeys.ParsedKey.RootKey root -> {}
      // Never delete an object whose key is not recognized.
      case null -> {}
    }
  }

  /**
   * Returns true if the snapshot object can be deleted. Uploads that are newer than the published
   * snapshot are kept, because they may still be in progress. Duplicate uploads of the log's
   * initial snapshot by other replicas are deleted, because their slot is below the truncation
   * watermark.
   */
  private boolean isUnreferenced(ObjectKeys.ParsedKey.SnapshotKey key) {
    RootManifest root = rootCache.requireRoot();
    SnapshotLocation newest = root.snapshot();
    return newest != null
        && key.slot() < Math.max(newest.slot(), root.truncateSlot())
        && !key.belongsTo(newest)
        && !key.belongsTo(root.previousSnapshot());
  }

  private void sweepSlot(
      ObjectResult.Item item, ObjectKeys.ParsedKey.SlotKey slotKey, Now now, Effects out) {
    RootManifest root = rootCache.requireRoot();
    if (slotKey.epoch() > root.epoch()) {
      return;
    }
    SealedEpoch sealed = root.endOf(slotKey.epoch());
    if (sealed != null && slotKey.slot() > sealed.end()) {
      // The object is beyond the end of its epoch, so it is either an uncommitted entry or a
      // redundant seal written during a takeover.
      deletions.add(item.key(), now, out);
    } else if (slotKey.slot() < root.truncateSlot()
        && (sealed == null || slotKey.slot() < sealed.end())
        && item.sizeBytes() != LogObject.Seal.BYTES) {
      // Seals are recognized by their size and are not read. They accumulate with every epoch, so
      // reading them would eventually use up READS_MAX in every pass.
      deleteIfData(item.key(), root, slotKey, now, out);
    }
  }

  private void deleteIfData(
      String key, RootManifest root, ObjectKeys.ParsedKey.SlotKey slotKey, Now now, Effects out) {
    reads++;
    if (reads > READS_MAX) {
      return;
    }
    requests.sendWithRetries(
        new ObjectRequest.Get(key, null),
        () -> !stopped,
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Found found
              && isData(key, root, slotKey, found.bytes())) {
            deletions.add(key, then, effects);
          }
        },
        now,
        out);
  }

  private static boolean isData(
      String key, RootManifest root, ObjectKeys.ParsedKey.SlotKey slotKey, byte[] object) {
    try {
      return LogObject.decode(key, root.group(), slotKey.epoch(), slotKey.slot(), object)
          instanceof LogObject.Data;
    } catch (CorruptObjectException e) {
      // Keep a corrupt object so that an operator can inspect it.
      return false;
    }
  }
}
