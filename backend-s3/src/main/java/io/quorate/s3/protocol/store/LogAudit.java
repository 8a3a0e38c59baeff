// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.EpochSlotRange;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectHeader;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the bucket still holds the whole history: a current root, a snapshot, and every
 * committed entry after it. Otherwise it halts the replica.
 *
 * <p>A listing only raises a suspicion, because it races with writes and cleanup. An object counts
 * as lost if a GET misses it after it was known to exist, and the root is unchanged after that GET.
 *
 * <p>Rule: Audit the log before fencing or sweeping it. Rule: Confirm a fault before halting.
 */
public final class LogAudit {
  private interface ObjectHandler {
    void accept(byte @Nullable [] object, Now now, Effects out);
  }

  private final StoreContext store;
  private final RootManifestCache rootCache;
  private final ObjectKeys keys;
  private final BooleanSupplier stillNeeded;
  private final TimerQueue.Action onPassed;
  private final BucketListing listing;
  private final FatalErrorVerifier errorVerifier = new FatalErrorVerifier();

  private RootManifest root;
  private long commitSlot;

  /** The problem of a damaged snapshot, which is fatal only if no other objects replace it. */
  private @Nullable String snapshotProblem;

  /** Creates an idle audit. */
  public LogAudit(StoreContext store, BooleanSupplier stillNeeded, TimerQueue.Action onPassed) {
    this.store = store;
    this.rootCache = store.rootCache();
    this.keys = store.context().keys();
    this.stillNeeded = stillNeeded;
    this.onPassed = onPassed;
    this.listing =
        new BucketListing(store.requests(), stillNeeded, (listed, now, out) -> onListed(now, out));
    this.root = rootCache.requireRoot();
  }

  /** Returns the log objects and snapshots that the last audit found. */
  public BucketListing listing() {
    return listing;
  }

  /** Starts an audit. The previous one must have ended. */
  public void start(Now now, Effects out) {
    if (stillNeeded.getAsBoolean()) {
      root = rootCache.requireRoot();
      commitSlot = rootCache.knownCommitSlot();
      snapshotProblem = null;
      listing.load(List.of(keys.log(), keys.snapshots()), now, out);
    }
  }

  private void onListed(Now now, Effects out) {
    if (rootCache.peerEpoch() > root.epoch()) {
      suspectRollback("a peer has seen epoch " + rootCache.peerEpoch(), now, out);
      return;
    }
    List<ObjectKeys.ParsedKey.SlotKey> witnesses = new ArrayList<>();
    long next = commitSlot + 1;
    for (ObjectResult.Item item : listing.under(keys.log())) {
      if (keys.parse(item.key()) instanceof ObjectKeys.ParsedKey.SlotKey key) {
        boolean entry = listing.hasEntry(item.key());
        if (key.epoch() == root.epoch() && entry && key.slot() == next) {
          next++;
        } else if (key.epoch() > root.epoch()
            || (key.epoch() == root.epoch()
                && key.slot() > next
                && (entry || !listing.contains(keys.slot(key.epoch(), key.slot() - 1))))) {
          witnesses.add(key);
        }
      }
    }
    // A snapshot proves that its slot was committed, even if the root does not reference it.
    List<ObjectResult.Item> snapshots = listing.under(keys.snapshots());
    String last = snapshots.isEmpty() ? "" : snapshots.getLast().key();
    if (keys.parse(last) instanceof ObjectKeys.ParsedKey.SnapshotKey key && key.slot() >= next) {
      get(
          last,
          (object, then, effects) -> {
            if (object != null && belongsToLog(last, object)) {
              commitSlot = key.slot();
            }
            readLastWitness(witnesses, then, effects);
          },
          now,
          out);
    } else {
      readLastWitness(witnesses, now, out);
    }
  }

  /** Reads the last valid object that follows a gap or belongs to a later epoch. */
  private void readLastWitness(List<ObjectKeys.ParsedKey.SlotKey> witnesses, Now now, Effects out) {
    if (witnesses.isEmpty()) {
      checkSnapshot(root.snapshot(), now, out);
      return;
    }
    ObjectKeys.ParsedKey.SlotKey last = witnesses.removeLast();
    String key = keys.slot(last.epoch(), last.slot());
    get(
        key,
        (object, then, effects) -> {
          LogObject witness = decode(last.epoch(), last.slot(), object);
          if (witness != null && witness.epoch() > root.epoch()) {
            suspectRollback(key + " exists", then, effects);
          } else if (witness instanceof LogObject.Data data) {
            commitSlot = Math.max(commitSlot, data.committedSlot());
            checkSnapshot(root.snapshot(), then, effects);
          } else if (witness instanceof LogObject.FenceMarker marker) {
            commitSlot = Math.max(commitSlot, marker.committedSlot());
            readLastWitness(witnesses, then, effects);
          } else if (errorVerifier.isConfirmed(keys.log(), then.monotonicNanos())) {
            readLastWitness(witnesses, then, effects);
          } else {
            retry(then);
          }
        },
        now,
        out);
  }

  /** Finds the newest complete snapshot, and then checks the entries after it. */
  private void checkSnapshot(@Nullable SnapshotLocation snapshot, Now now, Effects out) {
    if (snapshot == null) {
      checkEntries(1, now, out);
      return;
    }
    String key = keys.manifest(snapshot);
    get(
        key,
        (object, then, effects) -> {
          if (object == null) {
            skipSnapshot(snapshot, missing(key), then, effects);
            return;
          }
          try {
            int parts = SnapshotManifest.decode(key, root.group(), snapshot, object).partCount();
            checkParts(snapshot, parts - 1, then, effects);
          } catch (CorruptObjectException e) {
            skipSnapshot(snapshot, String.valueOf(e.getMessage()), then, effects);
          }
        },
        now,
        out);
  }

  private void checkParts(SnapshotLocation snapshot, int lastPart, Now now, Effects out) {
    char zeroDigit = keys.zeroDigitOf(snapshot, listing.under(keys.snapshot(snapshot)));
    for (int part = lastPart; part >= 0; part--) {
      String key = keys.part(snapshot, part, zeroDigit);
      if (!listing.contains(key)) {
        int next = part - 1;
        get(
            key,
            (object, then, effects) -> {
              if (object == null) {
                skipSnapshot(snapshot, missing(key), then, effects);
              } else {
                checkParts(snapshot, next, then, effects);
              }
            },
            now,
            out);
        return;
      }
    }
    checkEntries(snapshot.slot() + 1, now, out);
  }

  private void skipSnapshot(SnapshotLocation snapshot, String problem, Now now, Effects out) {
    boolean newest = snapshot.equals(root.snapshot());
    if (newest) {
      snapshotProblem = problem;
    }
    checkSnapshot(newest ? root.previousSnapshot() : null, now, out);
  }

  private void checkEntries(long from, Now now, Effects out) {
    for (long next = from; next <= commitSlot; next++) {
      long slot = next;
      EpochSlotRange segment = root.segmentOf(slot);
      if (segment == null || slot < root.truncateSlot()) {
        suspect(
            StopReason.BUCKET_DAMAGED,
            snapshotProblem + ", and no other snapshot is complete",
            now,
            out);
        return;
      }
      String key = keys.slot(segment.epoch(), slot);
      if (!listing.hasEntry(key)) {
        get(
            key,
            (object, then, effects) -> {
              if (decode(segment.epoch(), slot, object) instanceof LogObject.Data) {
                checkEntries(slot + 1, then, effects);
              } else {
                String problem =
                    object == null ? missing(key) : "object " + key + " was overwritten";
                suspect(
                    StopReason.BUCKET_DAMAGED,
                    problem + ", but its entry was committed",
                    then,
                    effects);
              }
            },
            now,
            out);
        return;
      }
    }
    errorVerifier.reset();
    warnOfRedundantLoss(now, out);
    onPassed.run(now, out);
  }

  /** Reports a lost object that the history does not depend on. */
  private void warnOfRedundantLoss(Now now, Effects out) {
    String problem = snapshotProblem != null ? snapshotProblem : findRedundantLoss();
    RootManifest audited = root;
    if (problem != null) {
      store
          .reader()
          .read(
              (sentNanos, then, effects) -> {
                if (rootCache.isCurrent(audited)) {
                  effects.trace(
                      Trace.warning(
                          problem
                              + ". No write is lost. Check the bucket's lifecycle rules and cleanup"
                              + " scripts"));
                }
              },
              now,
              out);
    }
  }

  private @Nullable String findRedundantLoss() {
    List<String> expected = new ArrayList<>();
    root.history().forEach(ended -> expected.add(keys.slot(ended.epoch(), ended.end())));
    SnapshotLocation previous = root.previousSnapshot();
    if (previous != null) {
      expected.add(keys.manifest(previous));
    }
    SnapshotLocation newest = root.snapshot();
    for (long slot = root.truncateSlot(); newest != null && slot <= newest.slot(); slot++) {
      EpochSlotRange segment = root.segmentOf(slot);
      if (segment != null) {
        expected.add(keys.slot(segment.epoch(), slot));
      }
    }
    expected.removeIf(listing::contains);
    return expected.isEmpty() ? null : missing(expected.getFirst());
  }

  private void suspectRollback(String evidence, Now now, Effects out) {
    suspect(
        StopReason.BUCKET_MISMATCH,
        keys.root() + " was rolled back to epoch " + root.epoch() + ", but " + evidence,
        now,
        out);
  }

  private void suspect(StopReason reason, String problem, Now now, Effects out) {
    store
        .reader()
        .read(
            (sentNanos, then, effects) -> {
              if (!stillNeeded.getAsBoolean() || !rootCache.isCurrent(root)) {
                errorVerifier.reset();
                start(then, effects);
              } else if (errorVerifier.isConfirmed(keys.log(), now.monotonicNanos())) {
                effects.stop(reason, problem + FatalErrorVerifier.RECOVERY_HINT);
              } else {
                store.requests().recordError(problem, effects);
                retry(then);
              }
            },
            now,
            out);
  }

  private void retry(Now now) {
    long backoffNanos = store.requests().backoffNanos(errorVerifier.observationCount());
    store.timers().scheduleAt(now.monotonicNanos() + backoffNanos, this::start);
  }

  private void get(String key, ObjectHandler handler, Now now, Effects out) {
    store
        .requests()
        .sendWithRetries(
            new ObjectRequest.Get(key, null),
            stillNeeded,
            (result, sentNanos, then, effects) ->
                handler.accept(
                    result instanceof ObjectResult.Found found ? found.bytes() : null,
                    then,
                    effects),
            now,
            out);
  }

  /** Returns null if the object is missing, is corrupt or belongs to another log. */
  private @Nullable LogObject decode(long epoch, long slot, byte @Nullable [] object) {
    try {
      return object == null
          ? null
          : LogObject.decode(keys.slot(epoch, slot), root.group(), epoch, slot, object);
    } catch (CorruptObjectException e) {
      return null;
    }
  }

  private boolean belongsToLog(String key, byte[] object) {
    try {
      return ObjectHeader.decode(key, object).group().equals(root.group());
    } catch (CorruptObjectException e) {
      return false;
    }
  }

  private static String missing(String key) {
    return "object " + key + " is missing";
  }
}
