// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * File I/O that bypasses the page cache. Its buffers, positions and lengths must be aligned to
 * pages.
 */
public final class DirectIo {
  /** The target of reads whose result is ignored. */
  private static final ByteBuffer SCRATCH_PAGE = allocate(TransferBuffers.PAGE_BYTES);

  private DirectIo() {}

  /** Allocates a buffer that starts at a page boundary. */
  public static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocateDirect(bytes + TransferBuffers.PAGE_BYTES)
        .alignedSlice(TransferBuffers.PAGE_BYTES)
        .slice(0, bytes);
  }

  /**
   * Returns the options with which to open a file. It uses reflection, because a runtime may lack
   * the module {@code jdk.unsupported}.
   *
   * @throws UnsupportedOperationException if the runtime has no direct I/O
   */
  public static OpenOption[] options() {
    try {
      Object direct =
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
      return new OpenOption[] {
        StandardOpenOption.READ, StandardOpenOption.WRITE, (OpenOption) direct
      };
    } catch (ReflectiveOperationException e) {
      throw new UnsupportedOperationException(e);
    }
  }

  /** Returns true if a file can be opened for direct I/O in single pages. */
  public static boolean isSupported(Path file) {
    try (FileChannel channel = FileChannel.open(file, options())) {
      channel.read(SCRATCH_PAGE.duplicate(), 0); // Fails if the file system has larger blocks.
      return true;
    } catch (IOException | UnsupportedOperationException e) {
      return false; // I/O through the page cache reports any real fault.
    }
  }

  /**
   * Writes all buffers to any channel, normally with one system call, so that the disk receives
   * them together. Returns the position after them. No other thread may use the channel's position.
   */
  public static long write(FileChannel channel, ByteBuffer[] buffers, long position)
      throws IOException {
    long end = position;
    channel.position(position);
    while (buffers[buffers.length - 1].hasRemaining()) {
      end += channel.write(buffers);
    }
    return end;
  }
}
