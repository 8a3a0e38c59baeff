// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.replication;

import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.StopReason;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.EpochSlotRange;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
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
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log from the bucket with several reads in flight. An entry that extends the local hash
 * chain is committed. A fence marker, a missing object or an entry that does not extend the chain
 * is ambiguous, so the fetcher rereads the root manifest before interpreting it.
 *
 * <p>Rule: Validate the parent hash and epoch of each entry. Rule: Reread the root object after
 * finding a fence marker or a log gap.
 */
public final class LogFetcher {

  /** Receives progress notifications. */
  public interface Listener {
    /** Called when entries have been read and committed locally. */
    void onEntriesFetched(Now now, Effects out);

    /**
     * Called when the log has been read to its end. The local log then contains every entry that
     * was committed before {@code sentNanos}.
     *
     * @param fenced whether the next slot holds a fence marker
     */
    void onEndOfLog(boolean fenced, long sentNanos, Now now, Effects out);

    /** Called when the next slot is below the truncation watermark, so a snapshot is needed. */
    void onSnapshotNeeded(Now now, Effects out);

    /** Called when a committed entry is lost. Returns true if a snapshot will replace it. */
    boolean trySkipLostEntry(long slot, String problem, Now now, Effects out);
  }

  /** The result of reading a slot. */
  private record FetchResult(
      long slot,
      long epoch,
      String key,
      byte @Nullable [] bytes,
      long sentNanos,
      boolean committedAtSend) {
    int sizeBytes() {
      return bytes == null ? 0 : bytes.length;
    }
  }

  /** Classifies what was found in a slot instead of the expected next entry. */
  private enum SlotContent {
    NOTHING,
    FENCE_MARKER,
    DAMAGE
  }

  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final RootReader reader;
  private final StoreRequestTracker requests;
  private final TimerQueue timers;
  private final S3Log log;
  private final Listener listener;
  private final int readsMax;
  private final long bytesMax;
  private final FatalErrorVerifier errorVerifier = new FatalErrorVerifier();
  private final TreeMap<Long, FetchResult> buffered = new TreeMap<>();
  private final TreeSet<Long> inFlight = new TreeSet<>();
  private boolean running;
  private boolean paused;
  private boolean localSnapshotVerified;
  private long targetSlot;
  private long knownCommitSlot;
  private long round;
  private long nextFetch;
  private int readAhead = 1;
  private long bufferedBytes;
  private long estimatedEntryBytes = 1;

  /** Creates an idle fetcher. */
  public LogFetcher(StoreContext store, S3Log log, Listener listener) {
    this.context = store.context();
    this.rootCache = store.rootCache();
    this.reader = store.reader();
    this.requests = store.requests();
    this.timers = store.timers();
    this.log = log;
    this.listener = listener;
    this.readsMax = context.config().requests().getsInFlightMax();
    this.bytesMax = context.config().requests().getBytesInFlightMax();
  }

  /** Returns true if the log is being read. */
  public boolean isRunning() {
    return running;
  }

  /** Fetches entries from the bucket up to a slot that a leader has reported as committed. */
  public void fetchUpTo(long slot, Now now, Effects out) {
    knownCommitSlot = Math.max(knownCommitSlot, slot);
    targetSlot = running ? Math.max(targetSlot, slot) : slot;
    start(now, out);
  }

  /** Fetches entries from the bucket until the end of the log is reached. */
  public void fetchToEnd(Now now, Effects out) {
    targetSlot = Long.MAX_VALUE;
    start(now, out);
  }

  private void start(Now now, Effects out) {
    if (!running) {
      running = true;
      discardPendingReads();
    }
    fetch(now, out);
  }

  /** Stops reading and ignores the reads in flight. */
  public void stop() {
    running = false;
    paused = false;
    discardPendingReads();
  }

  private void discardPendingReads() {
    round++;
    buffered.clear();
    bufferedBytes = 0;
    inFlight.clear();
    nextFetch = 0;
  }

  /**
   * Resumes fetching after the leader has pushed an entry, or after applying entries has freed
   * buffer space.
   */
  public void resumeFetching(Now now, Effects out) {
    if (running && !paused) {
      drain(now, out);
    }
  }

  private void fetch(Now now, Effects out) {
    if (!running || paused) {
      return;
    }
    RootManifest root = rootCache.requireRoot();
    long next = log.committed().slot() + 1;
    if (next > targetSlot) {
      stop();
      return;
    }
    if (next < root.truncateSlot() || root.segmentOf(next) == null) {
      stop();
      listener.onSnapshotNeeded(now, out);
      return;
    }
    if (!localSnapshotVerified && !verifyLocalSnapshot(root, now, out)) {
      return;
    }
    long lastExistingSlot = Math.max(knownCommitSlot, root.openSegment().start() - 1);
    long limit = Math.min(targetSlot, Math.max(lastExistingSlot, next + readAhead - 1));
    nextFetch = Math.max(nextFetch, next);
    while (nextFetch <= limit && hasCapacity(next)) {
      EpochSlotRange segment = root.segmentOf(nextFetch);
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
    return inFlight.size() < readsMax
        && log.unappliedBytes() + bufferedBytes + (inFlight.size() + 1) * estimatedEntryBytes
            <= bytesMax;
  }

  private void get(long slot, long epoch, Now now, Effects out) {
    long expectedRound = round;
    String key = context.keys().slot(epoch, slot);
    boolean committed = slot <= rootCache.knownCommitSlot();
    inFlight.add(slot);
    requests.sendWithRetries(
        new ObjectRequest.Get(key, null),
        () -> round == expectedRound && inFlight.contains(slot),
        (failures, then) -> {
          // Otherwise each pushed entry would leave a request behind during a store outage.
          if (slot <= log.committed().slot()) {
            inFlight.remove(slot);
          }
        },
        (result, sentNanos, then, effects) -> {
          inFlight.remove(slot);
          byte[] bytes = result instanceof ObjectResult.Found found ? found.bytes() : null;
          FetchResult fetched = new FetchResult(slot, epoch, key, bytes, sentNanos, committed);
          buffered.put(slot, fetched);
          bufferedBytes += fetched.sizeBytes();
          drain(then, effects);
        },
        now,
        out);
  }

  private void drain(Now now, Effects out) {
    boolean pulled = false;
    while (running && !paused && !buffered.isEmpty()) {
      FetchResult first = buffered.firstEntry().getValue();
      if (first.slot > log.committed().slot() + 1) {
        break;
      }
      buffered.remove(first.slot);
      bufferedBytes -= first.sizeBytes();
      if (first.slot == log.committed().slot() + 1) {
        pulled |= processSlot(first, now, out);
      }
    }
    if (pulled) {
      listener.onEntriesFetched(now, out);
    }
    fetch(now, out);
  }

  /** Processes the content of the next slot and returns true if it was the next entry. */
  private boolean processSlot(FetchResult fetched, Now now, Effects out) {
    if (fetched.bytes == null) {
      rereadRootAndResolve(fetched, SlotContent.NOTHING, "is missing", now, out);
      return false;
    }
    try {
      LogObject object =
          LogObject.decode(
              fetched.key,
              rootCache.requireRoot().group(),
              fetched.epoch,
              fetched.slot,
              fetched.bytes);
      if (!(object instanceof LogObject.Data data)) {
        rereadRootAndResolve(fetched, SlotContent.FENCE_MARKER, "is a fence marker", now, out);
        return false;
      }
      Entry entry = data.entry();
      if (!log.committed().linksTo(entry)) {
        String description = "does not link to this replica's log";
        rereadRootAndResolve(fetched, SlotContent.DAMAGE, description, now, out);
        return false;
      }
      log.appendCommitted(entry, out);
    } catch (CorruptObjectException e) {
      rereadRootAndResolve(fetched, SlotContent.DAMAGE, String.valueOf(e.getMessage()), now, out);
      return false;
    }
    errorVerifier.reset();
    estimatedEntryBytes =
        Math.max(fetched.sizeBytes(), estimatedEntryBytes - estimatedEntryBytes / 8);
    if (fetched.slot > knownCommitSlot) {
      readAhead = Math.min(2 * readAhead, readsMax);
    }
    return true;
  }

  private void rereadRootAndResolve(
      FetchResult fetched, SlotContent content, String description, Now now, Effects out) {
    discardPendingReads();
    paused = true;
    long expectedRound = round;
    reader.read(
        (sentNanos, then, effects) -> {
          if (round == expectedRound && paused) {
            paused = false;
            resolveUnexpectedContent(fetched, content, description, then, effects);
          }
        },
        now,
        out);
  }

  /**
   * Handles a slot that does not contain the expected next entry. The root manifest must have been
   * reread after the slot was fetched.
   */
  private void resolveUnexpectedContent(
      FetchResult fetched, SlotContent content, String description, Now now, Effects out) {
    RootManifest root = rootCache.requireRoot();
    EpochSlotRange segment = root.segmentOf(fetched.slot);
    boolean obsolete =
        log.committed().slot() + 1 != fetched.slot
            || fetched.slot < root.truncateSlot()
            || segment == null
            || segment.epoch() != fetched.epoch;
    if (obsolete || segment == null) {
      errorVerifier.reset();
      fetch(now, out);
      return;
    }
    if (segment.isOpen() && content != SlotContent.DAMAGE && !fetched.committedAtSend) {
      stop();
      errorVerifier.reset();
      readAhead = 1;
      listener.onEndOfLog(content == SlotContent.FENCE_MARKER, fetched.sentNanos, now, out);
      return;
    }
    if (!errorVerifier.isConfirmed(fetched.key, fetched.sentNanos)) {
      // Read the slot again before halting, because the fault may be transient.
      scheduleRetry(now);
      return;
    }
    stop();
    String problem =
        description.contains(fetched.key)
            ? description
            : "object " + fetched.key + " " + description;
    if (!listener.trySkipLostEntry(fetched.slot, problem, now, out)) {
      out.stop(
          StopReason.BUCKET_DAMAGED,
          problem + ", but its entry was committed" + FatalErrorVerifier.RECOVERY_HINT);
    }
  }

  private void scheduleRetry(Now now) {
    paused = true;
    long expectedRound = round;
    timers.scheduleAt(
        now.monotonicNanos() + requests.backoffNanos(errorVerifier.observationCount()),
        (then, out) -> {
          if (round == expectedRound && paused) {
            paused = false;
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
    LogPosition position = log.committed();
    SnapshotLocation published = root.snapshot();
    if (published != null
        && published.slot() == position.slot()
        && (published.lastIndex() + 1 != position.nextIndex()
            || !published.hash().equals(position.hash()))) {
      // Two restores of one backup have the same hash, and differ only in their indexes.
      stopForSnapshotMismatch(position, context.keys().manifest(published), out);
      return false;
    }
    EpochSlotRange segment = root.segmentOf(position.slot());
    if (position.slot() < root.truncateSlot() || segment == null) {
      // Skip the check, because the snapshot's last entry may have been deleted from the bucket. A
      // mismatch is still detected when the parent hash of the next entry is verified.
      localSnapshotVerified = true;
      return true;
    }
    String key = context.keys().slot(segment.epoch(), position.slot());
    paused = true;
    long expectedRound = round;
    requests.sendWithRetries(
        new ObjectRequest.Get(key, null),
        () -> round == expectedRound,
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Found found
              ? matchesPosition(position, found.bytes(), key, segment)
              : isCovered(position, root.snapshot())) {
            paused = false;
            localSnapshotVerified = true;
            rootCache.recordCommit(position.epoch(), position.slot());
            fetch(then, effects);
          } else {
            confirmSnapshotMismatch(position, root, key, sentNanos, then, effects);
          }
        },
        now,
        out);
    return false;
  }

  /** Returns true if the log does not need the entry at a position, as if it were truncated. */
  private static boolean isCovered(LogPosition position, @Nullable SnapshotLocation published) {
    return published != null
        && (position.slot() < published.slot() || position.hash().equals(published.hash()));
  }

  /**
   * Returns true if the object is the log entry at position {@code position}. Entries that the
   * leader has pushed in the meantime need no check, because they extend the hash chain from that
   * position.
   */
  private boolean matchesPosition(
      LogPosition position, byte[] bytes, String key, EpochSlotRange segment) {
    try {
      return LogObject.decode(
                  key, rootCache.requireRoot().group(), segment.epoch(), position.slot(), bytes)
              instanceof LogObject.Data data
          && data.entry().hash().equals(position.hash());
    } catch (CorruptObjectException e) {
      return false;
    }
  }

  private void confirmSnapshotMismatch(
      LogPosition position, RootManifest before, String key, long readNanos, Now now, Effects out) {
    long expectedRound = round;
    reader.read(
        (sentNanos, then, effects) -> {
          if (round != expectedRound) {
            return;
          }
          paused = false;
          if (!rootCache.isCurrent(before)) {
            fetch(then, effects);
            return;
          }
          if (!errorVerifier.isConfirmed(key, readNanos)) {
            scheduleRetry(then);
            return;
          }
          stopForSnapshotMismatch(position, key, effects);
        },
        now,
        out);
  }

  private void stopForSnapshotMismatch(LogPosition position, String key, Effects out) {
    stop();
    out.stop(
        StopReason.BUCKET_MISMATCH,
        "the local snapshot at slot "
            + position.slot()
            + " does not match "
            + key
            + ". Either the data directory belongs to another log, or the bucket has "
            + "lost objects. If the bucket is correct, move this replica's data "
            + "directory aside and restart. Otherwise restore the bucket's latest state, "
            + "or run 'quorate admin rebuild'");
  }
}
