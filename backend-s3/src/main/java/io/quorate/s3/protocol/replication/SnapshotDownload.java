// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.replication;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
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
public final class SnapshotDownload {
  private static final int FAILURES_MAX = 2;

  /** Receives the outcome of a download. */
  public interface Receiver {
    /** Called when the snapshot is complete, verified and stored locally. */
    void onDownloaded(SnapshotRef snapshot, Now now, Effects out);

    /** Called when the download is abandoned because the log has caught up without it. */
    void onObsolete(Now now, Effects out);
  }

  private final ReplicaContext context;
  private final RootManifestCache view;
  private final RootReader reader;
  private final StoreRequestTracker requests;
  private final TimerQueue timers;
  private final S3Log log;
  private final Receiver receiver;
  private boolean active;
  private long round;
  private @Nullable SnapshotLocation location;
  private @Nullable SnapshotManifest manifest;
  private @Nullable SnapshotLocation failing;
  private final FatalErrorVerifier confirmation = new FatalErrorVerifier();
  private int failures;
  private boolean newestFailed;
  private int writing;
  private char zero = '0';
  private boolean discarded;

  /** Creates an idle downloader. */
  public SnapshotDownload(StoreContext store, S3Log log, Receiver receiver) {
    this.context = store.context();
    this.view = store.view();
    this.reader = store.reader();
    this.requests = store.requests();
    this.timers = store.timers();
    this.log = log;
    this.receiver = receiver;
  }

  /** Returns true if a download is in progress. */
  public boolean active() {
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
    round++;
    manifest = null;
    zero = '0';
    RootManifest root = view.known();
    SnapshotLocation newest = root.snapshot();
    SnapshotLocation before = root.previousSnapshot();
    SnapshotLocation chosen = newestFailed && before != null ? before : newest;
    if (chosen == null) {
      active = false;
      out.halt(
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
      SnapshotLocation from, String key, ObjectResult result, Now now, Effects out) {
    if (!(result instanceof ObjectResult.Found found)) {
      fail(from, "object " + key + " is missing", now, out);
      return;
    }
    try {
      SnapshotManifest read =
          SnapshotManifest.decode(key, view.known().group(), from, found.bytes());
      manifest = read;
      getPart(from, read, 0, now, out);
    } catch (CorruptObjectException e) {
      fail(from, String.valueOf(e.getMessage()), now, out);
    }
  }

  private void getPart(
      SnapshotLocation from, SnapshotManifest whole, int part, Now now, Effects out) {
    String key = context.keys().part(from, part, zero);
    long expectedRound = round;
    requests.sendWithRetries(
        new ObjectRequest.Get(key, null),
        () -> round == expectedRound,
        (result, sentNanos, then, effects) -> {
          if (!(result instanceof ObjectResult.Found found)) {
            retryWithLocalizedKey(from, whole, part, then, effects);
            return;
          }
          try {
            byte[] bytes =
                SnapshotPartCodec.decode(key, view.known().group(), from, part, found.bytes());
            writing = part;
            effects.writeSnapshot(whole.snapshot(), whole.offset(part), bytes);
          } catch (CorruptObjectException e) {
            fail(from, String.valueOf(e.getMessage()), then, effects);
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
      SnapshotLocation from, SnapshotManifest whole, int part, Now now, Effects out) {
    String key = context.keys().part(from, part, zero);
    long expectedRound = round;
    requests.sendWithRetries(
        new ObjectRequest.List(context.keys().parts(from), null),
        () -> round == expectedRound,
        (result, sentNanos, then, effects) -> {
          char found =
              result instanceof ObjectResult.Listed listed && !listed.items().isEmpty()
                  ? ObjectKeys.zeroDigitOf(listed.items().getFirst().key())
                  : zero;
          if (found == zero) {
            fail(from, "object " + key + " is missing", then, effects);
          } else {
            zero = found;
            getPart(from, whole, part, then, effects);
          }
        },
        now,
        out);
  }

  /**
   * Called when this replica has taken its own snapshot. The local store discards any partial
   * download at that point.
   */
  public void onOwnSnapshot() {
    discarded = active;
  }

  /** Continues the download after a snapshot part has been written to local storage. */
  public void onReceived(Event.SnapshotReceived received, Now now, Effects out) {
    SnapshotManifest whole = manifest;
    SnapshotLocation from = location;
    if (!active || whole == null || from == null || !whole.snapshot().equals(received.snapshot())) {
      // Ignore a result that belongs to an abandoned download.
      return;
    }
    if (!received.complete() && isObsolete(from)) {
      cancel(now, out);
      return;
    }
    if (received.complete()) {
      active = false;
      round++;
      failures = 0;
      newestFailed = false;
      confirmation.end();
      receiver.onDownloaded(received.snapshot(), now, out);
    } else if (received.nextOffset() == 0 && discarded) {
      discarded = false;
      getPart(from, whole, 0, now, out);
    } else if (writing == whole.parts() - 1 || received.nextOffset() % whole.partBytes() != 0) {
      fail(from, received.snapshot() + " does not match its checksum", now, out);
    } else {
      getPart(from, whole, (int) (received.nextOffset() / whole.partBytes()), now, out);
    }
  }

  /** Returns true if the log has already reached the snapshot's slot. */
  private boolean isObsolete(SnapshotLocation from) {
    return log.committed().slot() >= from.slot();
  }

  private void cancel(Now now, Effects out) {
    active = false;
    round++;
    manifest = null;
    failures = 0;
    newestFailed = false;
    confirmation.end();
    receiver.onObsolete(now, out);
  }

  private void fail(SnapshotLocation from, String what, Now now, Effects out) {
    if (isObsolete(from)) {
      cancel(now, out);
      return;
    }
    round++;
    manifest = null;
    long expectedRound = round;
    reader.read(
        (sentNanos, then, effects) -> {
          if (round == expectedRound && active) {
            onFailed(from, what, then, effects);
          }
        },
        now,
        out);
  }

  private void onFailed(SnapshotLocation from, String what, Now now, Effects out) {
    RootManifest root = view.known();
    boolean named = from.equals(root.snapshot()) || from.equals(root.previousSnapshot());
    if (!named) {
      failures = 0;
      newestFailed = false;
      restart(now, out);
      return;
    }
    failures = from.equals(failing) ? failures + 1 : 1;
    failing = from;
    out.trace(new Trace.Noted("s3 snapshot", what));
    if (failures >= FAILURES_MAX) {
      boolean older = from.equals(root.snapshot()) && root.previousSnapshot() != null;
      if (older) {
        newestFailed = true;
        failures = 0;
      } else if (confirmation.isConfirmed(from.directoryName(), now.monotonicNanos())) {
        active = false;
        out.halt(
            what
                + ", but root manifest version "
                + root.version()
                + " references it; restore the object from the bucket's version history, then"
                + " restart");
        return;
      }
    }
    long expectedRound = round;
    timers.at(
        now.monotonicNanos() + requests.backoffNanos(failures + 1),
        (then, effects) -> {
          if (round == expectedRound && active) {
            restart(then, effects);
          }
        });
  }
}
