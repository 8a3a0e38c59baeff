// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.snapshot;

import io.quorate.core.check.Check;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes a snapshot as one stream. Numbers are little-endian.
 *
 * <pre>
 * offset  bytes
 *      0      8  "QUORSNAP"
 *      8      4  format version, 1 to 3: the number of sections after the first
 *     12      4  length h of what follows up to the checksum
 *     16      4    version of the state machine
 *     20      8    slot
 *     28      8    epoch
 *     36     16    H(slot)
 *     52      8    index of the last command
 *     60      8    earliest consensus time of the next entry
 *     68           three fields with a 4-byte length prefix: group, name of the state machine
 *                  (both UTF-8), body of the last configuration entry
 *   16+h      4  CRC32C of all bytes before
 *
 * then the sections (see {@link SnapshotSection}), each:
 *      0      4  number of the section
 *      4         blocks:
 *      0      4    length of the block: 65536, or 1 to 65536 for the last one
 *      4      4    CRC32C of this section's content up to and including this block
 *      8           content
 *                end of the section:
 *      0      4    0
 *      4      4    CRC32C of this section's content
 *      8      8    length of this section's content
 *
 * then    4      0: the snapshot is complete
 * </pre>
 *
 * <p>The sessions section is a sequence of records, each with a 4-byte length prefix: the table
 * header, then the sessions in id order. One of the sessions may hold the retained events as {@link
 * io.quorate.core.session.GroupMetadata}. From feature level 1 on, tagged sections follow the last
 * session; see {@code core.apply.TaggedSections}. The section of timers and side effects uses the
 * same framing; see {@link io.quorate.core.outbox.FrozenOutbox}.
 *
 * <p>This class is not thread-safe. It buffers its output, and does not close the underlying
 * stream.
 */
public final class SnapshotOutput {
  static final byte[] MAGIC = "QUORSNAP".getBytes(StandardCharsets.US_ASCII);

  /** Each new section raises the format, so that older releases refuse it instead of losing it. */
  static final int FORMAT_MAX = 3;

  static final int BLOCK_BYTES_MAX = 65_536;

  private final OutputStream out;
  private @Nullable Section open;
  private final int format;
  private int sections;

  /**
   * Writes the header.
   *
   * @param last the last section that will be written
   */
  public SnapshotOutput(OutputStream out, SnapshotHeader header, SnapshotSection last)
      throws IOException {
    this.out = out;
    this.format = last.number() - 1;
    out.write(encode(header, format));
  }

  /**
   * Opens the next section for writing. The returned stream must be closed before another section
   * is opened.
   */
  public OutputStream openSection(SnapshotSection section) throws IOException {
    Check.that(
        open == null,
        "cannot write snapshot section %s while another section is open",
        section.number());
    Check.that(
        section.number() == sections + 1,
        "snapshot section %s was opened out of order",
        section.number());
    out.write(new ByteWriter().putInt(section.number()).toBytes());
    sections++;
    Section begun = new Section();
    open = begun;
    return begun;
  }

  /** Marks the snapshot as complete and flushes the underlying stream. */
  public void finish() throws IOException {
    Check.that(
        open == null, "cannot finish writing the snapshot: section %s is still open", sections);
    Check.that(sections == format + 1, "unexpected number of snapshot sections: %s", sections);
    out.write(new ByteWriter().putInt(SnapshotSection.END).toBytes());
    out.flush();
  }

  /**
   * Returns the encoded size of a section, including its section number, block headers and trailer.
   */
  static long sectionBytes(long contentBytes) {
    long blocks = (contentBytes + BLOCK_BYTES_MAX - 1) / BLOCK_BYTES_MAX;
    return 4 + 8 * blocks + contentBytes + 16;
  }

  static byte[] encode(SnapshotHeader header, int format) {
    ByteWriter fields = new ByteWriter().putInt(header.version());
    fields.putLong(header.slot()).putLong(header.epoch()).putHash(header.hash());
    fields.putLong(header.lastIndex()).putLong(header.timeFloorNanos());
    fields.putText(header.group().value()).putText(header.stateMachine());
    fields.putBytes(header.configuration());
    ByteWriter out = new ByteWriter().putRaw(MAGIC).putInt(format);
    return out.putBytes(fields.toBytes()).putCrc32c().toBytes();
  }

  /** Writes one section in blocks. */
  private final class Section extends OutputStream {
    private final byte[] block = new byte[8 + BLOCK_BYTES_MAX];
    private final CRC32C crc = new CRC32C();
    private int filled;
    private long total;
    private boolean closed;

    @Override
    public void write(int b) throws IOException {
      ensureOpen();
      block[8 + filled++] = (byte) b;
      if (filled == BLOCK_BYTES_MAX) {
        writeBlock();
      }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      ensureOpen();
      int from = offset;
      int left = length;
      while (left > 0) {
        int part = Math.min(left, BLOCK_BYTES_MAX - filled);
        System.arraycopy(bytes, from, block, 8 + filled, part);
        filled += part;
        from += part;
        left -= part;
        if (filled == BLOCK_BYTES_MAX) {
          writeBlock();
        }
      }
    }

    /** Ends the section. The underlying stream stays open. */
    @Override
    public void close() throws IOException {
      if (closed) {
        return;
      }
      if (filled > 0) {
        writeBlock();
      }
      out.write(new ByteWriter().putInt(0).putInt((int) crc.getValue()).putLong(total).toBytes());
      closed = true;
      open = null;
    }

    private void writeBlock() throws IOException {
      crc.update(block, 8, filled);
      Bytes.putInt(block, 0, filled);
      Bytes.putInt(block, 4, (int) crc.getValue());
      out.write(block, 0, 8 + filled);
      total += filled;
      filled = 0;
    }

    private void ensureOpen() throws IOException {
      if (closed) {
        throw new IOException("cannot write to a closed snapshot section");
      }
    }
  }
}
