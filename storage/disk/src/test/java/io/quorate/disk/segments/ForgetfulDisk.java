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
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Simulates Linux fsync failures. The real files act as the page cache, and a sync copies dirty
 * pages to a simulated disk. A failed sync marks the pages clean without writing them, so the next
 * sync succeeds and writes nothing.
 */
final class ForgetfulDisk implements Segment.Opener {
  private static final int PAGE_BYTES = 4096;

  /** A file's durable content and its dirty pages. */
  private static final class Platter {
    final byte[] bytes;
    final TreeSet<Integer> dirty = new TreeSet<>();

    Platter(byte[] bytes) {
      this.bytes = bytes;
    }
  }

  private final Map<Path, Platter> platters = new HashMap<>();
  private int syncsToFail;

  /** Fails the next {@code count} syncs that have dirty pages. */
  void failSyncs(int count) {
    syncsToFail = count;
  }

  /** Drops the page cache, which resets each file to its durable content. */
  void losePower() throws IOException {
    for (Map.Entry<Path, Platter> file : platters.entrySet()) {
      if (Files.exists(file.getKey())) {
        Files.write(file.getKey(), file.getValue().bytes);
      }
    }
    platters.clear();
  }

  /**
   * Treats a new file's content as durable, because segments are synced before they are renamed.
   */
  @Override
  public FileChannel open(Path path, OpenOption... options) throws IOException {
    if (!platters.containsKey(path)) {
      platters.put(path, new Platter(Files.readAllBytes(path)));
    }
    return new Channel(FileChannel.open(path, options), platters.get(path));
  }

  private final class Channel extends FileChannel {
    private final FileChannel memory;
    private final Platter platter;

    Channel(FileChannel memory, Platter platter) {
      this.memory = memory;
      this.platter = platter;
    }

    @Override
    public int write(ByteBuffer bytes, long position) throws IOException {
      int written = memory.write(bytes, position);
      for (long at = position / PAGE_BYTES; at * PAGE_BYTES < position + written; at++) {
        platter.dirty.add((int) at);
      }
      return written;
    }

    @Override
    public void force(boolean metaData) throws IOException {
      boolean fails = syncsToFail > 0 && !platter.dirty.isEmpty();
      if (!fails) {
        for (int page : platter.dirty) {
          int from = page * PAGE_BYTES;
          int length = Math.min(PAGE_BYTES, platter.bytes.length - from);
          memory.read(ByteBuffer.wrap(platter.bytes, from, length), from);
        }
      }
      platter.dirty.clear();
      if (fails) {
        syncsToFail--;
        throw new IOException("Input/output error");
      }
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      return memory.read(into, position);
    }

    @Override
    public long size() throws IOException {
      return memory.size();
    }

    @Override
    protected void implCloseChannel() throws IOException {
      memory.close();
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
    public long write(ByteBuffer[] bytes, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long position() {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileChannel position(long position) {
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
