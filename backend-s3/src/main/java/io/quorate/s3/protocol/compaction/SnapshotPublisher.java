// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.compaction;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.EpochSlotRange;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPartCodec;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.RootManifestUpdate;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the leader's snapshots to the bucket. It writes the parts and then the manifest under a
 * unique prefix. It then replaces the root manifest, which raises the truncation watermark. Slots
 * below the watermark are deleted only after that replacement is confirmed.
 *
 * <p>Rule: Raise the watermark before deleting. Rule: Keep the seal that ends an epoch.
 */
public final class SnapshotPublisher implements RootManifestUpdate.Listener {

  /** A snapshot upload in progress. */
  private static final class Upload {
    final SnapshotManifest manifest;
    final SnapshotLocation location;
    int part;
    byte[] bytes = new byte[0];
    int filled;

    Upload(SnapshotManifest manifest, SnapshotLocation location) {
      this.manifest = manifest;
      this.location = location;
    }
  }

  private final StoreContext store;
  private final ReplicaContext context;
  private final long epoch;
  private final RootManifestCache rootCache;
  private final StoreRequestTracker requests;
  private final DeletionQueue deletions;
  private final GarbageCollector garbageCollector;
  private @Nullable SnapshotRef latestSnapshot;
  private @Nullable Upload upload;
  private @Nullable RootManifestUpdate rootUpdate;
  private @Nullable RootManifest baseRoot;
  private boolean stopped;

  /** Creates an idle publisher for the given epoch. */
  public SnapshotPublisher(StoreContext store, long epoch) {
    this.store = store;
    this.context = store.context();
    this.epoch = epoch;
    this.rootCache = store.rootCache();
    this.requests = store.requests();
    this.deletions = new DeletionQueue(requests);
    this.garbageCollector = new GarbageCollector(context, rootCache, requests, deletions);
  }

  /**
   * Schedules a local snapshot for upload to the bucket, unless an equally recent one has already
   * been published.
   */
  public void offer(SnapshotRef snapshot, Effects out) {
    latestSnapshot = snapshot;
    maybeStartUpload(out);
  }

  /** Starts garbage collection of unreferenced objects if it is due. */
  public void tick(Now now, Effects out) {
    if (!stopped) {
      garbageCollector.tick(now, out);
    }
  }

  /** Stops all uploads and deletes at the end of the epoch. */
  public void stop() {
    stopped = true;
    upload = null;
    deletions.stop();
    garbageCollector.stop();
    RootManifestUpdate started = rootUpdate;
    if (started != null) {
      started.abandon();
    }
  }

  private void maybeStartUpload(Effects out) {
    SnapshotRef snapshot = latestSnapshot;
    RootManifest root = rootCache.requireRoot();
    SnapshotLocation published = root.snapshot();
    boolean shouldUpload =
        !stopped
            && root.epoch() == epoch
            && upload == null
            && rootUpdate == null
            && snapshot != null
            && (published == null || snapshot.slot() > published.slot());
    if (!shouldUpload || snapshot == null) {
      return;
    }
    SnapshotManifest manifest =
        new SnapshotManifest(snapshot, context.config().snapshots().partBytes());
    Upload next = new Upload(manifest, manifest.location(context.random().nextLong()));
    upload = next;
    out.trace(new Trace.Noted("s3 publish", "uploading " + snapshot));
    beginPart(next, out);
  }

  private void beginPart(Upload current, Effects out) {
    long left = current.manifest.snapshot().sizeBytes() - current.manifest.offset(current.part);
    current.bytes = new byte[(int) Math.min(current.manifest.partBytes(), left)];
    current.filled = 0;
    readNextChunk(current, out);
  }

  private void readNextChunk(Upload current, Effects out) {
    out.readSnapshot(
        context.self(),
        current.manifest.snapshot(),
        current.manifest.offset(current.part) + current.filled,
        current.bytes.length - current.filled);
  }

  /** Handles a chunk read from the local snapshot. */
  public void onChunk(Event.SnapshotChunk chunk, Now now, Effects out) {
    Upload current = upload;
    NodeId self = context.self();
    if (current == null
        || !chunk.to().equals(self)
        || !chunk.snapshot().equals(current.manifest.snapshot())
        || chunk.offset() != current.manifest.offset(current.part) + current.filled) {
      // Ignore a chunk that belongs to an abandoned upload.
      return;
    }
    int length = Math.min(chunk.bytes().length, current.bytes.length - current.filled);
    if (length == 0) {
      out.trace(
          new Trace.Noted(
              "s3 publish", chunk.snapshot() + " was deleted locally before it could be uploaded"));
      upload = null;
      return;
    }
    System.arraycopy(chunk.bytes(), 0, current.bytes, current.filled, length);
    current.filled += length;
    if (current.filled < current.bytes.length) {
      readNextChunk(current, out);
    } else {
      putPart(current, now, out);
    }
  }

  private void putPart(Upload current, Now now, Effects out) {
    byte[] object =
        SnapshotPartCodec.encode(
            rootCache.requireRoot().group(),
            context.incarnation(),
            current.location,
            current.part,
            current.bytes);
    String key = context.keys().part(current.location, current.part);
    requests.sendWithRetries(
        new ObjectRequest.Put(key, object),
        () -> upload == current,
        (result, sentNanos, then, effects) -> {
          current.part++;
          if (current.part < current.manifest.partCount()) {
            beginPart(current, effects);
          } else {
            putManifest(current, then, effects);
          }
        },
        now,
        out);
  }

  private void putManifest(Upload current, Now now, Effects out) {
    byte[] object = current.manifest.encode(rootCache.requireRoot().group(), context.incarnation());
    requests.sendWithRetries(
        new ObjectRequest.Put(context.keys().manifest(current.location), object),
        () -> upload == current,
        (result, sentNanos, then, effects) -> replaceRoot(current, then, effects),
        now,
        out);
  }

  private void replaceRoot(Upload current, Now now, Effects out) {
    upload = null;
    RootManifest before = rootCache.requireRoot();
    if (before.epoch() != epoch) {
      return;
    }
    baseRoot = before;
    RootManifest next =
        before.withSnapshot(
            context.randomId(), current.location, context.config().snapshots().retainSlots());
    RootManifestUpdate started =
        new RootManifestUpdate(store, before, String.valueOf(rootCache.etag()), next, this);
    rootUpdate = started;
    started.send(now, out);
  }

  @Override
  public void onReplaced(Now now, Effects out) {
    rootUpdate = null;
    RootManifest before = baseRoot;
    if (stopped || before == null) {
      return;
    }
    RootManifest after = rootCache.requireRoot();
    out.trace(
        new Trace.Noted(
            "s3 rule: Raise the watermark before deleting",
            "root version " + after.version() + ", watermark " + after.truncateSlot()));
    for (long slot = before.truncateSlot(); slot < after.truncateSlot(); slot++) {
      EpochSlotRange segment = before.segmentOf(slot);
      if (segment != null) {
        deletions.add(context.keys().slot(segment.epoch(), slot), now, out);
      }
    }
    SnapshotLocation unreferenced = before.previousSnapshot();
    if (unreferenced != null) {
      deleteSnapshot(unreferenced, now, out);
    }
    maybeStartUpload(out);
  }

  private void deleteSnapshot(SnapshotLocation location, Now now, Effects out) {
    String prefix = context.keys().snapshots() + location.directoryName() + "/";
    requests.list(
        new ObjectRequest.List(prefix, null),
        () -> !stopped,
        (item, then, effects) -> deletions.add(item.key(), then, effects),
        now,
        out);
  }

  @Override
  public void onSuperseded(Now now, Effects out) {
    // Another replica has taken over. No action is needed here, because the leader steps down when
    // it is notified of the new root manifest.
    rootUpdate = null;
  }
}
