// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.snapshot;

import io.quorate.api.GroupId;
import io.quorate.core.check.Check;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteReader.Errors;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.ChainHash;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the format of {@link SnapshotOutput}, verifying all bytes before returning them. It is not
 * thread-safe, and does not close the underlying stream.
 */
public final class SnapshotInput {
  private static final int HEADER_BYTES_MAX = 64 << 20;

  /**
   * The minimum number of unread blocks for which seeking past them is cheaper than reading them.
   */
  private static final int SKIP_BLOCKS_MIN = 16;

  /** Opens a snapshot at its first byte. */
  public interface Opener {
    /** Returns a new stream, which the caller closes. */
    InputStream open() throws IOException;
  }

  private final @Nullable SnapshotSectionLocator tail;
  private final boolean maySeek;
  private final long measuredStateBytes;
  private final SnapshotHeader header;
  private final int format;
  private @Nullable Section open;
  private int sections;
  private InputStream in;
  private long bytesRead;

  /**
   * Reads and checks the header.
   *
   * @throws CorruptSnapshot if the bytes are damaged
   * @throws SnapshotMismatchException if the format is of a newer release
   */
  public SnapshotInput(InputStream in) throws IOException {
    this(in, -1);
  }

  /** Opens a snapshot for a restore, given the result of {@link #measureState}. */
  public SnapshotInput(InputStream in, long stateBytes) throws IOException {
    this(in, null, false, stateBytes);
  }

  /**
   * Opens a snapshot with random access for a restore.
   *
   * @param maySeek whether to seek past state that the state machine skips, without verifying it
   */
  public SnapshotInput(InputStream in, SnapshotSectionLocator tail, boolean maySeek)
      throws IOException {
    this(in, tail, maySeek, -1);
  }

  private SnapshotInput(
      InputStream in, @Nullable SnapshotSectionLocator tail, boolean maySeek, long stateBytes)
      throws IOException {
    this.in = in;
    this.tail = tail;
    this.maySeek = maySeek;
    this.measuredStateBytes = stateBytes;
    byte[] start = readExactly(16);
    if (!Arrays.equals(start, 0, 8, SnapshotOutput.MAGIC, 0, 8)) {
      throw new CorruptSnapshot("not a snapshot: invalid magic number");
    }
    format = Bytes.getInt(start, 8);
    if (format > SnapshotOutput.FORMAT_MAX) {
      throw new SnapshotMismatchException(
          "snapshot has format "
              + format
              + ", but this release reads up to format "
              + SnapshotOutput.FORMAT_MAX
              + ". Upgrade to a release that supports format "
              + format);
    }
    int length = Bytes.getInt(start, 12);
    if (format < 1 || length < 64 || length > HEADER_BYTES_MAX) {
      throw new CorruptSnapshot("invalid snapshot header: format " + format + ", length " + length);
    }
    byte[] rest = readExactly(length + 4);
    CRC32C crc = new CRC32C();
    crc.update(start);
    crc.update(rest, 0, length);
    if ((int) crc.getValue() != Bytes.getInt(rest, length)) {
      throw new CorruptSnapshot("checksum mismatch in the snapshot header");
    }
    header = decode(Arrays.copyOf(rest, length));
  }

  /** Reads a snapshot to find the size of the state machine's section, which is stored last. */
  public static long measureState(Opener opener) throws IOException {
    try (InputStream in = opener.open()) {
      SnapshotInput snapshot = new SnapshotInput(in);
      snapshot.openSection(SnapshotSection.SESSIONS).close();
      return snapshot.openSection(SnapshotSection.STATE).skip(Long.MAX_VALUE);
    }
  }

  /** Returns the size of the state machine's section, which must be the next one to be opened. */
  public long stateBytes() throws IOException {
    long bytes = tail == null ? measuredStateBytes : tail.stateBytes(bytesRead, format - 1);
    Check.that(bytes >= 0, "the snapshot was not opened for a restore");
    return bytes;
  }

  /** Returns the header. */
  public SnapshotHeader header() {
    return header;
  }

  /** Returns the sections that the snapshot's format has, in order. */
  public List<SnapshotSection> sections() {
    return List.of(SnapshotSection.values()).subList(0, format + 1);
  }

  /** Returns true if the snapshot's format has the section. */
  public boolean has(SnapshotSection section) {
    return sections().contains(section);
  }

  /**
   * Opens the next section for reading. The returned stream must be closed before another section
   * is opened.
   */
  public InputStream openSection(SnapshotSection section) throws IOException {
    Check.that(
        open == null,
        "cannot read snapshot section %s while another section is open",
        section.number());
    Check.that(
        section.number() == sections + 1,
        "snapshot section %s was opened out of order",
        section.number());
    long offset = bytesRead;
    int number = Bytes.getInt(readExactly(4), 0);
    if (number != section.number()) {
      throw new CorruptSnapshot(
          "expected snapshot section " + section.number() + ", found section " + number);
    }
    sections++;
    Section begun = new Section(offset);
    open = begun;
    return begun;
  }

  /** Verifies that the snapshot is complete and has no trailing bytes. */
  public void finish() throws IOException {
    Check.that(
        open == null, "cannot finish reading the snapshot: section %s is still open", sections);
    int number = Bytes.getInt(readExactly(4), 0);
    if (number != SnapshotSection.END) {
      throw new CorruptSnapshot("expected the end of the snapshot, found section " + number);
    }
    if (in.read() != -1) {
      throw new CorruptSnapshot("trailing bytes after the end of the snapshot");
    }
  }

  private byte[] readExactly(int length) throws IOException {
    // readNBytes allocates incrementally, so a damaged length cannot cause a huge allocation.
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new CorruptSnapshot("the snapshot is truncated");
    }
    bytesRead += length;
    return bytes;
  }

  private static SnapshotHeader decode(byte[] bytes) throws CorruptSnapshot {
    var in = new ByteReader<>(bytes, Errors.of("the snapshot header", CorruptSnapshot::new));
    int version = in.getInt();
    long slot = in.getLong();
    long epoch = in.getLong();
    ChainHash hash = in.getHash();
    long lastIndex = in.getLong();
    long timeFloor = in.getLong();
    String group = in.getText();
    String name = in.getText();
    byte[] configuration = in.getBytes();
    in.end();
    try {
      return new SnapshotHeader(
          GroupId.of(group), name, version, slot, epoch, hash, lastIndex, timeFloor, configuration);
    } catch (IllegalArgumentException e) {
      throw new CorruptSnapshot("invalid snapshot header: " + e.getMessage());
    }
  }

  /** Reads one section, verifying each block before returning its bytes. */
  private final class Section extends BlockInputStream {
    private final CRC32C crc = new CRC32C();
    private final long offset;
    private long total;
    private boolean ended;

    Section(long offset) {
      this.offset = offset;
    }

    /** Verifies or skips the rest of the section. The underlying stream stays open. */
    @Override
    public void close() throws IOException {
      if (maySeek && tail != null && sections == SnapshotSection.STATE.number()) {
        // Read a few more blocks, because seeking is not worthwhile if the section ends soon.
        // Reading also reports corruption again if the state machine swallowed the first exception.
        for (int i = 0; i < SKIP_BLOCKS_MIN && !ended; i++) {
          nextBlock();
        }
        if (!ended) {
          in = tail.afterState(offset, format - 1);
          ended = true;
        }
      }
      drain();
      open = null;
    }

    @Override
    protected byte @Nullable [] nextBlock() throws IOException {
      if (ended) {
        return null;
      }
      byte[] start = readExactly(8);
      int length = Bytes.getInt(start, 0);
      if (length < 0 || length > SnapshotOutput.BLOCK_BYTES_MAX) {
        throw new CorruptSnapshot(
            "invalid block length " + length + " in snapshot section " + sections);
      }
      byte[] block = readExactly(length);
      crc.update(block);
      if ((int) crc.getValue() != Bytes.getInt(start, 4)) {
        throw new CorruptSnapshot(
            "checksum mismatch in snapshot section " + sections + " after byte " + total);
      }
      total += length;
      if (length == 0) {
        ended = true;
        if (Bytes.getLong(readExactly(8), 0) != total) {
          throw new CorruptSnapshot(
              "length mismatch in snapshot section " + sections + ": read " + total + " bytes");
        }
      }
      return block;
    }
  }
}
