// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.layout.LeaderId;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPartCodec;
import io.quorate.s3.request.GroupObjects;
import io.quorate.s3.request.GroupObjects.StoredRoot;
import java.io.IOException;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A log that is about to be created, by a restore or a backend switch. It exists only once its root
 * manifest is stored, so an earlier failure leaves only unreferenced objects behind.
 *
 * @param previous the root manifest that the log replaces, or null if there is none
 * @param leader the initial leader, whose random run ID makes the keys of an upload unique
 * @param nonces a source of random values
 */
record NewLog(
    GroupObjects group,
    @Nullable StoredRoot previous,
    UUID id,
    LeaderId leader,
    Supplier<UUID> nonces) {
  /** The source of the initial snapshot. */
  interface Content {
    /** Writes the snapshot, and returns its reference with size and checksum. */
    SnapshotRef writeTo(PartsOutputStream parts) throws IOException;
  }

  /** The conditional write that creates the log. */
  interface RootWrite {
    /** Returns false if it is certain that no root manifest refers to the snapshot of this one. */
    boolean write(RootManifest root) throws IOException;
  }

  /** Returns the root manifest of a log without a snapshot. */
  RootManifest emptyRoot() {
    // The first leader sets the time, because this clock may be wrong.
    return RootManifest.initial(group.name(), id, nonces.get(), firstEpoch(1), leader, 0, 0);
  }

  /**
   * Starts above a retired log's last epoch, so that the keys of the two logs cannot collide. That
   * log may belong to an unrelated group with the same name and higher epochs.
   */
  private long firstEpoch(long epochMin) {
    return previous != null && previous.manifest().isRetired()
        ? Math.max(epochMin, previous.manifest().epoch() + 1)
        : epochMin;
  }

  /**
   * Uploads the initial snapshot, and then writes the root manifest. An unreferenced upload is
   * deleted on a best-effort basis. The leader's garbage collector later removes what remains.
   *
   * @param draft the snapshot, whose size and checksum need not be known yet
   * @return the result of {@code rootWrite}
   */
  boolean create(
      long epochMin, SnapshotRef draft, int partBytes, Content content, RootWrite rootWrite)
      throws IOException {
    ObjectKeys keys = group.keys();
    UUID writer = leader.runId();
    long nonce = writer.getLeastSignificantBits();
    var target =
        new SnapshotLocation(
            draft.slot(), draft.epoch(), nonce, draft.hash(), draft.lastIndex(), 0);
    var parts =
        new PartsOutputStream(
            group.store(),
            partBytes,
            (part, bytes) ->
                new ObjectRequest.Put(
                    keys.part(target, part),
                    SnapshotPartCodec.encode(id, writer, target, part, bytes)));
    boolean referenced = false;
    try {
      SnapshotRef snapshot = content.writeTo(parts);
      parts.close();
      if (parts.sizeBytes() != snapshot.sizeBytes()) {
        throw new IOException(
            "cannot upload %s: expected %s bytes, but got %s bytes"
                .formatted(snapshot, snapshot.sizeBytes(), parts.sizeBytes()));
      }
      var manifest = new SnapshotManifest(snapshot, partBytes);
      group.store().put(keys.manifest(target), manifest.encode(id, writer));
      RootManifest root =
          RootManifest.fromSnapshot(
              group.name(),
              id,
              nonces.get(),
              firstEpoch(epochMin),
              leader,
              manifest.location(nonce),
              snapshot.timeFloorNanos());
      // Keep the uploaded snapshot from now on, unless the store definitely rejects the root
      // manifest. A write that gets no response may still be executed later.
      referenced = true;
      referenced = rootWrite.write(root);
      return referenced;
    } finally {
      if (!referenced) {
        parts.discard(keys.manifest(target));
      }
    }
  }
}
