// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.Memory;
import io.quorate.disk.files.DurableFiles;
import io.quorate.disk.files.ReopenableFile;
import io.quorate.node.files.FileDescriptors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A small file, separate from the log, that records the last write group known to be synced and the
 * log head and hard state after it.
 *
 * <p>RocksDB may silently drop the tail of its write-ahead log on open, and a segment log simply
 * ends at the last readable group. The marker is written after a group is synced and before it is
 * acknowledged, so a log that ends before the marker has lost data that other replicas may rely on.
 * A stale marker is still a valid lower bound, so it need not be synced for every group.
 *
 * <p>Two records are overwritten alternately, so that one survives a torn write:
 *
 * <pre>
 * offset  bytes
 *      0      8  "QRTMARK1"
 *      8      8  serial number of the record; the higher one wins
 *     16      8  write group number
 *     24      8  last slot of the log
 *     32     16  chain hash of the last slot
 *     48      8  sequence number of the log files after the group
 *     56      8  0 if nothing was lost, −1 if the hard state may also be lost,
 *                any positive value if the tail of the log was lost
 *     64      4  length of the hard state; −1 if there is none, −2 if it is too long to store
 *     68         hard state
 *                CRC32C of all of the above, 4 bytes
 *                last slot recorded as committed, 8 bytes
 *                CRC32C of the serial number and that slot, 4 bytes
 * </pre>
 *
 * <p>The first release does not write the last two fields, so after a downgrade they keep their
 * previous values. Their checksum covers the serial number, so such stale values are detected.
 *
 * <p>This class is not thread-safe.
 */
final class SyncMarker implements AutoCloseable {
  /** Maximum size of a hard state that is copied into the marker. */
  static final int HARD_STATE_BYTES_MAX = 32_000;

  private static final int RECORD_STRIDE = 32 * 1024;
  private static final int HARD_STATE_AT = 68;
  private static final int COMMITTED_BYTES = 12;
  private static final int NONE = -1;
  private static final int TOO_LONG = -2;
  private static final long MAGIC = 0x314b52414d545251L;

  /**
   * The contents of a marker record.
   *
   * @param group the last write group known to be synced, or 0 before the first
   * @param slot the last slot of the log after that group
   * @param hash the chain hash of the log up to and including {@code slot}
   * @param sequence the sequence number of the log files after that group
   * @param memory the data loss detected at the last start; reset once the protocol writes a hard
   *     state
   * @param hardState the hard state after that group, or null if there was none or it was too long
   * @param hardStateKnown false if the hard state was too long to be copied
   * @param committed the last slot recorded as committed, or 0 if none
   */
  record SyncedState(
      long group,
      long slot,
      ChainHash hash,
      long sequence,
      Memory memory,
      byte @Nullable [] hardState,
      boolean hardStateKnown,
      long committed) {
    /** The contents of the sync marker before the first write to the log. */
    static final SyncedState EMPTY =
        new SyncedState(0, 0, ChainHash.ROOT, 0, Memory.WHOLE, null, true, 0);

    SyncedState withMemory(Memory other) {
      return new SyncedState(
          group, slot, hash, sequence, other, hardState, hardStateKnown, committed);
    }
  }

  private final ReopenableFile file;
  private long serial;
  private byte[] buffer = new byte[256];

  private SyncMarker(ReopenableFile file, long serial) {
    this.file = file;
    this.serial = serial;
  }

  /** Durably creates the sync marker for an empty log. */
  static void create(Path path) throws IOException {
    byte[] bytes = new byte[2 * RECORD_STRIDE];
    encode(SyncedState.EMPTY, 1, bytes);
    DurableFiles.replace(path, bytes);
  }

  /**
   * Returns the newest valid record, or null if the file is missing or both records are corrupt.
   */
  static @Nullable SyncedState read(Path path) throws IOException {
    return Files.isRegularFile(path) ? newest(DurableFiles.read(path)).state : null;
  }

  /**
   * Opens the sync marker file for writing. Corrupt records are tolerated and will be overwritten.
   */
  static SyncMarker open(Path path) throws IOException {
    if (!Files.isRegularFile(path)) {
      // Leave both records empty, so that the marker is treated as lost until the log has been
      // recovered.
      DurableFiles.replace(path, new byte[2 * RECORD_STRIDE]);
    }
    byte[] bytes = DurableFiles.read(path);
    ReopenableFile file =
        FileDescriptors.open(
            path,
            () -> new ReopenableFile(path, () -> FileChannel.open(path, StandardOpenOption.WRITE)));
    if (bytes.length < 2 * RECORD_STRIDE) {
      file.write(ByteBuffer.allocate(2 * RECORD_STRIDE - bytes.length), bytes.length);
    }
    return new SyncMarker(file, newest(bytes).serial);
  }

  /**
   * Overwrites the older of the file's two records. The new record survives a process crash, but
   * survives a power loss only after {@link #sync}.
   */
  void write(SyncedState state) throws IOException {
    int hard = state.hardState == null ? 0 : state.hardState.length;
    int length = HARD_STATE_AT + hard + 4 + COMMITTED_BYTES;
    if (buffer.length < length && length <= RECORD_STRIDE) {
      buffer = new byte[Math.max(length, 2 * buffer.length)];
    }
    serial++;
    length = encode(state, serial, buffer);
    file.write(ByteBuffer.wrap(buffer, 0, length), serial % 2 * RECORD_STRIDE);
  }

  /** Syncs the most recently written record to disk. */
  void sync() throws IOException {
    file.force();
  }

  ReopenableFile file() {
    return file;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private record MarkerRecord(@Nullable SyncedState state, long serial) {}

  private static MarkerRecord newest(byte[] bytes) {
    MarkerRecord best = new MarkerRecord(null, 0);
    for (int at = 0; at + RECORD_STRIDE <= bytes.length; at += RECORD_STRIDE) {
      MarkerRecord found = decode(bytes, at);
      if (found != null && found.serial > best.serial) {
        best = found;
      }
    }
    return best;
  }

  private static int encode(SyncedState state, long serial, byte[] into) {
    byte @Nullable [] hard = state.hardState;
    boolean fits = state.hardStateKnown && (hard == null || hard.length <= HARD_STATE_BYTES_MAX);
    int hardBytes = hard == null || !fits ? 0 : hard.length;
    Bytes.putLong(into, 0, MAGIC);
    Bytes.putLong(into, 8, serial);
    Bytes.putLong(into, 16, state.group);
    Bytes.putLong(into, 24, state.slot);
    state.hash.write(into, 32);
    Bytes.putLong(into, 48, state.sequence);
    Bytes.putLong(into, 56, encodeMemory(state.memory));
    Bytes.putInt(into, 64, !fits ? TOO_LONG : hard == null ? NONE : hardBytes);
    if (hard != null && fits) {
      System.arraycopy(hard, 0, into, HARD_STATE_AT, hardBytes);
    }
    int end = HARD_STATE_AT + hardBytes;
    Bytes.putInt(into, end, Checksums.crc32c(into, 0, end));
    Bytes.putLong(into, end + 4, state.committed);
    Bytes.putInt(into, end + 12, committedCrc(serial, state.committed));
    return end + 4 + COMMITTED_BYTES;
  }

  private static long encodeMemory(Memory memory) {
    return switch (memory) {
      case WHOLE -> 0;
      // The first release interprets this field as a slot, so use a value that the log never
      // reaches.
      case END_LOST -> Long.MAX_VALUE;
      case PROMISES_LOST -> -1;
    };
  }

  private static Memory memory(long number) {
    return number == 0 ? Memory.WHOLE : number < 0 ? Memory.PROMISES_LOST : Memory.END_LOST;
  }

  private static int committedCrc(long serial, long committed) {
    byte[] both = new byte[2 * Long.BYTES];
    Bytes.putLong(both, 0, serial);
    Bytes.putLong(both, Long.BYTES, committed);
    return Checksums.crc32c(both, 0, both.length);
  }

  private static long committed(byte[] bytes, int at, long serial) {
    long committed = Bytes.getLong(bytes, at);
    return Bytes.getInt(bytes, at + Long.BYTES) == committedCrc(serial, committed) ? committed : 0;
  }

  private static @Nullable MarkerRecord decode(byte[] bytes, int at) {
    if (Bytes.getLong(bytes, at) != MAGIC) {
      return null;
    }
    int length = Bytes.getInt(bytes, at + 64);
    if (length < TOO_LONG || length > HARD_STATE_BYTES_MAX) {
      return null;
    }
    int hardBytes = Math.max(0, length);
    if (Bytes.getInt(bytes, at + HARD_STATE_AT + hardBytes)
        != Checksums.crc32c(bytes, at, HARD_STATE_AT + hardBytes)) {
      return null;
    }
    byte @Nullable [] hard = null;
    if (length >= 0) {
      hard = new byte[length];
      System.arraycopy(bytes, at + HARD_STATE_AT, hard, 0, length);
    }
    long serial = Bytes.getLong(bytes, at + 8);
    SyncedState state =
        new SyncedState(
            Bytes.getLong(bytes, at + 16),
            Bytes.getLong(bytes, at + 24),
            ChainHash.read(bytes, at + 32),
            Bytes.getLong(bytes, at + 48),
            memory(Bytes.getLong(bytes, at + 56)),
            hard,
            length != TOO_LONG,
            committed(bytes, at + HARD_STATE_AT + hardBytes + 4, serial));
    return new MarkerRecord(state, serial);
  }
}
