// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Simulates Linux fsync failures. The real files act as the page cache, and a sync copies dirty
 * pages to a simulated disk. A failed sync marks the pages clean without writing them, so the next
 * sync succeeds and writes nothing.
 */
final class FailingSyncDisk implements Segment.ChannelOpener {
  private static final int PAGE_BYTES = 4096;

  /** A file's durable content and its dirty pages. */
  private static final class DurableFile {
    final byte[] bytes;
    final TreeSet<Integer> dirty = new TreeSet<>();

    DurableFile(byte[] bytes) {
      this.bytes = bytes;
    }
  }

  private final Map<Path, DurableFile> files = new HashMap<>();
  private int syncsToFail;

  /** Whether files can be opened for direct I/O. */
  boolean allowsDirect = true;

  /** The number of writes with direct I/O, which the JDK refuses unless they are aligned. */
  int directWrites;

  /** Fails the next {@code count} syncs that have dirty pages. */
  void failSyncs(int count) {
    syncsToFail = count;
  }

  /** Drops the page cache, which resets each file to its durable content. */
  void losePower() throws IOException {
    for (Map.Entry<Path, DurableFile> file : files.entrySet()) {
      if (Files.exists(file.getKey())) {
        Files.write(file.getKey(), file.getValue().bytes);
      }
    }
    files.clear();
  }

  /**
   * Opens a file. Its initial content is treated as durable, because segment files are synced
   * before they get their final name.
   */
  @Override
  public FileChannel open(Path path, OpenOption... options) throws IOException {
    boolean direct = Arrays.toString(options).contains("DIRECT");
    if (direct && !allowsDirect) {
      throw new IOException("Invalid argument");
    }
    if (!files.containsKey(path)) {
      files.put(path, new DurableFile(Files.readAllBytes(path)));
    }
    return new Channel(FileChannel.open(path, options), files.get(path), direct);
  }

  private final class Channel extends FileChannel {
    private final FileChannel pageCache;
    private final DurableFile durable;
    private final boolean direct;

    Channel(FileChannel pageCache, DurableFile durable, boolean direct) {
      this.direct = direct;
      this.pageCache = pageCache;
      this.durable = durable;
    }

    @Override
    public int write(ByteBuffer bytes, long position) throws IOException {
      return (int) onWritten(position, pageCache.write(bytes, position));
    }

    @Override
    public long write(ByteBuffer[] bytes, int offset, int length) throws IOException {
      return onWritten(pageCache.position(), pageCache.write(bytes, offset, length));
    }

    @Override
    public FileChannel position(long position) throws IOException {
      pageCache.position(position);
      return this;
    }

    private long onWritten(long position, long written) {
      directWrites += direct ? 1 : 0;
      for (long at = position / PAGE_BYTES; at * PAGE_BYTES < position + written; at++) {
        durable.dirty.add((int) at);
      }
      return written;
    }

    @Override
    public void force(boolean metaData) throws IOException {
      boolean fails = syncsToFail > 0 && !durable.dirty.isEmpty();
      if (!fails) {
        for (int page : durable.dirty) {
          int from = page * PAGE_BYTES;
          int length = Math.min(PAGE_BYTES, durable.bytes.length - from);
          pageCache.read(ByteBuffer.wrap(durable.bytes, from, length), from);
        }
      }
      durable.dirty.clear();
      if (fails) {
        syncsToFail--;
        throw new IOException("Input/output error");
      }
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      return pageCache.read(into, position);
    }

    @Override
    public long size() throws IOException {
      return pageCache.size();
    }

    @Override
    protected void implCloseChannel() throws IOException {
      pageCache.close();
    }

    @Override
    public int read(ByteBuffer into) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long position() {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileChannel truncate(long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
      throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }
  }
}
