// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The stream to which a state machine writes its snapshot. Like a {@code FileOutputStream}, it is
 * thread-safe and ignores interrupts. Closing it leaves the target open.
 */
final class StateOutputStream extends OutputStream {
  private final OutputStream target;
  private final StreamFailure failure = new StreamFailure();
  private final AtomicLong position = new AtomicLong();
  private final byte[] oneByte = new byte[1];
  private volatile boolean closed;
  private boolean refusedWrite;

  StateOutputStream(OutputStream target) {
    this.target = target;
  }

  /** Returns the number of bytes written, without waiting for a write in progress. */
  long position() {
    return position.get();
  }

  @Override
  public synchronized void write(int value) throws IOException {
    oneByte[0] = (byte) value;
    write(oneByte, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    failure.rethrow();
    if (closed && length > 0) {
      refusedWrite = true;
      throw new IOException("the snapshot stream is closed");
    }
    boolean interrupted = ThreadState.setInterrupted(false);
    try {
      target.write(bytes, offset, length);
    } catch (IOException | RuntimeException | Error e) {
      failure.record(e);
      throw e;
    } finally {
      if (interrupted) {
        ThreadState.setInterrupted(true);
      }
    }
    position.lazySet(position.get() + length);
  }

  /** Refuses further writes, without waiting for a write in progress. */
  @Override
  public void close() {
    closed = true;
  }

  /**
   * Closes the stream, and returns true if it has accepted all writes.
   *
   * @throws IOException if the target has failed; its unchecked exceptions are also thrown again
   */
  synchronized boolean finish() throws IOException {
    close();
    failure.rethrow();
    return !refusedWrite;
  }
}
