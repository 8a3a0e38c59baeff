// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.replication;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPartCodec;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.store.FatalErrorVerifier;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import io.quorate.s3.protocol.store.TimerQueue;
import org.jspecify.annotations.Nullable;

/**
 * Downloads the latest published snapshot into the local store, part by part. If a part is missing
 * because a newer snapshot has replaced this one, the download restarts with the newer snapshot.
 * After two failures it falls back to the previous snapshot, which is usable because the bucket
 * retains all entries that follow it.
 */
public final class SnapshotDownloader {
  private static final int FAILURES_MAX = 2;

  /** Receives the outcome of a download. */
  public interface Listener {
    /** Called when the snapshot is complete, verified and stored locally. */
    void onDownloaded(SnapshotRef snapshot, Now now, Effects out);

    /** Called when the download is abandoned because the log has caught up without it. */
    void onObsolete(Now now, Effects out);
  }

  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final RootReader reader;
  private final StoreRequestTracker requests;
  private final TimerQueue timers;
  private final S3Log log;
  private final Listener listener;
  private boolean active;
  private long generation;
  private @Nullable SnapshotLocation location;
  private @Nullable SnapshotManifest manifest;
  private @Nullable SnapshotLocation lastFailedLocation;
  private final FatalErrorVerifier errorVerifier = new FatalErrorVerifier();
  private int failures;
  private boolean newestFailed;
  private int currentPart;
  private char zeroDigit = '0';
  private boolean discarded;

  /** Creates an idle downloader. */
  public SnapshotDownloader(StoreContext store, S3Log log, Listener listener) {
    this.context = store.context();
    this.rootCache = store.rootCache();
    this.reader = store.reader();
    this.requests = store.requests();
    this.timers = store.timers();
    this.log = log;
    this.listener = listener;
  }

  /** Returns true if a download is in progress. */
  public boolean isActive() {
    return active;
  }

  /** Starts a download unless one is in progress. */
  public void begin(Now now, Effects out) {
    if (!active) {
      active = true;
      discarded = false;
      restart(now, out);
    }
  }

  private void restart(Now now, Effects out) {
    generation++;
    manifest = null;
    zeroDigit = '0';
    RootManifest root = rootCache.requireRoot();
    SnapshotLocation newest = root.snapshot();
    SnapshotLocation before = root.previousSnapshot();
    SnapshotLocation chosen = newestFailed && before != null ? before : newest;
    if (chosen == null) {
      active = false;
      out.stop(
          StopReason.BUCKET_DAMAGED,
          context.keys().root()
              + " references no snapshot, but this replica needs slots that were truncated;"
              + " restore the latest version of the root manifest");
      return;
    }
    location = chosen;
    String key = context.keys().manifest(chosen);
    long expectedGeneration = generation;
    requests.sendWithRetries(
        new ObjectRequest.Get(key, null),
        () -> generation == expectedGeneration,
        (result, sentNanos, then, effects) -> onManifest(chosen, key, result, then, effects),
        now,
        out);
  }

  private void onManifest(
      SnapshotLocation source, String key, ObjectResult result, Now now, Effects out) {
    if (!(result instanceof ObjectResult.Found found)) {
      fail(source, "object " + key + " is missing", now, out);
      return;
    }
    try {
      SnapshotManifest read =
          SnapshotManifest.decode(key, rootCache.requireRoot().group(), source, found.bytes());
      manifest = read;
      getPart(source, read, 0, now, out);
    } catch (CorruptObjectException e) {
      fail(source, String.valueOf(e.getMessage()), now, out);
    }
  }

  private void getPart(
      SnapshotLocation source, SnapshotManifest snapshotManifest, int part, Now now, Effects out) {
    String key = context.keys().part(source, part, zeroDigit);
    long expectedGeneration = generation;
    requests.sendWithRetries(
        new ObjectRequest.Get(key, null),
        () -> generation == expectedGeneration,
        (result, sentNanos, then, effects) -> {
          if (!(result instanceof ObjectResult.Found found)) {
            retryWithLocalizedKey(source, snapshotManifest, part, then, effects);
            return;
          }
          try {
            byte[] bytes =
                SnapshotPartCodec.decode(
                    key, rootCache.requireRoot().group(), source, part, found.bytes());
            currentPart = part;
            effects.writeSnapshot(
                snapshotManifest.snapshot(), snapshotManifest.offset(part), bytes);
          } catch (CorruptObjectException e) {
            fail(source, String.valueOf(e.getMessage()), then, effects);
          }
        },
        now,
        out);
  }

  /**
   * Checks whether a missing snapshot part exists under a key with non-ASCII digits. Older releases
   * wrote such keys in some locales.
   */
  private void retryWithLocalizedKey(
      SnapshotLocation source, SnapshotManifest snapshotManifest, int part, Now now, Effects out) {
    String key = context.keys().part(source, part, zeroDigit);
    long expectedGeneration = generation;
    requests.sendWithRetries(
        new ObjectRequest.List(context.keys().parts(source), null),
        () -> generation == expectedGeneration,
        (result, sentNanos, then, effects) -> {
          char found =
              result instanceof ObjectResult.Listed listed && !listed.items().isEmpty()
                  ? ObjectKeys.zeroDigitOf(listed.items().getFirst().key())
                  : zeroDigit;
          if (found == zeroDigit) {
            fail(source, "object " + key + " is missing", then, effects);
          } else {
            zeroDigit = found;
            getPart(source, snapshotManifest, part, then, effects);
          }
        },
        now,
        out);
  }

  /**
   * Called when this replica has taken its own snapshot. The local store discards any partial
   * download at that point.
   */
  public void onLocalSnapshot() {
    discarded = active;
  }

  /** Continues the download after a snapshot part has been written to local storage. */
  public void onReceived(Event.SnapshotReceived received, Now now, Effects out) {
    SnapshotManifest snapshotManifest = manifest;
    SnapshotLocation source = location;
    if (!active
        || snapshotManifest == null
        || source == null
        || !snapshotManifest.snapshot().equals(received.snapshot())) {
      // Ignore a result that belongs to an abandoned download.
      return;
    }
    if (!received.complete() && isObsolete(source)) {
      cancel(now, out);
      return;
    }
    if (received.complete()) {
      active = false;
      generation++;
      failures = 0;
      newestFailed = false;
      errorVerifier.reset();
      listener.onDownloaded(received.snapshot(), now, out);
    } else if (received.nextOffset() == 0 && discarded) {
      discarded = false;
      getPart(source, snapshotManifest, 0, now, out);
    } else if (currentPart == snapshotManifest.partCount() - 1
        || received.nextOffset() % snapshotManifest.partBytes() != 0) {
      fail(source, received.snapshot() + " does not match its checksum", now, out);
    } else {
      getPart(
          source,
          snapshotManifest,
          (int) (received.nextOffset() / snapshotManifest.partBytes()),
          now,
          out);
    }
  }

  /** Returns true if the log has already reached the snapshot's slot. */
  private boolean isObsolete(SnapshotLocation source) {
    return log.committed().slot() >= source.slot();
  }

  private void cancel(Now now, Effects out) {
    active = false;
    generation++;
    manifest = null;
    failures = 0;
    newestFailed = false;
    errorVerifier.reset();
    listener.onObsolete(now, out);
  }

  private void fail(SnapshotLocation source, String error, Now now, Effects out) {
    if (isObsolete(source)) {
      cancel(now, out);
      return;
    }
    generation++;
    manifest = null;
    long expectedGeneration = generation;
    reader.read(
        (sentNanos, then, effects) -> {
          if (generation == expectedGeneration && active) {
            onFailed(source, error, then, effects);
          }
        },
        now,
        out);
  }

  private void onFailed(SnapshotLocation source, String error, Now now, Effects out) {
    RootManifest root = rootCache.requireRoot();
    boolean referenced = source.equals(root.snapshot()) || source.equals(root.previousSnapshot());
    if (!referenced) {
      failures = 0;
      newestFailed = false;
      restart(now, out);
      return;
    }
    failures = source.equals(lastFailedLocation) ? failures + 1 : 1;
    lastFailedLocation = source;
    out.trace(new Trace.Noted("s3 snapshot", error));
    if (failures >= FAILURES_MAX) {
      boolean canFallBack = source.equals(root.snapshot()) && root.previousSnapshot() != null;
      if (canFallBack) {
        newestFailed = true;
        failures = 0;
      } else if (errorVerifier.isConfirmed(source.directoryName(), now.monotonicNanos())) {
        active = false;
        out.stop(
            StopReason.BUCKET_DAMAGED,
            error
                + ", but root manifest version "
                + root.version()
                + " references it; restore the object from the bucket's version history, then"
                + " restart");
        return;
      }
    }
    long expectedGeneration = generation;
    timers.scheduleAt(
        now.monotonicNanos() + requests.backoffNanos(failures + 1),
        (then, effects) -> {
          if (generation == expectedGeneration && active) {
            restart(then, effects);
          }
        });
  }
}
