// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.compaction;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.S3Config;
import io.quorate.s3.layout.EpochSlotRange;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPartCodec;
import io.quorate.s3.protocol.replication.EntryPusher;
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
 * <p>Rule: Raise the watermark before deleting. Rule: Keep the fence marker that ends an epoch.
 */
public final class SnapshotPublisher implements RootManifestUpdate.Listener {

  private static final long PIN_INTERVAL_NANOS = 15_000_000_000L;

  /** A snapshot upload in progress. */
  private static final class Upload {
    final SnapshotManifest manifest;
    final SnapshotLocation location;

    /** The part that is being read from the local snapshot, or will be read next. */
    int part;

    int partsInFlight;
    boolean reading;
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
  private final SnapshotAuditor auditor;
  private final EntryPusher pusher;
  private @Nullable SnapshotRef latestSnapshot;
  private @Nullable Upload upload;
  private @Nullable RootManifestUpdate rootUpdate;
  private @Nullable RootManifest baseRoot;
  private boolean stopped;
  private long lastTickNanos;

  /** When an upload was first postponed for a follower, or {@link Long#MAX_VALUE} if none is. */
  private long postponedSinceNanos = Long.MAX_VALUE;

  /** Creates an idle publisher for the given epoch. */
  public SnapshotPublisher(StoreContext store, long epoch, EntryPusher pusher) {
    this.pusher = pusher;
    this.auditor = new SnapshotAuditor(store);
    this.store = store;
    this.context = store.context();
    this.epoch = epoch;
    this.rootCache = store.rootCache();
    this.requests = store.requests();
    this.deletions = new DeletionQueue(requests);
    this.garbageCollector = new GarbageCollector(store, deletions);
  }

  /** Schedules a local snapshot for upload with the next {@link #tick}. */
  public void offer(SnapshotRef snapshot) {
    latestSnapshot = snapshot;
  }

  /** Starts the garbage collection, snapshot check or postponed upload that is due. */
  public void tick(Now now, Effects out) {
    if (!stopped) {
      renewPin(now, out);
      lastTickNanos = now.monotonicNanos();
      auditor.tick(now, out);
      garbageCollector.tick(now, out);
      maybeStartUpload(out);
    }
  }

  /**
   * Keeps the local snapshot from being pruned while slow parts are in flight. The runtime pins it
   * for a minute after each read at a new offset.
   */
  private void renewPin(Now now, Effects out) {
    Upload current = upload;
    long period = now.monotonicNanos() / PIN_INTERVAL_NANOS;
    if (current != null
        && !current.reading
        && current.part < current.manifest.partCount()
        && period != lastTickNanos / PIN_INTERVAL_NANOS) {
      out.readSnapshot(context.self(), current.manifest.snapshot(), period & 1, 1);
    }
  }

  /** Stops all uploads and deletes at the end of the epoch. */
  public void stop() {
    stopped = true;
    upload = null;
    deletions.stop();
    auditor.reset();
    garbageCollector.stop();
    RootManifestUpdate started = rootUpdate;
    if (started != null) {
      started.abandon();
    }
  }

  /** Uploads the offered snapshot, unless an equally recent one has already been published. */
  public void maybeStartUpload(Effects out) {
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
    if (published != null && waitsForFollower(published, snapshot)) {
      return;
    }
    postponedSinceNanos = Long.MAX_VALUE;
    latestSnapshot = null;
    SnapshotManifest manifest =
        new SnapshotManifest(snapshot, context.config().snapshots().partBytes());
    Upload next = new Upload(manifest, manifest.location(context.random().nextLong()));
    upload = next;
    out.trace(new Trace.Noted("s3 publish", "uploading " + snapshot));
    beginPart(next, out);
  }

  /**
   * Returns true if publishing {@code next} would delete objects that a running follower still
   * needs. A follower that never catches up delays each snapshot by one sweep interval at most.
   */
  private boolean waitsForFollower(SnapshotLocation published, SnapshotRef next) {
    S3Config config = context.config();
    long lastDeleted = Math.min(published.slot(), next.slot() - config.snapshots().retainSlots());
    long aliveSinceNanos = lastTickNanos - config.timing().failureTimeout().toNanos();
    postponedSinceNanos = Math.min(postponedSinceNanos, lastTickNanos);
    return pusher.slowestFollowerSlot(aliveSinceNanos) < lastDeleted
        && lastTickNanos - postponedSinceNanos < config.snapshots().sweepInterval().toNanos();
  }

  private void maybeBeginPart(Upload current, Effects out) {
    if (!current.reading
        && current.part < current.manifest.partCount()
        && current.partsInFlight < current.manifest.partsInFlightMax()) {
      beginPart(current, out);
    }
  }

  private void beginPart(Upload current, Effects out) {
    current.reading = true;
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
        || !current.reading
        || !chunk.to().equals(self)
        || !chunk.snapshot().equals(current.manifest.snapshot())
        || chunk.offset() != current.manifest.offset(current.part) + current.filled) {
      // Ignore a chunk that belongs to an abandoned upload, or that only renewed the pin.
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
            context.runId(),
            current.location,
            current.part,
            current.bytes);
    String key = context.keys().part(current.location, current.part);
    requests.sendWithRetries(
        new ObjectRequest.Put(key, object),
        () -> upload == current,
        (result, sentNanos, then, effects) -> {
          current.partsInFlight--;
          if (current.partsInFlight == 0 && current.part == current.manifest.partCount()) {
            putManifest(current, then, effects);
          } else {
            maybeBeginPart(current, effects);
          }
        },
        now,
        out);
    current.partsInFlight++;
    current.part++;
    current.reading = false;
    current.bytes = new byte[0];
    maybeBeginPart(current, out);
  }

  private void putManifest(Upload current, Now now, Effects out) {
    byte[] object = current.manifest.encode(rootCache.requireRoot().group(), context.runId());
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
    auditor.reset();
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
    requests.list(
        new ObjectRequest.List(context.keys().snapshot(location), null),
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
