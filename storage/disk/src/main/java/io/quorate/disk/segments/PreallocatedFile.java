// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.node.files.FileDescriptors;
import io.quorate.node.files.OwnerOnly;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file that is being preallocated with zeros. Each chunk is synced, so that dirty pages do not
 * accumulate and stall a later sync. Not thread-safe.
 */
final class PreallocatedFile {
  // A sync of the log may wait behind a chunk, so large chunks are used only to catch up.
  private static final int CHUNK_BYTES_MIN = 256 << 10;
  private static final int CHUNK_BYTES_MAX = 1 << 20;

  /** Linux may cache one write as one unit (a folio). Small writes to a large one cost more CPU. */
  private static final int WRITE_BYTES = 64 << 10;

  /** A shared read-only buffer of zeros. Each user duplicates it to get an independent position. */
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(WRITE_BYTES).asReadOnlyBuffer();

  private final Path path;

  private final long bytes;
  private long written;

  private PreallocatedFile(Path path, long bytes) {
    this.path = path;

    this.bytes = bytes;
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
    try (FileChannel channel =
        FileDescriptors.open(path, () -> FileChannel.open(path, StandardOpenOption.WRITE))) {
      ByteBuffer zeros = ZEROS.duplicate();
      while (written < through) {
        long chunkEnd = written + Math.clamp(through - written, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
        while (written < Math.min(chunkEnd, bytes)) {
          zeros.clear().limit((int) Math.min(bytes - written, WRITE_BYTES));
          written += channel.write(zeros, written);
        }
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
