// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

/**
 * The stream from which a state machine restores its state. Like a {@code FileInputStream}, it
 * fills every read, reports all remaining bytes as available, skips without reading, is thread-safe
 * and ignores interrupts. Closing it leaves the source open.
 */
final class StateInputStream extends InputStream {
  private final DataInputStream source;
  private final long length;
  private final StreamFailure failure = new StreamFailure();
  private final AtomicLong position = new AtomicLong();
  private final CRC32C checksum = new CRC32C();
  private final byte[] oneByte = new byte[1];

  /** The bytes that were skipped, but not yet taken from the source. */
  private long skipped;

  private int lastReadBytes;
  private boolean closed;
  private boolean refusedRead;

  StateInputStream(InputStream source, long length) {
    this.source = new DataInputStream(source);
    this.length = length;
  }

  /** Returns the number of bytes read or skipped, without waiting for a read in progress. */
  long position() {
    return position.get();
  }

  long remaining() {
    return length - position();
  }

  /** Returns the CRC32C of the bytes that were read. */
  synchronized long checksum() {
    return checksum.getValue();
  }

  /** Returns the size of the latest read. */
  synchronized int lastReadBytes() {
    return lastReadBytes;
  }

  @Override
  public synchronized int read() throws IOException {
    return read(oneByte, 0, 1) < 0 ? -1 : oneByte[0] & 0xFF;
  }

  @Override
  public synchronized int read(byte[] bytes, int offset, int wanted) throws IOException {
    Objects.checkFromIndexSize(offset, wanted, bytes.length);
    int count = Math.min(wanted, available());
    if (count == 0) {
      return wanted == 0 ? 0 : -1;
    }
    fetch(bytes, offset, count);
    checksum.update(bytes, offset, count);
    lastReadBytes = count;
    position.lazySet(position() + count);
    return count;
  }

  @Override
  public synchronized long skip(long wanted) throws IOException {
    requireUsable();
    long count = Math.max(0, Math.min(wanted, remaining()));
    skipped += count;
    position.lazySet(position() + count);
    return count;
  }

  @Override
  public synchronized int available() throws IOException {
    requireUsable();
    return (int) Math.min(Integer.MAX_VALUE, remaining());
  }

  @Override
  public synchronized void close() {
    closed = true;
  }

  /**
   * Closes the stream, and returns false if a read of further bytes was refused because the state
   * machine had closed it.
   *
   * @throws IOException if the source has failed; its unchecked exceptions are also thrown again
   */
  synchronized boolean finish() throws IOException {
    close();
    failure.rethrow();
    return !refusedRead;
  }

  /** Returns the remaining bytes, even if the stream is closed. */
  synchronized byte[] readRest() throws IOException {
    byte[] rest = new byte[(int) remaining()];
    fetch(rest, 0, rest.length);
    return rest;
  }

  private void requireUsable() throws IOException {
    failure.rethrow();
    if (closed) {
      refusedRead |= remaining() > 0;
      throw new IOException("the snapshot stream is closed");
    }
  }

  private void fetch(byte[] bytes, int offset, int count) throws IOException {
    boolean interrupted = ThreadState.setInterrupted(false);
    try {
      source.skipNBytes(skipped);
      skipped = 0;
      source.readFully(bytes, offset, count); // In the lab, TeaVM's readNBytes never returns.
    } catch (IOException | RuntimeException | Error e) {
      failure.record(e);
      throw e;
    } finally {
      if (interrupted) {
        ThreadState.setInterrupted(true);
      }
    }
  }
}
