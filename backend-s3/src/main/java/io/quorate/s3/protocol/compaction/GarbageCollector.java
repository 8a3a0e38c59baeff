// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.compaction;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.FencedEpoch;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.protocol.store.LogAudit;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Deletes unreferenced objects after auditing the log: fence markers beyond the end of an epoch,
 * leftover entries below the truncation watermark, and abandoned snapshots. Entries beyond the end
 * of an epoch are kept, because they were committed if the fence marker fills the place of a lost
 * object.
 *
 * <p>Rule: Raise the watermark before deleting. Rule: Keep the fence marker that ends an epoch. A
 * fence marker is therefore deleted only beyond the recorded end of its epoch.
 */
final class GarbageCollector {
  private static final int READS_MAX = 100;
  private static final int EPOCHS_PER_SWEEP = 8;

  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final StoreRequestTracker requests;
  private final DeletionQueue deletions;
  private final LogAudit audit;
  private long nextSweepNanos = Long.MIN_VALUE;
  private boolean stopped;
  private boolean auditing;
  private int reads;

  GarbageCollector(StoreContext store, DeletionQueue deletions) {
    this.context = store.context();
    this.rootCache = store.rootCache();
    this.requests = store.requests();
    this.audit = new LogAudit(store, () -> !stopped, this::sweep);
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
    if (now.monotonicNanos() >= nextSweepNanos && deletions.isIdle() && !auditing) {
      nextSweepNanos = now.monotonicNanos() + interval;
      reads = 0;
      auditing = true;
      audit.start(now, out);
    }
  }

  private void sweep(Now now, Effects out) {
    auditing = false;
    RootManifest root = rootCache.requireRoot();
    List<ObjectResult.Item> items = audit.listing().under("");
    // An epoch that has left the root's history ends no earlier than at its first fence marker.
    Map<Long, Long> firstMarkers = new TreeMap<>();
    for (ObjectResult.Item item : items) {
      if (isFenceMarker(item)
          && context.keys().parse(item.key()) instanceof ObjectKeys.ParsedKey.SlotKey key) {
        firstMarkers.putIfAbsent(key.epoch(), key.slot());
      }
    }
    for (ObjectResult.Item item : items) {
      // Never delete an object whose key is not recognized.
      ObjectKeys.ParsedKey key = context.keys().parse(item.key());
      if (key instanceof ObjectKeys.ParsedKey.SlotKey slot) {
        sweepSlot(item, slot, firstMarkers.getOrDefault(slot.epoch(), 0L), now, out);
      } else if (key instanceof ObjectKeys.ParsedKey.SnapshotKey snapshot
          && isUnreferenced(snapshot)) {
        deletions.add(item.key(), now, out);
      }
    }
    root.history().forEach(ended -> replaceLostFenceMarker(root, ended, now, out));
  }

  private static boolean isFenceMarker(ObjectResult.Item item) {
    return item.sizeBytes() == LogObject.FenceMarker.BYTES;
  }

  private void replaceLostFenceMarker(RootManifest root, FencedEpoch ended, Now now, Effects out) {
    String key = context.keys().slot(ended.epoch(), ended.end());
    if (!audit.listing().contains(key)) {
      var marker =
          new LogObject.FenceMarker(
              ended.epoch(),
              ended.end(),
              context.runId(),
              root.version(),
              LogObject.FenceReason.TAKEOVER,
              now.wallNanos());
      requests.sendWithRetries(
          new ObjectRequest.Create(key, marker.encode(root.group())),
          () -> !stopped,
          (result, sentNanos, then, effects) -> {},
          now,
          out);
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
      ObjectResult.Item item,
      ObjectKeys.ParsedKey.SlotKey slotKey,
      long firstMarker,
      Now now,
      Effects out) {
    RootManifest root = rootCache.requireRoot();
    if (slotKey.epoch() > root.epoch()) {
      return;
    }
    FencedEpoch fenced = root.endOf(slotKey.epoch());
    long end = fenced != null ? fenced.end() : firstMarker;
    if (isFenceMarker(item)) {
      // Fence markers are not read. They accumulate with every epoch, so reading them would
      // eventually use up READS_MAX in every pass.
      if (fenced != null && slotKey.slot() > end) {
        deletions.add(item.key(), now, out);
      }
    } else if (slotKey.slot() < root.truncateSlot()
        && (slotKey.epoch() == root.epoch() || slotKey.slot() < end)) {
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
