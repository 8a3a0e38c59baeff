// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.disk.files.DirectIo;
import io.quorate.node.files.FileDescriptors;
import io.quorate.node.files.OwnerOnly;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * A file that is being preallocated with zeros. Each chunk is synced, so that dirty pages do not
 * accumulate and stall a later sync. Not thread-safe.
 */
final class PreallocatedFile {
  // A sync of the log may wait behind a chunk, so large chunks are used only to catch up.
  private static final int CHUNK_BYTES_MIN = 256 << 10;
  private static final int CHUNK_BYTES_MAX = 1 << 20;

  private static final int ZEROS_BYTES = 64 << 10;
  private static final ByteBuffer ZEROS = DirectIo.allocate(ZEROS_BYTES).asReadOnlyBuffer();

  private final Path path;

  private final long bytes;
  private final OpenOption[] options;
  private long written;

  private PreallocatedFile(Path path, long bytes) {
    this.path = path;

    this.bytes = bytes;
    // Zeros in the page cache would only be evicted again by the direct writes of the log.
    options =
        bytes % WriteGroupHeader.PAGE_BYTES == 0 && DirectIo.isSupported(path)
            ? DirectIo.options()
            : new OpenOption[] {StandardOpenOption.WRITE};
  }

  static PreallocatedFile begin(Path path, long bytes) throws IOException {
    return new PreallocatedFile(
        FileDescriptors.open(path, () -> OwnerOnly.createFile(path)), bytes);
  }

  /** Returns the final size of the file. */
  long bytes() {
    return bytes;
  }

  long written() {
    return written;
  }

  /**
   * Durably writes zeros up to at least {@code through}. The interrupt flag is cleared during the
   * I/O and restored afterwards. After a failure the file must be discarded.
   */
  void advance(long through) throws IOException {
    boolean interrupted = Thread.interrupted();
    try (FileChannel channel = FileDescriptors.open(path, () -> FileChannel.open(path, options))) {
      while (written < through) {
        long wanted = Math.clamp(through - written, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
        long chunkEnd = Math.min(bytes, WriteGroupHeader.nextPage(written + wanted));
        written = DirectIo.write(channel, zeros((int) (chunkEnd - written)), written);
        channel.force(/* metaData= */ true);
      }
    } catch (IOException e) {
      discard();
      throw e;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static ByteBuffer[] zeros(int length) {
    var buffers = new ByteBuffer[Math.ceilDiv(length, ZEROS_BYTES)];
    Arrays.setAll(buffers, i -> ZEROS.slice(0, Math.min(ZEROS_BYTES, length - i * ZEROS_BYTES)));
    return buffers;
  }

  Path path() {
    return path;
  }

  /**
   * Deletes the file. If the deletion fails, the file is deleted when the log is next opened. This
   * method is idempotent.
   */
  void discard() {
    try {
      Files.deleteIfExists(path);
    } catch (IOException ignored) {
      // The leftover file is harmless, because ".allocating" files are never read as part of the
      // log.
    }
  }
}
