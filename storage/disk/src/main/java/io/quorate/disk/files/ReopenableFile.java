// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.node.files.FileDescriptors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A file that holds no descriptor while it is idle. The caller's interrupt flag is cleared during
 * I/O and restored afterwards, because an interrupt would close the channel for all threads. This
 * class is thread-safe.
 *
 * <p>If the process has no free descriptor, an operation throws {@link NoSpace} and can be retried.
 */
public final class ReopenableFile implements AutoCloseable {
  /** Opens the file without creating it. */
  public interface Opener {
    FileChannel open() throws IOException;
  }

  private interface Operation {
    long run(FileChannel channel) throws IOException;
  }

  private static final int OPEN_FILES_BUDGET = 2048;
  private static final AtomicInteger OPEN_FILES = new AtomicInteger();

  private final Path path;
  private final Opener opener;
  private final @Nullable Object fileKey;
  private final long size;

  private @Nullable FileChannel channel;
  private int users;
  private boolean idle;
  private boolean closed;

  /** Opens an existing file. */
  public ReopenableFile(Path path, Opener opener) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
    this.path = path;
    this.opener = opener;
    this.fileKey = attributes.fileKey();
    this.size = attributes.size();
    this.channel = opener.open();
    OPEN_FILES.incrementAndGet();
  }

  /**
   * Returns true if the process has so many of these files open that a writer should close its own
   * at once. Otherwise thousands of groups that wake together could exhaust the descriptors.
   */
  public static boolean isOverBudget() {
    return OPEN_FILES.get() > OPEN_FILES_BUDGET;
  }

  /**
   * Opens this file a second time, for {@link #tryWriteDirect}. Returns null if that fails, as on a
   * file system that has no direct I/O, or whose blocks are larger than a page.
   */
  public @Nullable ReopenableFile openDirect(Opener directOpener) {
    try {
      if (DirectIo.isSupported(path)) {
        var direct = new ReopenableFile(path, directOpener);
        if (Objects.equals(fileKey, direct.fileKey)) {
          return direct;
        }
        direct.close();
      }
    } catch (IOException e) {
      // The caller uses this instance instead, which reports any real fault.
    }
    return null;
  }

  /** Returns the size that the file had when it was first opened. */
  public long size() {
    return size;
  }

  /** Reads until the array is full or the file ends. Returns the number of bytes read. */
  public int read(long position, byte[] into) throws IOException {
    ByteBuffer buffer = TransferBuffers.take();
    try {
      return (int) use(open -> read(open, position, into, buffer));
    } finally {
      TransferBuffers.release(buffer);
    }
  }

  private static int read(FileChannel open, long position, byte[] into, ByteBuffer buffer)
      throws IOException {
    int done = 0;
    while (done < into.length) {
      buffer.clear().limit(Math.min(buffer.capacity(), into.length - done));
      int bytes = open.read(buffer, position + done);
      if (bytes < 0) {
        break;
      }
      buffer.get(0, into, done, bytes);
      done += bytes;
    }
    return done;
  }

  /** Writes all remaining bytes of the buffer. */
  public void write(ByteBuffer bytes, long position) throws IOException {
    write(List.of(bytes), position);
  }

  /** Writes the remaining bytes of all parts, with one system call if they are small. */
  public void write(List<ByteBuffer> parts, long position) throws IOException {
    ByteBuffer buffer = TransferBuffers.take();
    try {
      use(open -> write(open, position, parts, buffer));
    } finally {
      TransferBuffers.release(buffer);
    }
  }

  /**
   * Writes whole pages. Returns false and writes nothing if they do not fit into the free direct
   * buffers. The JDK would leak native memory to align a heap buffer.
   */
  public boolean tryWriteDirect(List<ByteBuffer> parts, long position, long bytes)
      throws IOException {
    ByteBuffer[] buffers = TransferBuffers.takeDirect(bytes);
    if (buffers.length == 0) {
      return false;
    }
    try {
      copy(parts, buffers);
      keepOpen();
      use(open -> DirectIo.write(open, buffers, position));
      return true;
    } finally {
      Arrays.stream(buffers).forEach(TransferBuffers::release);
    }
  }

  /** Fills the buffers in their order, and prepares them for a write. */
  private static void copy(List<ByteBuffer> parts, ByteBuffer[] buffers) {
    int current = 0;
    for (ByteBuffer part : parts) {
      while (part.remaining() > buffers[current].remaining()) {
        fill(buffers[current++], part);
      }
      buffers[current].put(part);
    }
    Arrays.stream(buffers).forEach(ByteBuffer::flip);
  }

  /** Fills a buffer with the next bytes of a longer part. */
  private static void fill(ByteBuffer buffer, ByteBuffer part) {
    int bytes = buffer.remaining();
    buffer.put(part.slice(part.position(), bytes));
    part.position(part.position() + bytes);
  }

  private static long write(
      FileChannel open, long position, List<ByteBuffer> parts, ByteBuffer buffer)
      throws IOException {
    // Split at page boundaries, because the kernel must read a page that is written only in part.
    buffer.limit(buffer.capacity() - (int) (position % TransferBuffers.PAGE_BYTES));
    long at = position;
    for (ByteBuffer part : parts) {
      while (part.remaining() > buffer.remaining()) {
        fill(buffer, part);
        at = drain(buffer, open, at);
      }
      buffer.put(part);
    }
    return drain(buffer, open, at);
  }

  /** Writes and clears a buffer, and returns the position after its bytes. */
  private static long drain(ByteBuffer buffer, FileChannel open, long position) throws IOException {
    long at = position;
    buffer.flip();
    while (buffer.hasRemaining()) {
      at += open.write(buffer, at);
    }
    buffer.clear();
    return at;
  }

  /** Syncs the data of the file. */
  public void force() throws IOException {
    use(open -> {
      open.force(/* metaData= */ false);
      return 0;
    });
  }

  /**
   * Keeps the file open until {@link #markIdle}. A write and its sync must use the same descriptor,
   * or the sync might not report a write error.
   */
  public synchronized void keepOpen() throws ClosedChannelException {
    ensureOpen();
    idle = false;
  }

  /** Closes the descriptor once it is unused. Later operations open it only while they run. */
  public synchronized void markIdle() {
    idle = true;
    closeIfUnused();
  }

  private long use(Operation operation) throws IOException {
    FileChannel open;
    synchronized (this) {
      open = ensureOpen();
      users++;
    }
    boolean interrupted = Thread.interrupted();
    try {
      return operation.run(open);
    } finally {
      synchronized (this) {
        users--;
        closeIfUnused();
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private FileChannel ensureOpen() throws ClosedChannelException {
    if (closed) {
      throw new ClosedChannelException();
    }
    if (channel == null) {
      try {
        if (!Objects.equals(
            fileKey, Files.readAttributes(path, BasicFileAttributes.class).fileKey())) {
          throw new StorageFault(
              path + " was replaced while the replica was running; restart the replica");
        }
        channel = FileDescriptors.openNow(opener::open);
        OPEN_FILES.incrementAndGet();
      } catch (FileDescriptors.ExhaustedException e) {
        throw new NoSpace(
            "cannot open " + path + ": too many open files; " + FileDescriptors.HINT, e);
      } catch (IOException e) { // Readers would mistake an IOException for damaged data.
        throw new StorageFault(
            "failed to reopen %s: %s; %s".formatted(path, e, ErrorHints.of(e)), e);
      }
    }
    return channel;
  }

  private void closeIfUnused() {
    if (idle && users == 0 && channel != null) {
      try {
        channel.close();
      } catch (IOException ignored) {
        // A failed close loses no data, because all acknowledged writes have already been synced.
      }
      channel = null;
      OPEN_FILES.decrementAndGet();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    markIdle();
  }
}
