// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.replication;

import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.EpochSegment;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.protocol.log.LogPosition;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.store.FatalErrorVerifier;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import io.quorate.s3.protocol.store.TimerQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log from the bucket with several reads in flight. An entry that extends the local hash
 * chain is committed. A seal, a missing object or an entry that does not extend the chain is
 * ambiguous, so the fetcher rereads the root manifest before interpreting it.
 *
 * <p>Rule: Validate the parent hash and epoch of each entry. Rule: Reread the root object after
 * finding a seal or a log gap.
 */
public final class LogFetcher {

  /** Receives progress notifications. */
  public interface Listener {
    /** Called when entries have been read and committed locally. */
    void onPulled(Now now, Effects out);

    /**
     * Called when the log has been read to its end. The local log then contains every entry that
     * was committed before {@code sentNanos}.
     *
     * @param sealed whether the next slot holds a seal
     */
    void onEnd(boolean sealed, long sentNanos, Now now, Effects out);

    /** Called when the next slot is below the truncation watermark, so a snapshot is needed. */
    void onBehind(Now now, Effects out);
  }

  /** The result of reading a slot. */
  private record FetchResult(
      long slot, long epoch, String key, byte @Nullable [] bytes, long sentNanos) {
    int sizeBytes() {
      return bytes == null ? 0 : bytes.length;
    }
  }

  /** Classifies what was found in a slot instead of the expected next entry. */
  private enum SlotContent {
    NOTHING,
    SEAL,
    DAMAGE
  }

  private final ReplicaContext context;
  private final RootManifestCache view;
  private final RootReader reader;
  private final StoreRequestTracker requests;
  private final TimerQueue timers;
  private final S3Log log;
  private final Listener follower;
  private final int readsMax;
  private final long bytesMax;
  private final FatalErrorVerifier confirmation = new FatalErrorVerifier();
  private final TreeMap<Long, FetchResult> arrived = new TreeMap<>();
  private boolean running;
  private boolean deciding;
  private boolean localSnapshotVerified;
  private long through;
  private long known;
  private long round;
  private long nextFetch;
  private int inFlight;
  private int readAhead = 1;
  private long arrivedBytes;
  private long typicalBytes = 1;

  /** Creates an idle fetcher. */
  public LogFetcher(StoreContext store, S3Log log, Listener follower) {
    this.context = store.context();
    this.view = store.view();
    this.reader = store.reader();
    this.requests = store.requests();
    this.timers = store.timers();
    this.log = log;
    this.follower = follower;
    this.readsMax = context.config().requests().getsInFlightMax();
    this.bytesMax = context.config().requests().getBytesInFlightMax();
  }

  /** Returns true if the log is being read. */
  public boolean running() {
    return running;
  }

  /** Fetches entries from the bucket up to a slot that a leader has reported as committed. */
  public void pullTo(long slot, Now now, Effects out) {
    known = Math.max(known, slot);
    through = running ? Math.max(through, slot) : slot;
    start(now, out);
  }

  /** Fetches entries from the bucket until the end of the log is reached. */
  public void pullToEnd(Now now, Effects out) {
    through = Long.MAX_VALUE;
    start(now, out);
  }

  private void start(Now now, Effects out) {
    if (!running) {
      running = true;
      newRound();
    }
    fetch(now, out);
  }

  /** Stops reading and ignores the reads in flight. */
  public void stop() {
    running = false;
    deciding = false;
    newRound();
  }

  private void newRound() {
    round++;
    arrived.clear();
    arrivedBytes = 0;
    inFlight = 0;
    nextFetch = 0;
  }

  /**
   * Resumes fetching after the leader has pushed an entry, or after applying entries has freed
   * buffer space.
   */
  public void onLogMoved(Now now, Effects out) {
    if (running && !deciding) {
      drain(now, out);
    }
  }

  private void fetch(Now now, Effects out) {
    if (!running || deciding) {
      return;
    }
    RootManifest root = view.known();
    long next = log.committed().slot() + 1;
    if (next > through) {
      stop();
      return;
    }
    if (next < root.truncateSlot() || root.segmentOf(next) == null) {
      stop();
      follower.onBehind(now, out);
      return;
    }
    if (!localSnapshotVerified && !verifyLocalSnapshot(root, now, out)) {
      return;
    }
    long certain = Math.max(known, root.open().start() - 1);
    long limit = Math.min(through, Math.max(certain, next + readAhead - 1));
    nextFetch = Math.max(nextFetch, next);
    while (nextFetch <= limit && hasCapacity(next)) {
      EpochSegment segment = root.segmentOf(nextFetch);
      if (segment == null) {
        return;
      }
      get(nextFetch, segment.epoch(), now, out);
      nextFetch++;
    }
  }

  private boolean hasCapacity(long next) {
    if (nextFetch == next) {
      // When fetching the next slot, count only unapplied entries against the memory limit.
      // Counting prefetched slots could deadlock, because they cannot be applied until this slot
      // has been read.
      return log.unappliedBytes() < bytesMax;
    }
    return inFlight < readsMax
        && log.unappliedBytes() + arrivedBytes + (inFlight + 1) * typicalBytes <= bytesMax;
  }

  private void get(long slot, long epoch, Now now, Effects out) {
    long expectedRound = round;
    String key = context.keys().slot(epoch, slot);
    inFlight++;
    requests.sendWithRetries(
        new ObjectRequest.Get(key, null),
        () -> round == expectedRound,
        (result, sentNanos, then, effects) -> {
          inFlight--;
          byte[] bytes = result instanceof ObjectResult.Found found ? found.bytes() : null;
          FetchResult fetched = new FetchResult(slot, epoch, key, bytes, sentNanos);
          arrived.put(slot, fetched);
          arrivedBytes += fetched.sizeBytes();
          drain(then, effects);
        },
        now,
        out);
  }

  private void drain(Now now, Effects out) {
    boolean pulled = false;
    while (running && !deciding && !arrived.isEmpty()) {
      FetchResult first = arrived.firstEntry().getValue();
      if (first.slot > log.committed().slot() + 1) {
        break;
      }
      arrived.remove(first.slot);
      arrivedBytes -= first.sizeBytes();
      if (first.slot == log.committed().slot() + 1) {
        pulled |= processSlot(first, now, out);
      }
    }
    if (pulled) {
      follower.onPulled(now, out);
    }
    fetch(now, out);
  }

  /** Processes the content of the next slot and returns true if it was the next entry. */
  private boolean processSlot(FetchResult fetched, Now now, Effects out) {
    if (fetched.bytes == null) {
      decideAfterRoot(fetched, SlotContent.NOTHING, "is missing", now, out);
      return false;
    }
    try {
      LogObject object =
          LogObject.decode(
              fetched.key, view.known().group(), fetched.epoch, fetched.slot, fetched.bytes);
      if (!(object instanceof LogObject.Data data)) {
        decideAfterRoot(fetched, SlotContent.SEAL, "is a seal", now, out);
        return false;
      }
      Entry entry = data.entry();
      if (!log.committed().linksTo(entry)) {
        String what = "does not link to this replica's log";
        decideAfterRoot(fetched, SlotContent.DAMAGE, what, now, out);
        return false;
      }
      log.appendCommitted(entry, out);
    } catch (CorruptObjectException e) {
      decideAfterRoot(fetched, SlotContent.DAMAGE, String.valueOf(e.getMessage()), now, out);
      return false;
    }
    confirmation.end();
    typicalBytes = Math.max(fetched.sizeBytes(), typicalBytes - typicalBytes / 8);
    if (fetched.slot > known) {
      readAhead = Math.min(2 * readAhead, readsMax);
    }
    return true;
  }

  private void decideAfterRoot(
      FetchResult fetched, SlotContent finding, String what, Now now, Effects out) {
    newRound();
    deciding = true;
    long expectedRound = round;
    reader.read(
        (sentNanos, then, effects) -> {
          if (round == expectedRound && deciding) {
            deciding = false;
            decide(fetched, finding, what, then, effects);
          }
        },
        now,
        out);
  }

  /**
   * Handles a slot that does not contain the expected next entry. The root manifest must have been
   * reread after the slot was fetched.
   */
  private void decide(FetchResult fetched, SlotContent finding, String what, Now now, Effects out) {
    RootManifest root = view.known();
    EpochSegment segment = root.segmentOf(fetched.slot);
    boolean elsewhere =
        log.committed().slot() + 1 != fetched.slot
            || fetched.slot < root.truncateSlot()
            || segment == null
            || segment.epoch() != fetched.epoch;
    if (elsewhere || segment == null) {
      confirmation.end();
      fetch(now, out);
      return;
    }
    if (segment.open() && finding != SlotContent.DAMAGE) {
      stop();
      confirmation.end();
      readAhead = 1;
      follower.onEnd(finding == SlotContent.SEAL, fetched.sentNanos, now, out);
      return;
    }
    if (!confirmation.isConfirmed(fetched.key, fetched.sentNanos)) {
      // Read the slot again before halting, because the fault may be transient.
      fetchLater(now);
      return;
    }
    stop();
    out.halt(
        (finding == SlotContent.DAMAGE && what.contains(fetched.key)
                ? what
                : "object " + fetched.key + " " + what)
            + ", but root manifest version "
            + root.version()
            + " lists that object as part of the log; restore the object from the bucket's"
            + " version history, then restart");
  }

  private void fetchLater(Now now) {
    deciding = true;
    long expectedRound = round;
    timers.at(
        now.monotonicNanos() + requests.backoffNanos(confirmation.times()),
        (then, out) -> {
          if (round == expectedRound && deciding) {
            deciding = false;
            fetch(then, out);
          }
        });
  }

  /**
   * Verifies that the local snapshot matches the log in the bucket by comparing the hash of its
   * last slot. Returns true if fetching can continue immediately, or false if it must wait for that
   * slot to be read.
   */
  private boolean verifyLocalSnapshot(RootManifest root, Now now, Effects out) {
    LogPosition mark = log.committed();
    EpochSegment segment = root.segmentOf(mark.slot());
    if (mark.slot() < root.truncateSlot() || segment == null) {
      // Skip the check, because the snapshot's last entry may have been deleted from the bucket. A
      // mismatch is still detected when the parent hash of the next entry is verified.
      localSnapshotVerified = true;
      return true;
    }
    String key = context.keys().slot(segment.epoch(), mark.slot());
    deciding = true;
    long expectedRound = round;
    requests.sendWithRetries(
        new ObjectRequest.Get(key, null),
        () -> round == expectedRound,
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Found found
              && matchesPosition(mark, found.bytes(), key, segment)) {
            deciding = false;
            localSnapshotVerified = true;
            fetch(then, effects);
          } else {
            confirmSnapshotMismatch(mark, root, key, sentNanos, then, effects);
          }
        },
        now,
        out);
    return false;
  }

  /**
   * Returns true if the object is the log entry at position {@code mark}. Entries that the leader
   * has pushed in the meantime need no check, because they extend the hash chain from that
   * position.
   */
  private boolean matchesPosition(
      LogPosition mark, byte[] bytes, String key, EpochSegment segment) {
    try {
      return LogObject.decode(key, view.known().group(), segment.epoch(), mark.slot(), bytes)
              instanceof LogObject.Data data
          && data.entry().hash().equals(mark.hash());
    } catch (CorruptObjectException e) {
      return false;
    }
  }

  private void confirmSnapshotMismatch(
      LogPosition mark, RootManifest before, String key, long readNanos, Now now, Effects out) {
    long expectedRound = round;
    reader.read(
        (sentNanos, then, effects) -> {
          if (round != expectedRound) {
            return;
          }
          deciding = false;
          if (!view.isCurrent(before)) {
            fetch(then, effects);
            return;
          }
          if (!confirmation.isConfirmed(key, readNanos)) {
            fetchLater(then);
            return;
          }
          stop();
          effects.halt(
              "the local snapshot at slot "
                  + mark.slot()
                  + " does not match "
                  + key
                  + ". Either the data directory belongs to another log, or the bucket has "
                  + "lost objects. If the bucket is correct, remove this replica's data "
                  + "directory");
        },
        now,
        out);
  }
}
