// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectHeader;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.ObjectKeys.ParsedKey.SlotKey;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Cleans up a log that was retired by a backend switch. It fences the log's last leader, and
 * deletes the entries, snapshots and registrations. It may run at any time after the root manifest
 * has been replaced by a tombstone, even if a later log already uses the same location.
 *
 * <p>Rule: Keep the fence marker that ends an epoch. The tombstone alone would not fence the
 * leader, because the leader acknowledges writes without reading the root manifest.
 */
record RetiredLogCleaner(
    BlockingObjectStoreClient blockingStore, ObjectKeys keys, RootManifest tombstone) {
  /**
   * An upper bound on the size of a fence marker. Any larger object in a listing of the log must be
   * an entry.
   */
  private static final int FENCE_MARKER_BYTES_MAX = 1024;

  private enum Owner {
    THIS_LOG,
    OTHER,
    UNKNOWN
  }

  /** Returns the prefixes of the snapshots that were kept because their log is unknown. */
  List<String> run() throws IOException {
    Map<String, SlotKey> damaged = new TreeMap<>();
    Set<String> entries = findEntries(damaged);
    fenceLastEpoch(entries, damaged.keySet());
    blockingStore.deleteAll(entries);
    // A damaged object may be an entry, whose data must go, or a fence marker, which must stay.
    for (var object : damaged.entrySet()) {
      SlotKey at = object.getValue();
      blockingStore.put(object.getKey(), fenceMarker(at.epoch(), at.slot()));
    }
    List<String> kept = deleteSnapshots();
    for (ObjectResult.Item registration : blockingStore.list(keys.nodes())) {
      // A replica of a newer log may overwrite the registration between the check and the delete.
      // This is harmless, because a replica registers again if its registration is missing.
      if (tombstone.group().equals(logOf(registration.key()))) {
        blockingStore.delete(registration.key());
      }
    }
    return kept;
  }

  /**
   * Returns the keys of the retired log's entries. They are identified by epoch, because any newer
   * log at this location uses higher epochs.
   *
   * @param damaged receives the objects that cannot be told from a fence marker
   */
  private Set<String> findEntries(Map<String, SlotKey> damaged) throws IOException {
    Set<String> entries = new TreeSet<>();
    Map<String, SlotKey> possibleMarkers = new TreeMap<>();
    for (ObjectResult.Item item : blockingStore.list(keys.log())) {
      if (keys.parse(item.key()) instanceof SlotKey slotKey
          && slotKey.epoch() <= tombstone.epoch()) {
        if (item.sizeBytes() > FENCE_MARKER_BYTES_MAX) {
          entries.add(item.key());
        } else {
          possibleMarkers.put(item.key(), slotKey);
        }
      }
    }
    blockingStore.getEach(
        possibleMarkers.keySet(),
        (key, object) -> {
          if (isEntry(key, object)) {
            entries.add(key);
          } else if (tryDecodeHeader(key, object) == null) {
            damaged.put(key, Objects.requireNonNull(possibleMarkers.get(key)));
          }
        });
    return entries;
  }

  /**
   * Writes a fence marker to the first free slot of the last epoch. The keys of any entries found
   * while searching for that slot are added to {@code entries}.
   */
  private void fenceLastEpoch(Set<String> entries, Set<String> damaged) throws IOException {
    for (long slot = Math.max(tombstone.openSegment().start(), tombstone.truncateSlot());
        ;
        slot++) {
      String key = keys.slot(tombstone.epoch(), slot);
      if (entries.contains(key) || damaged.contains(key)) {
        continue;
      }
      // Stop once the fence marker is written. Also stop if the slot no longer holds an entry,
      // which means that another cleaner has already fenced the epoch.
      if (blockingStore.create(key, fenceMarker(tombstone.epoch(), slot))
          || !isEntry(key, blockingStore.get(key))) {
        return;
      }
      entries.add(key);
    }
  }

  private byte[] fenceMarker(long epoch, long slot) {
    return new LogObject.FenceMarker(
            epoch,
            slot,
            tombstone.nonce(),
            tombstone.version(),
            LogObject.FenceReason.TAKEOVER,
            tombstone.timeFloorNanos())
        .encode(tombstone.group());
  }

  /**
   * Deletes the retired log's snapshots, including incomplete ones, and returns as {@link #run}.
   */
  private List<String> deleteSnapshots() throws IOException {
    Map<String, SortedSet<String>> directories = new TreeMap<>();
    for (ObjectResult.Item item : blockingStore.list(keys.snapshots())) {
      String directory = item.key().substring(0, item.key().lastIndexOf('/') + 1);
      directories.computeIfAbsent(directory, _ -> new TreeSet<>()).add(item.key());
    }
    List<String> kept = new ArrayList<>();
    for (var snapshot : directories.entrySet()) {
      Owner owner = ownerOf(snapshot.getValue());
      if (owner == Owner.THIS_LOG) {
        blockingStore.deleteAll(snapshot.getValue());
      } else if (owner == Owner.UNKNOWN) {
        kept.add(snapshot.getKey());
      }
    }
    return kept;
  }

  /**
   * A key does not show which log a snapshot belongs to, so its objects are read until one is
   * intact. The first is normally the manifest, which is cheaper to read than a part.
   */
  private Owner ownerOf(SortedSet<String> objects) throws IOException {
    Owner owner = Owner.OTHER;
    for (String key : objects) {
      if (keys.parse(key) instanceof ObjectKeys.ParsedKey.SnapshotKey snapshot) {
        byte[] object = blockingStore.get(key);
        ObjectHeader header = tryDecodeHeader(key, object);
        if (header != null) {
          return header.group().equals(tombstone.group()) ? Owner.THIS_LOG : Owner.OTHER;
        }
        if (snapshot.belongsTo(tombstone.snapshot())
            || snapshot.belongsTo(tombstone.previousSnapshot())) {
          return Owner.THIS_LOG;
        }
        if (object != null) {
          owner = Owner.UNKNOWN;
        }
      }
    }
    return owner;
  }

  private @Nullable UUID logOf(String key) throws IOException {
    ObjectHeader header = tryDecodeHeader(key, blockingStore.get(key));
    return header == null ? null : header.group();
  }

  private static boolean isEntry(String key, byte @Nullable [] object) {
    ObjectHeader header = tryDecodeHeader(key, object);
    return header != null && header.kind() == ObjectHeader.ObjectType.DATA;
  }

  private static @Nullable ObjectHeader tryDecodeHeader(String key, byte @Nullable [] object) {
    try {
      return object == null ? null : ObjectHeader.decode(key, object);
    } catch (CorruptObjectException e) {
      return null;
    }
  }
}
