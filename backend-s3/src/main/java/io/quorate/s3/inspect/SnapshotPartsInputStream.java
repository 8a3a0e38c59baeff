// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.inspect;

import io.quorate.core.log.Checksums;
import io.quorate.core.snapshot.BlockInputStream;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPartCodec;
import io.quorate.s3.request.BlockingObjectStoreClient;
import io.quorate.s3.request.GroupObjects;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot from the bucket. Throws {@link CorruptSnapshot} if a part is missing or damaged.
 */
final class SnapshotPartsInputStream extends BlockInputStream {
  private final BlockingObjectStoreClient reader;
  private final ObjectKeys keys;
  private final UUID logId;
  private final SnapshotManifest manifest;
  private final SnapshotLocation location;
  private final char zeroDigit;
  private final MessageDigest digest = Checksums.sha256();
  private int part;

  SnapshotPartsInputStream(GroupObjects group, UUID logId, SnapshotManifest manifest, long nonce)
      throws IOException {
    this.reader = group.store();
    this.keys = group.keys();
    this.logId = logId;
    this.manifest = manifest;
    this.location = manifest.location(nonce);
    this.zeroDigit = keys.zeroDigitOf(location, reader.list(keys.snapshot(location)));
  }

  @Override
  protected byte @Nullable [] nextBlock() throws IOException {
    if (part == manifest.partCount()) {
      return null;
    }
    String key = keys.part(location, part, zeroDigit);
    try {
      byte[] bytes =
          SnapshotPartCodec.decode(key, logId, location, part, readRequired(reader, key));
      digest.update(bytes);
      part++;
      if (part == manifest.partCount()
          && !MessageDigest.isEqual(digest.digest(), manifest.snapshot().sha256())) {
        throw new CorruptObjectException(
            keys.manifest(location), "the parts do not match the size or SHA-256 in the manifest");
      }
      return bytes;
    } catch (CorruptObjectException e) {
      throw new CorruptSnapshot(String.valueOf(e.getMessage()));
    }
  }

  static byte[] readRequired(BlockingObjectStoreClient reader, String key)
      throws IOException, CorruptObjectException {
    byte[] object = reader.get(key);
    if (object == null) {
      throw new CorruptObjectException(key, "it is missing");
    }
    return object;
  }
}
