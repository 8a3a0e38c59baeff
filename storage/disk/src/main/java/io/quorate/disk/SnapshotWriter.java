// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.Checksums;
import io.quorate.core.log.SnapshotRef;
import io.quorate.disk.files.DiskSpace;
import io.quorate.disk.files.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a snapshot to a temporary file, block by block.
 *
 * <p>The file is synced every few blocks. One large sync at the end would stall the log's syncs,
 * because the file system commits them together.
 */
final class SnapshotWriter extends OutputStream {
  private static final int BLOCKS_PER_SYNC = 8;

  /**
   * A snapshot must leave {@code 1 / RESERVE_DIVISOR} of the reserved disk space free for the log.
   */
  private static final int RESERVE_DIVISOR = 4;

  private final Path path;
  private final RandomAccessFile file;
  private final MessageDigest digest = Checksums.sha256();
  private final DiskSpace space;
  private final byte[] block = new byte[SnapshotFile.BLOCK_BYTES];
  private int filled;
  private long blocks;

  private SnapshotWriter(Path path, RandomAccessFile file) {
    this.path = path;
    this.file = file;
    this.space = new DiskSpace(path);
  }

  /** Creates the file, or truncates it if it exists. */
  static SnapshotWriter begin(Path path) throws IOException {
    RandomAccessFile file = DurableFiles.open(path, "rw");
    file.setLength(0);
    return new SnapshotWriter(path, file);
  }

  /**
   * Reopens a partial file that an earlier process left behind, and continues after its last valid
   * full block. The most recent blocks are written again. If their sync had failed, they may exist
   * only in the page cache, and no later sync would write them to disk.
   */
  static SnapshotWriter resume(Path path, long sizeBytes) throws IOException {
    return resume(path, DurableFiles.open(path, "rw"), sizeBytes);
  }

  static SnapshotWriter resume(Path path, RandomAccessFile file, long sizeBytes)
      throws IOException {
    SnapshotWriter writer = new SnapshotWriter(path, file);
    List<byte[]> sinceSync = new ArrayList<>();
    try {
      while ((writer.blocks + 1) * SnapshotFile.BLOCK_BYTES <= sizeBytes) {
        byte[] block = SnapshotFile.readBlock(file, path, writer.blocks, sizeBytes);
        writer.digest.update(block);
        if (writer.blocks % BLOCKS_PER_SYNC == 0) {
          sinceSync.clear();
        }
        sinceSync.add(block);
        writer.blocks++;
      }
    } catch (SnapshotFile.CorruptSnapshotException ignored) {
      // This block is incomplete because of a crash or a power loss, so resume writing here.
    }
    long number = writer.blocks - sinceSync.size();
    for (byte[] block : sinceSync) {
      SnapshotFile.writeBlock(file, number++, block, block.length);
    }
    return writer;
  }

  /** Returns the number of data bytes written so far. */
  long position() {
    return blocks * SnapshotFile.BLOCK_BYTES + filled;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int at = offset;
    int left = length;
    while (left > 0) {
      int piece = Math.min(left, block.length - filled);
      System.arraycopy(bytes, at, block, filled, piece);
      filled += piece;
      at += piece;
      left -= piece;
      if (filled == block.length) {
        writeBlock();
      }
    }
  }

  private void writeBlock() throws IOException {
    if (space.freeBytes() - filled < space.reservedBytes() / RESERVE_DIVISOR) {
      throw new IOException("No space left for a snapshot");
    }
    SnapshotFile.writeBlock(file, blocks, block, filled);
    digest.update(block, 0, filled);
    blocks++;
    filled = 0;
    if (blocks % BLOCKS_PER_SYNC == 0) {
      file.getFD().sync();
    }
  }

  /** Ends the stream and returns its hash. No further writes are allowed. */
  byte[] finish() throws IOException {
    if (filled > 0) {
      writeBlock();
    }
    return digest.digest();
  }

  /** Appends the manifest and renames the file to its final name. Both are durable on return. */
  void publish(SnapshotRef ref, Path finalPath) throws IOException {
    SnapshotFile.writeManifest(file, ref);
    file.getFD().sync();
    file.close();
    DurableFiles.rename(path, finalPath);
  }

  /** Closes the file without flushing or publishing it. */
  @Override
  public void close() throws IOException {
    file.close();
  }
}
