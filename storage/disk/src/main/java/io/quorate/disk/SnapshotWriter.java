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
 * Writes the stream of a snapshot into a file that nobody lists yet, block by block.
 *
 * <p>It syncs every few blocks: one sync of a large file at the end would hold up those of the log
 * for as long as it takes, because a file system commits them together.
 */
final class SnapshotWriter extends OutputStream {
  private static final int BLOCKS_PER_SYNC = 8;

  /** Which part of what commands leave alone a snapshot leaves alone, too: the log lives on it. */
  private static final int PART_KEPT = 4;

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

  /** Begins a file, or begins it anew. */
  static SnapshotWriter begin(Path path) throws IOException {
    RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
    file.setLength(0);
    return new SnapshotWriter(path, file);
  }

  /**
   * Goes on behind the whole blocks that are sound in a file left by an earlier process. Those that
   * the last of its syncs was for are written again: if it failed they may stand in memory alone,
   * and no later sync would write them.
   */
  static SnapshotWriter resume(Path path, long sizeBytes) throws IOException {
    return resume(path, new RandomAccessFile(path.toFile(), "rw"), sizeBytes);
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
    } catch (SnapshotFile.DamagedSnapshot ignored) {
      // Where the last process stopped, or what a power loss left of it: overwritten next.
    }
    long number = writer.blocks - sinceSync.size();
    for (byte[] block : sinceSync) {
      SnapshotFile.writeBlock(file, number++, block, block.length);
    }
    return writer;
  }

  /** Bytes of the stream so far. */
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
    if (space.free() - filled < space.kept() / PART_KEPT) {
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

  /** Ends the stream. Nothing more may be written. Returns the hash of all of it. */
  byte[] finish() throws IOException {
    if (filled > 0) {
      writeBlock();
    }
    return digest.digest();
  }

  /** Adds the manifest and gives the file its final name; all of it is durable on return. */
  void publish(SnapshotRef ref, Path finalPath) throws IOException {
    SnapshotFile.writeManifest(file, ref);
    file.getFD().sync();
    file.close();
    DurableFiles.rename(path, finalPath);
  }

  /** Closes the file as it is. */
  @Override
  public void close() throws IOException {
    file.close();
  }
}
