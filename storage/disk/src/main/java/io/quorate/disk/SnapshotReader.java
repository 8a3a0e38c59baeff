// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.Checksums;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.snapshot.BlockInputStream;
import io.quorate.disk.files.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot, verifying each block before returning any of it and the overall hash at the
 * end. Reading continues to work if the file is deleted concurrently.
 */
final class SnapshotReader extends BlockInputStream {
  private final Path path;
  private final RandomAccessFile file;
  private final SnapshotRef snapshot;
  private final Runnable onEnd;
  private final Consumer<IOException> onDamage;
  private final MessageDigest digest = Checksums.sha256();
  private long nextBlock;
  private boolean ended;

  SnapshotReader(Path path, SnapshotRef snapshot, Runnable onEnd, Consumer<IOException> onDamage)
      throws IOException {
    this.path = path;
    this.onEnd = onEnd;
    this.onDamage = onDamage;
    this.snapshot = snapshot;
    this.file = DurableFiles.open(path, "r");
  }

  @Override
  protected byte @Nullable [] nextBlock() throws IOException {
    try {
      return readBlock();
    } catch (SnapshotFile.CorruptSnapshotException e) {
      // Notify the listener only of corruption, because a reported snapshot gets deleted. Other
      // read errors may be transient.
      onDamage.accept(e);
      throw e;
    }
  }

  private byte @Nullable [] readBlock() throws IOException {
    if (ended) {
      return null;
    }
    if (nextBlock == SnapshotFile.blocksOf(snapshot.sizeBytes())) {
      if (!Arrays.equals(digest.digest(), snapshot.sha256())) {
        throw new SnapshotFile.CorruptSnapshotException(
            "hash mismatch for " + snapshot + " in " + path);
      }
      ended = true;
      onEnd.run();
      return null;
    }
    byte[] block = SnapshotFile.readBlock(file, path, nextBlock, snapshot.sizeBytes());
    nextBlock++;
    digest.update(block);
    return block;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
