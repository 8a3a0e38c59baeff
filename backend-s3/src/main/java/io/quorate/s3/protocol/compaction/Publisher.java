// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.compaction;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.Root;
import io.quorate.s3.layout.Segment;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPart;
import io.quorate.s3.layout.SnapshotPlace;
import io.quorate.s3.protocol.store.Replacement;
import io.quorate.s3.protocol.store.Requests;
import io.quorate.s3.protocol.store.RootView;
import io.quorate.s3.protocol.store.Site;
import io.quorate.s3.protocol.store.Store;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the leader's snapshots to the bucket. It writes the parts and then the manifest under a
 * unique prefix. It then replaces the root, which raises the watermark. Slots below the watermark
 * are deleted only after that replacement is confirmed.
 *
 * <p>Rule: Raise the watermark before deleting. Rule: Keep the seal that ends an epoch.
 */
public final class Publisher implements Replacement.Author {

  /** A snapshot upload in progress. */
  private static final class Upload {
    final SnapshotManifest manifest;
    final SnapshotPlace place;
    int part;
    byte[] bytes = new byte[0];
    int filled;

    Upload(SnapshotManifest manifest, SnapshotPlace place) {
      this.manifest = manifest;
      this.place = place;
    }
  }

  private final Store store;
  private final Site site;
  private final long epoch;
  private final RootView view;
  private final Requests requests;
  private final Deletions deletions;
  private final Sweeper sweeper;
  private @Nullable SnapshotRef newest;
  private @Nullable Upload upload;
  private @Nullable Replacement replacement;
  private @Nullable Root basis;
  private boolean stopped;

  /** Creates an idle publisher for the given epoch. */
  public Publisher(Store store, long epoch) {
    this.store = store;
    this.site = store.site();
    this.epoch = epoch;
    this.view = store.view();
    this.requests = store.requests();
    this.deletions = new Deletions(requests);
    this.sweeper = new Sweeper(site, view, requests, deletions);
  }

  /** Offers a complete local snapshot for publication. */
  public void offer(SnapshotRef snapshot, Effects out) {
    newest = snapshot;
    begin(out);
  }

  /** Sweeps unreferenced objects if a sweep is due. */
  public void tick(Now now, Effects out) {
    if (!stopped) {
      sweeper.tick(now, out);
    }
  }

  /** Stops all uploads and deletes at the end of the epoch. */
  public void stop() {
    stopped = true;
    upload = null;
    deletions.stop();
    sweeper.stop();
    Replacement started = replacement;
    if (started != null) {
      started.abandon();
    }
  }

  private void begin(Effects out) {
    SnapshotRef snapshot = newest;
    Root root = view.known();
    SnapshotPlace published = root.snapshot();
    boolean wanted =
        !stopped
            && root.epoch() == epoch
            && upload == null
            && replacement == null
            && snapshot != null
            && (published == null || snapshot.slot() > published.slot());
    if (!wanted || snapshot == null) {
      return;
    }
    SnapshotManifest manifest =
        new SnapshotManifest(snapshot, site.config().snapshots().partBytes());
    Upload next = new Upload(manifest, manifest.place(site.random().nextLong()));
    upload = next;
    out.trace(new Trace.Noted("s3 publish", "uploading " + snapshot));
    beginPart(next, out);
  }

  private void beginPart(Upload current, Effects out) {
    long left = current.manifest.snapshot().sizeBytes() - current.manifest.offset(current.part);
    current.bytes = new byte[(int) Math.min(current.manifest.partBytes(), left)];
    current.filled = 0;
    readOn(current, out);
  }

  private void readOn(Upload current, Effects out) {
    out.readSnapshot(
        site.self(),
        current.manifest.snapshot(),
        current.manifest.offset(current.part) + current.filled,
        current.bytes.length - current.filled);
  }

  /** Handles a chunk read from the local snapshot. */
  public void onChunk(Event.SnapshotChunk chunk, Now now, Effects out) {
    Upload current = upload;
    NodeId self = site.self();
    if (current == null
        || !chunk.to().equals(self)
        || !chunk.snapshot().equals(current.manifest.snapshot())
        || chunk.offset() != current.manifest.offset(current.part) + current.filled) {
      return; // belongs to an abandoned upload
    }
    int length = Math.min(chunk.bytes().length, current.bytes.length - current.filled);
    if (length == 0) {
      out.trace(new Trace.Noted("s3 publish", chunk.snapshot() + " was pruned before its upload"));
      upload = null;
      return;
    }
    System.arraycopy(chunk.bytes(), 0, current.bytes, current.filled, length);
    current.filled += length;
    if (current.filled < current.bytes.length) {
      readOn(current, out);
    } else {
      putPart(current, now, out);
    }
  }

  private void putPart(Upload current, Now now, Effects out) {
    byte[] object =
        SnapshotPart.bytes(
            view.known().group(), site.incarnation(), current.place, current.part, current.bytes);
    String key = site.keys().part(current.place, current.part);
    requests.untilAnswered(
        new ObjectRequest.Put(key, object),
        () -> upload == current,
        (result, sentNanos, then, effects) -> {
          current.part++;
          if (current.part < current.manifest.parts()) {
            beginPart(current, effects);
          } else {
            putManifest(current, then, effects);
          }
        },
        now,
        out);
  }

  private void putManifest(Upload current, Now now, Effects out) {
    byte[] object = current.manifest.bytes(view.known().group(), site.incarnation());
    requests.untilAnswered(
        new ObjectRequest.Put(site.keys().manifest(current.place), object),
        () -> upload == current,
        (result, sentNanos, then, effects) -> replaceRoot(current, then, effects),
        now,
        out);
  }

  private void replaceRoot(Upload current, Now now, Effects out) {
    upload = null;
    Root before = view.known();
    if (before.epoch() != epoch) {
      return;
    }
    basis = before;
    Root next =
        before.published(site.draw(), current.place, site.config().snapshots().retainSlots());
    Replacement started = new Replacement(store, before, String.valueOf(view.etag()), next, this);
    replacement = started;
    started.send(now, out);
  }

  @Override
  public void onReplaced(Now now, Effects out) {
    replacement = null;
    Root before = basis;
    if (stopped || before == null) {
      return;
    }
    Root after = view.known();
    out.trace(
        new Trace.Noted(
            "s3 rule: Raise the watermark before deleting",
            "root version " + after.version() + ", watermark " + after.truncateSlot()));
    for (long slot = before.truncateSlot(); slot < after.truncateSlot(); slot++) {
      Segment segment = before.segmentOf(slot);
      if (segment != null) {
        deletions.add(site.keys().slot(segment.epoch(), slot), now, out);
      }
    }
    SnapshotPlace unreferenced = before.previousSnapshot();
    if (unreferenced != null) {
      deleteFolder(unreferenced, now, out);
    }
    begin(out);
  }

  private void deleteFolder(SnapshotPlace place, Now now, Effects out) {
    String prefix = site.keys().snapshots() + place.folder() + "/";
    requests.list(new ObjectRequest.List(prefix, null), () -> !stopped, deletions::add, now, out);
  }

  @Override
  public void onDefeated(Now now, Effects out) {
    // Another epoch has begun. The root watcher ends this one.
    replacement = null;
  }
}
