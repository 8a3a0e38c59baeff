// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import static io.quorate.disk.segments.WriteGroupHeader.PAGE_BYTES;

import io.quorate.disk.files.ReopenableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Appends write groups to the last segment. Confined to the log's writer.
 *
 * <p>It uses direct I/O where the file system allows it, because the page cache costs more CPU time
 * than the rest of a write. A group that does not fit into the free direct buffers goes through the
 * page cache. Both ways end with a sync, because {@code O_DSYNC} does not flush the drive's cache
 * on every operating system.
 *
 * <p>Direct I/O transfers only whole pages, so each write repeats the start of the page in which
 * the previous group ended.
 */
final class SegmentAppender implements AutoCloseable {
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(PAGE_BYTES).asReadOnlyBuffer();

  private final Segment segment;
  private final boolean sync;
  private final @Nullable ReopenableFile direct;

  /** The page in which the last group ended, or null if it must be read from the file. */
  private byte @Nullable [] lastPage;

  SegmentAppender(Segment segment, boolean sync) {
    this.segment = segment;
    this.sync = sync;
    segment.file().markIdle(); // Keep only the descriptors open that the writes need.
    // Without syncs, the page cache is faster, because a write then never waits for the disk.
    direct = sync && segment.size() % PAGE_BYTES == 0 ? segment.openDirect() : null;
  }

  /**
   * Writes and syncs a group. After an {@code IOException} the file's contents cannot be relied on.
   *
   * @param position the end of the previous group, or a later page boundary
   * @throws io.quorate.core.port.LogStore.NoSpace if no descriptor is free; nothing was written
   */
  void append(List<ByteBuffer> group, long position, int groupBytes) throws IOException {
    long firstPage = position - position % PAGE_BYTES;
    long end = position + groupBytes;
    long pagesEnd = Math.min(WriteGroupHeader.nextPage(end), segment.size());
    if (lastPage == null) {
      byte[] stored = new byte[PAGE_BYTES];
      if (position > firstPage) {
        segment.read(firstPage, stored);
      }
      lastPage = stored;
    }

    List<ByteBuffer> pages = new ArrayList<>(group.size() + 2);
    pages.add(ByteBuffer.wrap(lastPage, 0, (int) (position - firstPage)));
    group.forEach(part -> pages.add(part.duplicate()));
    pages.add(ZEROS.slice(0, (int) (pagesEnd - end)));
    if (direct != null && direct.tryWriteDirect(pages, firstPage, pagesEnd - firstPage)) {
      direct.force();
    } else {
      segment.file().keepOpen();
      segment.file().write(pages, firstPage);
      if (sync) {
        segment.force();
      }
    }
    copyEnd(group, lastPage, (int) (end % PAGE_BYTES));
  }

  /** Copies as much of a group as fits into the page, so that it ends at the offset {@code end}. */
  private static void copyEnd(List<ByteBuffer> group, byte[] page, int end) {
    int at = end;
    for (int i = group.size() - 1; i >= 0 && at > 0; i--) {
      ByteBuffer part = group.get(i);
      int bytes = Math.min(at, part.remaining());
      at -= bytes;
      part.get(part.limit() - bytes, page, at, bytes);
    }
  }

  /** Releases its own descriptor and memory until the next write. */
  void markIdle() {
    lastPage = null;
    if (direct != null) {
      direct.markIdle();
    }
  }

  @Override
  public void close() {
    if (direct != null) {
      direct.close();
    }
  }
}
