// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.replication;

import io.quorate.core.log.Checksums;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPartCodec;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.store.BucketListing;
import io.quorate.s3.protocol.store.FatalErrorVerifier;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import io.quorate.s3.protocol.store.TimerQueue;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Downloads the latest published snapshot into the local store, reading several parts in parallel
 * and writing them in order. If a part is missing because a newer snapshot has replaced this one,
 * the download restarts with the newer snapshot. After two failures it falls back to the previous
 * snapshot, which is usable because the bucket retains all entries that follow it.
 */
public final class SnapshotDownloader {
  private static final int FAILURES_MAX = 2;
  private static final long PAUSE_MIN_NANOS = 15_000_000_000L;
  private static final long PAUSE_MAX_NANOS = 300_000_000_000L;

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
  private long round;
  private @Nullable SnapshotLocation location;
  private @Nullable SnapshotManifest manifest;
  private @Nullable SnapshotLocation lastFailedLocation;
  private final FatalErrorVerifier errorVerifier = new FatalErrorVerifier();
  private int failures;
  private long discardedSinceNanos = Long.MAX_VALUE;
  private String newestError = "";
  private boolean downloadedBefore;

  /** Responses that wait for their turn. Bounded by {@link SnapshotManifest#partsInFlightMax}. */
  private final TreeMap<Integer, ObjectResult> fetched = new TreeMap<>();

  private int currentPart;
  private int nextRequestedPart;
  private boolean writing;
  private boolean rereading;
  private char zeroDigit = '0';

  /** The hash of the parts written so far, if the local store has rejected an earlier attempt. */
  private @Nullable MessageDigest digest;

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
      if (downloadedBefore) {
        warnOvertaken("slot " + (log.committed().slot() + 1), out);
      }
      restart(now, out);
    }
  }

  private void restart(Now now, Effects out) {
    round++;
    manifest = null;
    zeroDigit = '0';
    RootManifest root = rootCache.requireRoot();
    SnapshotLocation newest = root.snapshot();
    SnapshotLocation before = root.previousSnapshot();
    SnapshotLocation chosen = !newestError.isEmpty() && before != null ? before : newest;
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
    long expectedRound = round;
    requests.sendWithRetries(
        new ObjectRequest.Get(key, null),
        () -> round == expectedRound,
        (result, sentNanos, then, effects) -> onManifest(chosen, key, result, then, effects),
        now,
        out);
  }

  private void onManifest(
      SnapshotLocation source, String key, ObjectResult result, Now now, Effects out) {
    if (!(result instanceof ObjectResult.Found found)) {
      fail(source, key, "object " + key + " is missing", now, out);
      return;
    }
    try {
      SnapshotManifest read =
          SnapshotManifest.decode(key, rootCache.requireRoot().group(), source, found.bytes());
      manifest = read;
      readFrom(source, read, 0, now, out);
    } catch (CorruptObjectException e) {
      fail(source, key, String.valueOf(e.getMessage()), now, out);
    }
  }

  private void discardReads() {
    round++;
    fetched.clear();
    digest = null;
    writing = false;
  }

  private void readFrom(
      SnapshotLocation source, SnapshotManifest snapshotManifest, int part, Now now, Effects out) {
    discardReads();
    nextRequestedPart = part;
    advanceTo(source, snapshotManifest, part, now, out);
  }

  private void advanceTo(
      SnapshotLocation source, SnapshotManifest snapshotManifest, int part, Now now, Effects out) {
    currentPart = part;
    writing = false;
    rereading = false;
    int end = Math.min(snapshotManifest.partCount(), part + snapshotManifest.partsInFlightMax());
    while (nextRequestedPart < end) {
      getPart(source, snapshotManifest, nextRequestedPart++, now, out);
    }
    writeCurrentPart(source, snapshotManifest, now, out);
  }

  private void getPart(
      SnapshotLocation source, SnapshotManifest snapshotManifest, int part, Now now, Effects out) {
    long expectedRound = round;
    requests.sendWithRetries(
        new ObjectRequest.Get(context.keys().part(source, part, zeroDigit), null),
        () -> round == expectedRound,
        (result, sentNanos, then, effects) -> {
          fetched.put(part, result);
          writeCurrentPart(source, snapshotManifest, then, effects);
        },
        now,
        out);
  }

  private void writeCurrentPart(
      SnapshotLocation source, SnapshotManifest snapshotManifest, Now now, Effects out) {
    ObjectResult result = fetched.remove(currentPart);
    if (result == null) {
      return;
    }
    if (!(result instanceof ObjectResult.Found found)) {
      retryWithLocalizedKey(source, snapshotManifest, currentPart, now, out);
      return;
    }
    String key = context.keys().part(source, currentPart, zeroDigit);
    try {
      byte[] bytes =
          SnapshotPartCodec.decode(
              key, rootCache.requireRoot().group(), source, currentPart, found.bytes());
      writing = true;
      if (digest != null) {
        digest.update(bytes);
      }
      out.writeSnapshot(snapshotManifest.snapshot(), snapshotManifest.offset(currentPart), bytes);
    } catch (CorruptObjectException e) {
      if (rereading) {
        fail(source, key, String.valueOf(e.getMessage()), now, out);
      } else {
        rereading = true;
        getPart(source, snapshotManifest, currentPart, now, out);
      }
    }
  }

  /**
   * Checks whether a missing snapshot part exists under a key with non-ASCII digits. Older releases
   * wrote such keys in some locales.
   */
  private void retryWithLocalizedKey(
      SnapshotLocation source, SnapshotManifest snapshotManifest, int part, Now now, Effects out) {
    String key = context.keys().part(source, part, zeroDigit);
    long expectedRound = round;
    BucketListing.Handler onListed =
        (listing, then, effects) -> {
          char found = context.keys().zeroDigitOf(source, listing.under(""));
          if (found == zeroDigit) {
            fail(source, key, "object " + key + " is missing", then, effects);
          } else {
            zeroDigit = found;
            readFrom(source, snapshotManifest, part, then, effects);
          }
        };
    new BucketListing(requests, () -> round == expectedRound, onListed)
        .load(List.of(context.keys().snapshot(source)), now, out);
  }

  /** Continues the download after a snapshot part has been written to local storage. */
  public void onReceived(Event.SnapshotReceived received, Now now, Effects out) {
    SnapshotManifest snapshotManifest = manifest;
    SnapshotLocation source = location;
    if (!writing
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
      finish();
      downloadedBefore = true;
      listener.onDownloaded(received.snapshot(), now, out);
    } else if (received.nextOffset() == 0 && !hasWrongHash(snapshotManifest)) {
      // The local store also discards a download if its disk is full or the replica takes a
      // snapshot. Only a wrong hash shows that the bucket is at fault.
      retryDiscarded(source, snapshotManifest, now, out);
    } else if (currentPart == snapshotManifest.partCount() - 1
        || received.nextOffset() % snapshotManifest.partBytes() != 0) {
      String key = context.keys().manifest(source);
      fail(source, key, "the snapshot does not match the checksum in " + key, now, out);
    } else if (received.nextOffset() == snapshotManifest.offset(currentPart + 1)) {
      advanceTo(source, snapshotManifest, currentPart + 1, now, out);
    } else {
      readFrom(
          source,
          snapshotManifest,
          (int) (received.nextOffset() / snapshotManifest.partBytes()),
          now,
          out);
    }
  }

  /** Starts again, and backs off if that keeps happening, because each download costs money. */
  private void retryDiscarded(
      SnapshotLocation source, SnapshotManifest snapshotManifest, Now now, Effects out) {
    discardReads();
    long expectedRound = round;
    TimerQueue.Action retry =
        (then, effects) -> {
          if (round == expectedRound) {
            readFrom(source, snapshotManifest, 0, then, effects);
            digest = Checksums.sha256();
          }
        };
    discardedSinceNanos = Math.min(discardedSinceNanos, now.monotonicNanos());
    long pauseNanos = Math.min((now.monotonicNanos() - discardedSinceNanos) / 4, PAUSE_MAX_NANOS);
    if (pauseNanos < PAUSE_MIN_NANOS) {
      retry.run(now, out);
    } else {
      timers.scheduleAt(now.monotonicNanos() + pauseNanos, retry);
    }
  }

  private boolean hasWrongHash(SnapshotManifest snapshotManifest) {
    return digest != null
        && currentPart == snapshotManifest.partCount() - 1
        && !Arrays.equals(digest.digest(), snapshotManifest.snapshot().sha256());
  }

  /** Returns true if the log has already reached the snapshot's slot. */
  private boolean isObsolete(SnapshotLocation source) {
    return log.committed().slot() >= source.slot();
  }

  private void finish() {
    active = false;
    discardReads();
    manifest = null;
    failures = 0;
    newestError = "";
    discardedSinceNanos = Long.MAX_VALUE;
    errorVerifier.reset();
    requests.clearWarning();
  }

  private void cancel(Now now, Effects out) {
    finish();
    listener.onObsolete(now, out);
  }

  private void warnOvertaken(String what, Effects out) {
    requests.warn(
        "the leader deleted "
            + what
            + " before this replica had read it; downloading a newer snapshot. If this repeats,"
            + " check this replica's connections to the leader and the bucket, or raise"
            + " quorate.s3.sweep-interval",
        out);
  }

  private void fail(SnapshotLocation source, String key, String error, Now now, Effects out) {
    if (isObsolete(source)) {
      cancel(now, out);
      return;
    }
    discardReads();
    manifest = null;
    long expectedRound = round;
    reader.read(
        (sentNanos, then, effects) -> {
          if (round == expectedRound && active) {
            onFailed(source, key, error, then, effects);
          }
        },
        now,
        out);
  }

  private void onFailed(SnapshotLocation source, String key, String error, Now now, Effects out) {
    RootManifest root = rootCache.requireRoot();
    boolean referenced = source.equals(root.snapshot()) || source.equals(root.previousSnapshot());
    if (!referenced) {
      failures = 0;
      newestError = "";
      warnOvertaken("the snapshot at slot " + source.slot(), out);
      restart(now, out);
      return;
    }
    failures = source.equals(lastFailedLocation) ? failures + 1 : 1;
    lastFailedLocation = source;
    out.trace(new Trace.Noted("s3 snapshot", error));
    if (failures >= FAILURES_MAX) {
      boolean canFallBack = source.equals(root.snapshot()) && root.previousSnapshot() != null;
      if (canFallBack) {
        newestError = error + "; ";
        requests.warn(newestError + "using the previous snapshot instead", out);
        failures = 0;
      } else if (errorVerifier.isConfirmed(key, now.monotonicNanos())) {
        active = false;
        out.stop(
            StopReason.BUCKET_DAMAGED,
            newestError
                + error
                + ", but root manifest version "
                + root.version()
                + " references it"
                + FatalErrorVerifier.RECOVERY_HINT);
        return;
      } else {
        // Try the newest snapshot again before halting, because its fault may have been transient.
        newestError = "";
      }
    }
    long expectedRound = round;
    timers.scheduleAt(
        now.monotonicNanos() + requests.backoffNanos(failures + 1),
        (then, effects) -> {
          if (round == expectedRound && active) {
            restart(then, effects);
          }
        });
  }
}
