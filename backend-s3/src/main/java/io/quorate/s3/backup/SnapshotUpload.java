// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPartCodec;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Uploads the initial snapshot of a new log. Each upload uses unique object keys. */
final class SnapshotUpload {
  private final BlockingObjectStoreClient blockingStore;
  private final ObjectKeys keys;
  private final UUID group;
  private final UUID writer;
  private final int partBytes;
  private final SnapshotLocation location;
  private final PartsOutputStream parts;

  /**
   * Prepares an upload.
   *
   * @param writer a random ID, which also makes the keys unique
   * @param draft the snapshot, whose size and checksum need not be known yet
   */
  SnapshotUpload(
      BlockingObjectStoreClient blockingStore,
      ObjectKeys keys,
      UUID group,
      UUID writer,
      SnapshotRef draft,
      int partBytes) {
    this.blockingStore = blockingStore;
    this.keys = keys;
    this.group = group;
    this.writer = writer;
    this.partBytes = partBytes;
    this.location =
        new SnapshotLocation(
            draft.slot(),
            draft.epoch(),
            writer.getLeastSignificantBits(),
            draft.hash(),
            draft.lastIndex(),
            0);
    this.parts =
        new PartsOutputStream(
            blockingStore,
            partBytes,
            (part, bytes) ->
                new ObjectRequest.Put(
                    keys.part(location, part),
                    SnapshotPartCodec.encode(group, writer, location, part, bytes)));
  }

  /** Returns the stream that receives the content of the snapshot. */
  PartsOutputStream content() {
    return parts;
  }

  /** Waits until all parts are stored, writes the manifest and returns the snapshot's location. */
  SnapshotLocation complete(SnapshotRef snapshot) throws IOException {
    parts.close();
    if (parts.sizeBytes() != snapshot.sizeBytes()) {
      throw new IOException(
          "cannot upload "
              + snapshot
              + ": expected "
              + snapshot.sizeBytes()
              + " bytes, but got "
              + parts.sizeBytes()
              + " bytes");
    }
    SnapshotManifest manifest = new SnapshotManifest(snapshot, partBytes);
    blockingStore.put(keys.manifest(location), manifest.encode(group, writer));
    return manifest.location(location.nonce());
  }

  /**
   * Deletes the uploaded objects on a best-effort basis. The leader's garbage collector later
   * removes any that remain.
   */
  void discard() {
    parts.awaitUploads();
    BlockingObjectStoreClient.cleanUp(() -> {
      List<String> written = new ArrayList<>(List.of(keys.manifest(location)));
      for (int part = 0; part < parts.parts(); part++) {
        written.add(keys.part(location, part));
      }
      blockingStore.deleteAll(written);
    });
  }
}
