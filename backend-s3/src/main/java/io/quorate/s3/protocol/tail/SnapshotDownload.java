// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.tail;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.CorruptObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.Root;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPart;
import io.quorate.s3.layout.SnapshotPlace;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.store.Agenda;
import io.quorate.s3.protocol.store.Doubt;
import io.quorate.s3.protocol.store.Requests;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.RootView;
import io.quorate.s3.protocol.store.Site;
import io.quorate.s3.protocol.store.Store;
import org.jspecify.annotations.Nullable;

/**
 * Downloads the root's snapshot into the local store, part by part. If a part is missing because a
 * newer snapshot has replaced this one, the download restarts from the new root. After two failures
 * it falls back to the previous snapshot, which the watermark always allows.
 */
public final class SnapshotDownload {
  private static final int FAILURES_MAX = 2;

  /** Receives the outcome of a download. */
  public interface Receiver {
    /** Called when the snapshot is complete, verified and stored locally. */
    void onDownloaded(SnapshotRef snapshot, Now now, Effects out);

    /** Called when the download is abandoned because the log has caught up without it. */
    void onOvertaken(Now now, Effects out);
  }

  private final Site site;
  private final RootView view;
  private final RootReader reader;
  private final Requests requests;
  private final Agenda agenda;
  private final S3Log log;
  private final Receiver receiver;
  private boolean active;
  private long round;
  private @Nullable SnapshotPlace place;
  private @Nullable SnapshotManifest manifest;
  private @Nullable SnapshotPlace failing;
  private final Doubt doubt = new Doubt();
  private int failures;
  private boolean newestFailed;
  private int writing;
  private char zero = '0';
  private boolean disturbed;

  /** Creates an idle downloader. */
  public SnapshotDownload(Store store, S3Log log, Receiver receiver) {
    this.site = store.site();
    this.view = store.view();
    this.reader = store.reader();
    this.requests = store.requests();
    this.agenda = store.agenda();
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
      disturbed = false;
      restart(now, out);
    }
  }

  private void restart(Now now, Effects out) {
    round++;
    manifest = null;
    zero = '0';
    Root root = view.known();
    SnapshotPlace newest = root.snapshot();
    SnapshotPlace before = root.previousSnapshot();
    SnapshotPlace chosen = newestFailed && before != null ? before : newest;
    if (chosen == null) {
      active = false;
      out.halt(
          site.keys().root()
              + " references no snapshot, but this replica needs slots that were "
              + "truncated; restore the latest version of the root");
      return;
    }
    place = chosen;
    String key = site.keys().manifest(chosen);
    long asked = round;
    requests.untilAnswered(
        new ObjectRequest.Get(key, null),
        () -> round == asked,
        (result, sentNanos, then, effects) -> onManifest(chosen, key, result, then, effects),
        now,
        out);
  }

  private void onManifest(
      SnapshotPlace from, String key, ObjectResult result, Now now, Effects out) {
    if (!(result instanceof ObjectResult.Found found)) {
      fail(from, "object " + key + " is missing", now, out);
      return;
    }
    try {
      SnapshotManifest read =
          SnapshotManifest.decode(key, view.known().group(), from, found.bytes());
      manifest = read;
      getPart(from, read, 0, now, out);
    } catch (CorruptObject e) {
      fail(from, String.valueOf(e.getMessage()), now, out);
    }
  }

  private void getPart(SnapshotPlace from, SnapshotManifest whole, int part, Now now, Effects out) {
    String key = site.keys().part(from, part, zero);
    long asked = round;
    requests.untilAnswered(
        new ObjectRequest.Get(key, null),
        () -> round == asked,
        (result, sentNanos, then, effects) -> {
          if (!(result instanceof ObjectResult.Found found)) {
            findDigits(from, whole, part, then, effects);
            return;
          }
          try {
            byte[] bytes =
                SnapshotPart.decode(key, view.known().group(), from, part, found.bytes());
            writing = part;
            effects.writeSnapshot(whole.snapshot(), whole.offset(part), bytes);
          } catch (CorruptObject e) {
            fail(from, String.valueOf(e.getMessage()), then, effects);
          }
        },
        now,
        out);
  }

  /** Checks whether a missing part is numbered in non-ASCII digits, as by older releases. */
  private void findDigits(
      SnapshotPlace from, SnapshotManifest whole, int part, Now now, Effects out) {
    String key = site.keys().part(from, part, zero);
    long asked = round;
    requests.untilAnswered(
        new ObjectRequest.List(site.keys().parts(from), null),
        () -> round == asked,
        (result, sentNanos, then, effects) -> {
          char found =
              result instanceof ObjectResult.Listed listed && !listed.items().isEmpty()
                  ? ObjectKeys.zeroIn(listed.items().getFirst().key())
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

  /** Records that a local snapshot was taken, which discards the partial download. */
  public void onOwnSnapshot() {
    disturbed = active;
  }

  /** Continues after a part has been written to the local store. */
  public void onReceived(Event.SnapshotReceived received, Now now, Effects out) {
    SnapshotManifest whole = manifest;
    SnapshotPlace from = place;
    if (!active || whole == null || from == null || !whole.snapshot().equals(received.snapshot())) {
      return; // belongs to an abandoned attempt
    }
    if (!received.complete() && isOvertaken(from)) {
      giveUp(now, out);
      return;
    }
    if (received.complete()) {
      active = false;
      round++;
      failures = 0;
      newestFailed = false;
      doubt.end();
      receiver.onDownloaded(received.snapshot(), now, out);
    } else if (received.nextOffset() == 0 && disturbed) {
      disturbed = false;
      getPart(from, whole, 0, now, out);
    } else if (writing == whole.parts() - 1 || received.nextOffset() % whole.partBytes() != 0) {
      fail(from, received.snapshot() + " does not match its checksum", now, out);
    } else {
      getPart(from, whole, (int) (received.nextOffset() / whole.partBytes()), now, out);
    }
  }

  /** Returns true if the log has already reached the snapshot's slot. */
  private boolean isOvertaken(SnapshotPlace from) {
    return log.committed().slot() >= from.slot();
  }

  private void giveUp(Now now, Effects out) {
    active = false;
    round++;
    manifest = null;
    failures = 0;
    newestFailed = false;
    doubt.end();
    receiver.onOvertaken(now, out);
  }

  private void fail(SnapshotPlace from, String what, Now now, Effects out) {
    if (isOvertaken(from)) {
      giveUp(now, out);
      return;
    }
    round++;
    manifest = null;
    long asked = round;
    reader.ask(
        (sentNanos, then, effects) -> {
          if (round == asked && active) {
            onFailed(from, what, then, effects);
          }
        },
        now,
        out);
  }

  private void onFailed(SnapshotPlace from, String what, Now now, Effects out) {
    Root root = view.known();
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
      } else if (doubt.isConfirmed(from.folder(), now.monotonicNanos())) {
        active = false;
        out.halt(
            what
                + ", but root version "
                + root.version()
                + " references it; restore the object from the bucket's version history, then"
                + " restart");
        return;
      }
    }
    long asked = round;
    agenda.at(
        now.monotonicNanos() + requests.backoffNanos(failures + 1),
        (then, effects) -> {
          if (round == asked && active) {
            restart(then, effects);
          }
        });
  }
}
