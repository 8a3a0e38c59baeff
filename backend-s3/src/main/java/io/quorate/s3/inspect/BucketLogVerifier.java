// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.inspect;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.EpochSlotRange;
import io.quorate.s3.layout.FencedEpoch;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.request.GroupObjects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the log from the truncation watermark to its end: every object is intact, every entry
 * carries its predecessor's hash, and every past epoch ends with a fence marker. It also counts the
 * objects under the log prefix that are not part of the log.
 */
final class BucketLogVerifier {

  private static final long HOUR_NANOS = 3_600_000_000_000L;

  private final RootManifest root;
  private final ObjectKeys keys;
  private final GroupObjects group;
  private final Findings findings;
  private final long hourAgoNanos;
  private final Consumer<Entry> visitor;
  private @Nullable ChainHash lastHash;
  private long entries;
  private long bytes;
  private long end;

  BucketLogVerifier(
      GroupObjects group,
      RootManifest root,
      Findings findings,
      long nowNanos,
      Consumer<Entry> visitor) {
    this.visitor = visitor;
    this.root = root;
    this.keys = group.keys();
    this.group = group;
    this.findings = findings;
    this.hourAgoNanos = nowNanos - HOUR_NANOS;
  }

  void verify() throws IOException {
    SnapshotLocation base = snapshotAt(root.truncateSlot() - 1);
    lastHash = base == null ? null : base.hash();
    for (EpochSlotRange segment : root.segments()) {
      verify(segment);
    }
    findings.fact("entries", entries + " (" + bytes + " bytes)");
    findings.fact("last slot", end - 1);
    for (FencedEpoch fenced : root.history()) {
      verifyFenceMarker(fenced);
    }
    classifyOtherObjects();
  }

  /** Returns the retained snapshot that ends at a slot, or null if there is none. */
  private @Nullable SnapshotLocation snapshotAt(long slot) {
    for (SnapshotLocation location : Arrays.asList(root.snapshot(), root.previousSnapshot())) {
      if (location != null && location.slot() == slot) {
        return location;
      }
    }
    return null;
  }

  private void verify(EpochSlotRange segment) throws IOException {
    end = Math.max(segment.start(), root.truncateSlot());
    if (end == segment.start()) {
      ChainHash reached = lastHash;
      if (reached != null && !reached.equals(segment.parent())) {
        findings.damage(
            "%s: the parent hash of %s does not match the preceding slot %s (expected %s)"
                .formatted(keys.root(), segment, end - 1, reached));
      }
      lastHash = segment.parent();
    }
    group
        .store()
        .getInOrder(
            LongStream.range(end, segment.isOpen() ? Long.MAX_VALUE : segment.end())
                .mapToObj(slot -> keys.slot(segment.epoch(), slot)),
            (key, object) -> verifyNextSlot(segment, key, object));
  }

  /** Verifies the object in slot {@link #end}. Returns false if the log ends before that slot. */
  private boolean verifyNextSlot(EpochSlotRange segment, String key, byte @Nullable [] object) {
    bytes += object == null ? 0 : object.length;
    LogObject stored = decode(key, object);
    if (object == null) {
      if (segment.isOpen()) {
        return false;
      }
      findings.damage("object " + key + " is missing, but slot " + end + " is part of the log");
    } else if (stored instanceof LogObject.FenceMarker marker) {
      if (segment.isOpen()) {
        findings.note(
            "epoch %s is fenced at slot %s, and no replica has taken over yet"
                .formatted(segment.epoch(), marker.slot()));
        countIfRecent(marker.timeNanos());
        return false;
      }
      findings.damage(
          "object %s is a fence marker, but the root expects log entries up to slot %s of epoch %s"
              .formatted(key, segment.end() - 1, segment.epoch()));
    }
    if (stored instanceof LogObject.Data data) {
      verifyEntry(key, data.entry());
    } else {
      lastHash = null;
    }
    end++;
    return true;
  }

  /** Returns null if the object is missing or damaged, and reports the latter. */
  private @Nullable LogObject decode(String key, byte @Nullable [] object) {
    try {
      return object == null ? null : group.decodeSlot(key, root.group(), object);
    } catch (CorruptObjectException e) {
      findings.damage(String.valueOf(e.getMessage()));
      return null;
    }
  }

  private void verifyEntry(String key, Entry entry) {
    visitor.accept(entry);
    entries++;
    countIfRecent(entry.timeNanos());
    ChainHash before = lastHash;
    if (before != null && !before.equals(entry.parentHash())) {
      findings.damage(
          "object %s does not link to the previous slot: its parent hash is %s, expected %s"
              .formatted(key, entry.parentHash(), before));
    }
    lastHash = entry.hash();
    SnapshotLocation location = snapshotAt(entry.slot());
    if (location != null && !location.hash().equals(entry.hash())) {
      findings.damage(
          "snapshot %s ends with hash %s, but object %s has hash %s"
              .formatted(location.directoryName(), location.hash(), key, entry.hash()));
    }
  }

  private void countIfRecent(long timeNanos) {
    if (timeNanos >= hourAgoNanos) {
      findings.incrementCreatedLastHour();
    }
  }

  private void verifyFenceMarker(FencedEpoch fenced) throws IOException {
    String key = keys.slot(fenced.epoch(), fenced.end());
    byte[] object = group.store().get(key);
    LogObject stored = decode(key, object);
    if (object == null) {
      findings.damage(
          "object %s is missing: expected the fence marker at the end of epoch %s"
              .formatted(key, fenced.epoch()));
    } else if (stored instanceof LogObject.FenceMarker marker) {
      countIfRecent(marker.timeNanos());
    } else if (stored != null) {
      findings.damage(
          "object "
              + key
              + " is a log entry, but the root manifest expects the fence marker that ends its"
              + " epoch");
    }
  }

  /**
   * Classifies the listed objects that are not part of the log. A listing may be incomplete, so an
   * unlisted object may still exist.
   */
  private void classifyOtherObjects() throws IOException {
    long orphans = 0;
    Set<Long> fencedEarly = new HashSet<>();
    long leftovers = 0;
    long fromUnlistedEpochs = 0;
    long unrecognized = 0;
    List<Long> afterEnd = new ArrayList<>();
    for (ObjectResult.Item item : group.store().list(keys.log())) {
      if (!(keys.parse(item.key()) instanceof ObjectKeys.ParsedKey.SlotKey slotKey)) {
        unrecognized++;
        continue;
      }
      FencedEpoch fenced = root.endOf(slotKey.epoch());
      if (slotKey.epoch() > root.epoch()) {
        findings.damage(
            ("object %s has epoch %s, but the root manifest has epoch %s. The root"
                    + " manifest was rolled back")
                .formatted(item.key(), slotKey.epoch(), root.epoch()));
      } else if (slotKey.epoch() == root.epoch()) {
        if (slotKey.slot() > end) {
          afterEnd.add(slotKey.slot());
        }
      } else if (fenced != null && slotKey.slot() > fenced.end()) {
        orphans++;
        if (!fencedEarly.contains(fenced.epoch())
            && committedBefore(fenced.epoch(), slotKey.slot()) >= fenced.end()) {
          fencedEarly.add(fenced.epoch());
          findings.damage(
              "object %s is a fence marker, but %s shows that it replaced a committed entry"
                  .formatted(keys.slot(fenced.epoch(), fenced.end()), item.key()));
        }
      } else if (fenced == null) {
        fromUnlistedEpochs++;
      } else if (slotKey.slot() < root.truncateSlot() && slotKey.slot() < fenced.end()) {
        leftovers++;
      }
    }
    findings.fact("seals", root.history().size());
    findings.note(
        orphans,
        "orphans: objects written after their epoch's fence marker, which are not part of the log");
    findings.note(leftovers, "objects below the truncation watermark, waiting to be deleted");
    findings.note(
        fromUnlistedEpochs, "objects from epochs that are no longer listed in the root manifest");
    findings.note(unrecognized, "unrecognized keys under " + keys.log());
    checkGap(afterEnd);
  }

  /**
   * Checks whether the first missing slot is a gap rather than the end of the log. Entries shortly
   * after it may be in-flight or unacknowledged writes. An entry that was written after the slot
   * was committed means that an object was lost, unless the leader has written the missing slot
   * since the scan.
   */
  private void checkGap(List<Long> afterEnd) throws IOException {
    SnapshotLocation snapshot = root.snapshot();
    String key = keys.slot(root.epoch(), end);
    if (snapshot != null && snapshot.slot() >= end && end >= root.truncateSlot()) {
      findings.damage(
          "object %s is missing, but a snapshot covers the log up to slot %s"
              .formatted(key, snapshot.slot()));
      return;
    }
    for (long slot : afterEnd) {
      if (committedBefore(root.epoch(), slot) >= end) {
        // The leader stored the missing slot before it sent this entry, so a new read is
        // conclusive.
        if (committedBefore(root.epoch(), end) >= 0) {
          findings.note(
              "entries after slot %s were written during the inspection and were not verified"
                  .formatted(end - 1));
          return;
        }
        findings.damage(
            "object %s is missing, which leaves a gap in the log before slot %s"
                .formatted(key, slot));
        return;
      }
    }
    findings.note(
        afterEnd.size(),
        "objects after slot " + end + ", where the log ends (in-flight writes or orphans)");
  }

  /** Returns the slot that an entry proves to be committed, or -1 if there is no such entry. */
  private long committedBefore(long epoch, long slot) throws IOException {
    String key = keys.slot(epoch, slot);
    return decode(key, group.store().get(key)) instanceof LogObject.Data data
        ? data.committedSlot()
        : -1;
  }
}
