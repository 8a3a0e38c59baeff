// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * One file of the log. Reads and writes are positional and may run concurrently. The caller's
 * interrupt flag is cleared during I/O and restored afterwards, because an interrupt would close
 * the channel for all threads.
 */
final class Segment implements AutoCloseable {
  private final Path path;
  private final long incarnation;
  private final FileChannel channel;
  private final long size;

  /**
   * The highest slot for which this segment may hold live data. Guarded by the {@link SegmentIndex}
   * lock.
   */
  long highestSlot;

  /**
   * The number of pending reads, which prevent this segment from being recycled. Guarded by the
   * {@link SegmentIndex} lock.
   */
  int readers;

  private Segment(Path path, long incarnation, FileChannel channel) throws IOException {
    this.path = path;
    this.incarnation = incarnation;
    this.channel = channel;
    this.size = channel.size();
  }

  /** Opens file channels. Tests replace it to simulate a disk that loses writes. */
  interface ChannelOpener {
    FileChannel open(Path path, OpenOption... options) throws IOException;
  }

  static Segment open(ChannelOpener opener, Path path, long incarnation, boolean readOnly)
      throws IOException {
    FileChannel channel =
        readOnly
            ? opener.open(path, StandardOpenOption.READ)
            : opener.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    boolean opened = false;
    try {
      Segment segment = new Segment(path, incarnation, channel);
      opened = true;
      return segment;
    } finally {
      if (!opened) {
        channel.close();
      }
    }
  }

  Path path() {
    return path;
  }

  long incarnation() {
    return incarnation;
  }

  long size() {
    return size;
  }

  /** Reads until the array is full or the file ends. Returns the number of bytes read. */
  int read(long position, byte[] into) throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      ByteBuffer buffer = ByteBuffer.wrap(into);
      while (buffer.hasRemaining()) {
        if (channel.read(buffer, position + buffer.position()) < 0) {
          break;
        }
      }
      return buffer.position();
    } finally {
      restoreInterrupt(interrupted);
    }
  }

  void write(ByteBuffer buffer, long position) throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      long at = position;
      while (buffer.hasRemaining()) {
        at += channel.write(buffer, at);
      }
    } finally {
      restoreInterrupt(interrupted);
    }
  }

  /**
   * Rewrites a range with its current content, so that the next {@link #force} flushes all of it.
   * After a failed sync, the operating system marks pages clean although they were not written.
   * Unreadable pages are skipped.
   */
  void rewrite(long from, long through) throws IOException {
    long at = from;
    while (at < through) {
      long next = Math.min(through, WriteGroupHeader.nextPage(at + 1));
      byte[] page = new byte[(int) (next - at)];
      boolean readable;
      try {
        readable = read(at, page) == page.length;
      } catch (ClosedChannelException e) {
        throw e;
      } catch (IOException e) {
        readable = false;
      }
      if (readable) {
        write(ByteBuffer.wrap(page), at);
      }
      at = next;
    }
  }

  /**
   * Syncs the file. After a failure its contents cannot be relied on, even if a retry succeeds.
   * This includes out-of-space errors, which a thin-provisioned volume can report here.
   */
  void force() throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      channel.force(/* metaData= */ false);
    } finally {
      restoreInterrupt(interrupted);
    }
  }

  private static void restoreInterrupt(boolean interrupted) {
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  @Override
  public String toString() {
    return String.valueOf(path.getFileName());
  }
}
