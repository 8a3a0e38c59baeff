// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectHeader;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Cleans up a log that was retired by a backend switch. It fences the log's last leader, and
 * deletes the entries, snapshots and registrations. It may run at any time after the root manifest
 * has been replaced by a tombstone, even if a later log already uses the same location.
 *
 * <p>Rule: Keep the fence marker that ends an epoch. The tombstone alone would not fence the
 * leader, because the leader acknowledges writes without reading the root manifest.
 */
final class RetiredLogCleaner {
  /**
   * An upper bound on the size of a fence marker. Any larger object in a listing of the log must be
   * an entry.
   */
  private static final int FENCE_MARKER_BYTES_MAX = 1024;

  private final BlockingObjectStoreClient blockingStore;
  private final ObjectKeys keys;
  private final RootManifest tombstone;

  RetiredLogCleaner(
      BlockingObjectStoreClient blockingStore, ObjectKeys keys, RootManifest tombstone) {
    this.blockingStore = blockingStore;
    this.keys = keys;
    this.tombstone = tombstone;
  }

  void run() throws IOException {
    Set<String> entries = findEntries();
    fenceLastEpoch(entries);
    blockingStore.deleteAll(entries);
    deleteSnapshots();
    for (ObjectResult.Item registration : blockingStore.list(keys.nodes())) {
      // A replica of a newer log may overwrite the registration between the check and the delete.
      // This is harmless, because a replica registers again if its registration is missing.
      if (belongsToLog(registration.key())) {
        blockingStore.delete(registration.key());
      }
    }
  }

  /**
   * Returns the keys of the retired log's entries. They are identified by epoch, because any newer
   * log at this location uses higher epochs.
   */
  private Set<String> findEntries() throws IOException {
    Set<String> entries = new TreeSet<>();
    List<String> possibleMarkers = new ArrayList<>();
    for (ObjectResult.Item item : blockingStore.list(keys.log())) {
      if (keys.parse(item.key()) instanceof ObjectKeys.ParsedKey.SlotKey slotKey
          && slotKey.epoch() <= tombstone.epoch()) {
        if (item.sizeBytes() > FENCE_MARKER_BYTES_MAX) {
          entries.add(item.key());
        } else {
          possibleMarkers.add(item.key());
        }
      }
    }
    blockingStore.getEach(
        possibleMarkers,
        (key, object) -> {
          if (isEntry(key, object)) {
            entries.add(key);
          }
        });
    return entries;
  }

  /**
   * Writes a fence marker to the first free slot of the last epoch. The keys of any entries found
   * while searching for that slot are added to {@code entries}.
   */
  private void fenceLastEpoch(Set<String> entries) throws IOException {
    for (long slot = Math.max(tombstone.openSegment().start(), tombstone.truncateSlot());
        ;
        slot++) {
      String key = keys.slot(tombstone.epoch(), slot);
      if (entries.contains(key)) {
        continue;
      }
      var marker =
          new LogObject.FenceMarker(
              tombstone.epoch(),
              slot,
              tombstone.nonce(),
              tombstone.version(),
              LogObject.FenceReason.TAKEOVER,
              tombstone.timeFloorNanos());
      // Stop once the fence marker is written. Also stop if the slot no longer holds an entry,
      // which means that another cleaner has already fenced the epoch.
      if (blockingStore.create(key, marker.encode(tombstone.group()))
          || !isEntry(key, blockingStore.get(key))) {
        return;
      }
      entries.add(key);
    }
  }

  /**
   * Deletes the retired log's snapshots, including incomplete ones. A key does not show which log a
   * snapshot belongs to, so one object header of each snapshot is read.
   */
  private void deleteSnapshots() throws IOException {
    Map<String, List<String>> directories = new TreeMap<>();
    for (ObjectResult.Item item : blockingStore.list(keys.snapshots())) {
      String directory = item.key().substring(0, item.key().lastIndexOf('/'));
      directories.computeIfAbsent(directory, unused -> new ArrayList<>()).add(item.key());
    }
    for (List<String> objects : directories.values()) {
      // Check the first key, which is normally the manifest and is cheaper to read than a part.
      if (belongsToLog(Collections.min(objects))) {
        blockingStore.deleteAll(objects);
      }
    }
  }

  private boolean belongsToLog(String key) throws IOException {
    ObjectHeader header = tryDecodeHeader(key, blockingStore.get(key));
    return header != null && header.group().equals(tombstone.group());
  }

  private static boolean isEntry(String key, byte @Nullable [] object) {
    ObjectHeader header = tryDecodeHeader(key, object);
    return header != null && header.kind() == ObjectHeader.ObjectType.DATA;
  }

  private static @Nullable ObjectHeader tryDecodeHeader(String key, byte @Nullable [] object) {
    try {
      return object == null ? null : ObjectHeader.decode(key, object);
    } catch (CorruptObjectException e) {
      return null; // Keep objects that cannot be identified.
    }
  }
}
