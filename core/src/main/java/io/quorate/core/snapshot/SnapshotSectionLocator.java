// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.snapshot;

import io.quorate.core.log.Bytes;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Locates the data that follows the state machine's section of a stored snapshot, without reading
 * that section. It works backwards from the end of the snapshot: each section ends with its content
 * length, from which the section's start offset can be computed.
 */
public final class SnapshotSectionLocator {
  private static final int CHUNK_BYTES = 1 << 20;

  /** Random access to a stored snapshot. */
  public interface Chunks {
    /**
     * Returns checksum-verified bytes starting at the given offset, or an empty array if there are
     * none.
     */
    byte[] read(long offset, int bytesMax);
  }

  private final long sizeBytes;
  private final Chunks chunks;

  /** Creates a locator for a snapshot whose total size is {@code sizeBytes}. */
  public SnapshotSectionLocator(long sizeBytes, Chunks chunks) {
    this.sizeBytes = sizeBytes;
    this.chunks = chunks;
  }

  /** Returns the size of the state, whose section must begin at {@code stateStart}. */
  long stateBytes(long stateStart, int laterSections) throws IOException {
    long stateEnd = sizeBytes - 4; // The end marker follows the last section.
    for (int i = 0; i < laterSections; i++) {
      stateEnd -= SnapshotOutput.sectionBytes(lengthBefore(stateEnd));
    }
    long length = lengthBefore(stateEnd);
    if (stateEnd - SnapshotOutput.sectionBytes(length) != stateStart) {
      throw new CorruptSnapshot("the section lengths do not match the snapshot size " + sizeBytes);
    }
    return length;
  }

  /** Returns the bytes after the state section, which must begin at {@code stateStart}. */
  InputStream afterState(long stateStart, int laterSections) throws IOException {
    return range(
        stateStart + SnapshotOutput.sectionBytes(stateBytes(stateStart, laterSections)), sizeBytes);
  }

  /** Returns the content length of the section that ends at the given offset. */
  private long lengthBefore(long end) throws IOException {
    long length = end < 8 ? -1 : Bytes.getLong(range(end - 8, end).readAllBytes(), 0);
    if (length < 0 || length > end) {
      throw new CorruptSnapshot(
          "invalid snapshot section length " + length + " before byte " + end);
    }
    return length;
  }

  private InputStream range(long from, long to) {
    return new BlockInputStream() {
      private long offset = from;

      @Override
      protected byte @Nullable [] nextBlock() throws IOException {
        if (offset == to) {
          return null;
        }
        byte[] chunk = chunks.read(offset, (int) Math.min(CHUNK_BYTES, to - offset));
        if (chunk.length == 0) {
          throw new CorruptSnapshot("the snapshot is truncated");
        }
        offset += chunk.length;
        return chunk;
      }
    };
  }
}
