// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.SnapshotRef;
import io.quorate.disk.files.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * The snapshot file format: the data in blocks, followed by the manifest. A snapshot is published
 * by one rename and removed by one delete, so the directory is the only record of which snapshots
 * exist.
 *
 * <pre>
 * block      4 bytes length, 4 bytes CRC32C of number and content, content: 1 MiB, the last shorter
 * …
 * manifest   format, id, slot, epoch, hash, last index, time floor, configuration, size, SHA-256
 * trailer    4 bytes length of the manifest, 4 bytes CRC32C of it, "QRTSNAP1"
 * </pre>
 */
final class SnapshotFile {
  /** The number of data bytes in each block except the last. */
  static final int BLOCK_BYTES = 1 << 20;

  /** Size of the length and checksum fields that precede each block. */
  static final int BLOCK_HEADER_BYTES = 8;

  private static final int FORMAT = 1;
  private static final int TRAILER_BYTES = 16;
  private static final long MAGIC = 0x3150414e53545251L;
  private static final int MANIFEST_BYTES_MAX = 64 << 20;

  private SnapshotFile() {}

  /** Thrown if a snapshot file is corrupt. The message gives the location. */
  static final class CorruptSnapshotException extends IOException {
    private static final long serialVersionUID = 1L;

    CorruptSnapshotException(String message) {
      super(message);
    }
  }

  /** Reads the manifest at the end of a complete file and checks it against the file length. */
  static SnapshotRef readManifest(Path path) throws IOException {
    try (RandomAccessFile file = DurableFiles.open(path, "r")) {
      long length = file.length();
      if (length < TRAILER_BYTES) {
        throw new CorruptSnapshotException(path + " is too short to be a snapshot");
      }
      byte[] trailer = new byte[TRAILER_BYTES];
      file.seek(length - TRAILER_BYTES);
      file.readFully(trailer);
      int manifestBytes = Bytes.getInt(trailer, 0);
      if (Bytes.getLong(trailer, 8) != MAGIC
          || manifestBytes < 0
          || manifestBytes > Math.min(MANIFEST_BYTES_MAX, length - TRAILER_BYTES)) {
        throw new CorruptSnapshotException(path + " has no valid snapshot trailer");
      }
      byte[] manifest = new byte[manifestBytes];
      file.seek(length - TRAILER_BYTES - manifestBytes);
      file.readFully(manifest);
      if (Bytes.getInt(trailer, 4) != crc(0, manifest, manifestBytes)) {
        throw new CorruptSnapshotException("checksum mismatch in the manifest of " + path);
      }
      SnapshotRef ref = decode(path, manifest);
      if (blockAt(blocksOf(ref.sizeBytes()), ref.sizeBytes()) + manifestBytes + TRAILER_BYTES
          != length) {
        throw new CorruptSnapshotException(
            path + " has " + length + " bytes, which does not match the size of " + ref);
      }
      return ref;
    }
  }

  /** Reads all blocks and verifies their checksums. */
  static void verifyBlocks(Path path, SnapshotRef ref) throws IOException {
    try (RandomAccessFile file = DurableFiles.open(path, "r")) {
      for (long number = 0; number < blocksOf(ref.sizeBytes()); number++) {
        readBlock(file, path, number, ref.sizeBytes());
      }
    }
  }

  /** Reads and verifies one block of a snapshot whose total size is {@code sizeBytes}. */
  static byte[] readBlock(RandomAccessFile file, Path path, long number, long sizeBytes)
      throws IOException {
    int length = (int) Math.min(BLOCK_BYTES, sizeBytes - number * BLOCK_BYTES);
    byte[] header = new byte[BLOCK_HEADER_BYTES];
    byte[] block = new byte[length];
    file.seek(number * (BLOCK_BYTES + BLOCK_HEADER_BYTES));
    if (file.length() - file.getFilePointer() < BLOCK_HEADER_BYTES + length) {
      throw new CorruptSnapshotException(path + " is truncated in block " + number);
    }
    file.readFully(header);
    file.readFully(block);
    if (Bytes.getInt(header, 0) != length
        || Bytes.getInt(header, 4) != crc(number, block, length)) {
      throw new CorruptSnapshotException(
          "checksum of block " + number + " of " + path + " does not match");
    }
    return block;
  }

  /**
   * Writes a block with its length and checksum, at the file offset determined by the block number.
   */
  static void writeBlock(RandomAccessFile file, long number, byte[] block, int length)
      throws IOException {
    byte[] header = new byte[BLOCK_HEADER_BYTES];
    Bytes.putInt(header, 0, length);
    Bytes.putInt(header, 4, crc(number, block, length));
    file.seek(number * (BLOCK_BYTES + BLOCK_HEADER_BYTES));
    file.write(header);
    file.write(block, 0, length);
  }

  /** Completes the file by writing the manifest and trailer after the last block. Does not sync. */
  static void writeManifest(RandomAccessFile file, SnapshotRef ref) throws IOException {
    byte[] manifest = encode(ref);
    byte[] trailer = new byte[TRAILER_BYTES];
    Bytes.putInt(trailer, 0, manifest.length);
    Bytes.putInt(trailer, 4, crc(0, manifest, manifest.length));
    Bytes.putLong(trailer, 8, MAGIC);
    long end = blockAt(blocksOf(ref.sizeBytes()), ref.sizeBytes());
    file.seek(end);
    file.write(manifest);
    file.write(trailer);
    file.setLength(end + manifest.length + TRAILER_BYTES);
  }

  /** Returns the number of blocks in a stream of the given length. */
  static long blocksOf(long sizeBytes) {
    return (sizeBytes + BLOCK_BYTES - 1) / BLOCK_BYTES;
  }

  private static long blockAt(long number, long sizeBytes) {
    return Math.min(number * BLOCK_BYTES, sizeBytes) + number * BLOCK_HEADER_BYTES;
  }

  private static byte[] encode(SnapshotRef ref) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeInt(FORMAT);
    writeBytes(out, ref.id().getBytes(StandardCharsets.UTF_8));
    out.writeLong(ref.slot());
    out.writeLong(ref.epoch());
    out.writeLong(ref.hash().high());
    out.writeLong(ref.hash().low());
    out.writeLong(ref.lastIndex());
    out.writeLong(ref.timeFloorNanos());
    writeBytes(out, ref.configuration());
    out.writeLong(ref.sizeBytes());
    writeBytes(out, ref.sha256());
    return bytes.toByteArray();
  }

  private static SnapshotRef decode(Path path, byte[] manifest) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(manifest));
    int format = in.readInt();
    if (format != FORMAT) {
      throw new CorruptSnapshotException(
          path + " has snapshot format " + format + ", but this release reads format " + FORMAT);
    }
    String id = new String(readBytes(in), StandardCharsets.UTF_8);
    long slot = in.readLong();
    long epoch = in.readLong();
    ChainHash hash = new ChainHash(in.readLong(), in.readLong());
    long lastIndex = in.readLong();
    long timeFloorNanos = in.readLong();
    byte[] configuration = readBytes(in);
    long sizeBytes = in.readLong();
    return new SnapshotRef(
        id, slot, epoch, hash, lastIndex, timeFloorNanos, configuration, sizeBytes, readBytes(in));
  }

  private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[Math.min(in.readInt(), in.available())];
    in.readFully(bytes);
    return bytes;
  }

  private static int crc(long number, byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    byte[] prefix = new byte[8];
    Bytes.putLong(prefix, 0, number);
    crc.update(prefix, 0, prefix.length);
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
