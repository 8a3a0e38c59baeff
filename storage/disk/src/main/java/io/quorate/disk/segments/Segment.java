// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.disk.files.DirectIo;
import io.quorate.disk.files.ReopenableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** One file of the log. Reads and writes are positional and may run concurrently. */
final class Segment implements AutoCloseable {
  private final Path path;
  private final long incarnation;
  private final ReopenableFile file;
  private final ChannelOpener opener;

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

  private Segment(Path path, long incarnation, ReopenableFile file, ChannelOpener opener) {
    this.path = path;
    this.incarnation = incarnation;
    this.file = file;
    this.opener = opener;
  }

  /** Opens file channels. Tests replace it to simulate a disk that loses writes. */
  interface ChannelOpener {
    FileChannel open(Path path, OpenOption... options) throws IOException;
  }

  static Segment open(ChannelOpener opener, Path path, long incarnation, boolean readOnly)
      throws IOException {
    ReopenableFile.Opener channels =
        () ->
            readOnly
                ? opener.open(path, StandardOpenOption.READ)
                : opener.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    return new Segment(path, incarnation, new ReopenableFile(path, channels), opener);
  }

  /** See {@link ReopenableFile#openDirect}. */
  @Nullable ReopenableFile openDirect() {
    return file.openDirect(() -> opener.open(path, DirectIo.options()));
  }

  ReopenableFile file() {
    return file;
  }

  Path path() {
    return path;
  }

  long incarnation() {
    return incarnation;
  }

  long size() {
    return file.size();
  }

  /** Reads until the array is full or the file ends. Returns the number of bytes read. */
  int read(long position, byte[] into) throws IOException {
    return file.read(position, into);
  }

  void write(ByteBuffer buffer, long position) throws IOException {
    file.write(buffer, position);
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
    file.force();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  @Override
  public String toString() {
    return String.valueOf(path.getFileName());
  }
}
