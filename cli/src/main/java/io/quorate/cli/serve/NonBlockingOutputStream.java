// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.ContextBase;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * An output stream that never blocks. A replica logs on its protocol threads, which would stall on
 * a full pipe if the reader hung. The writes therefore pass through Logback's asynchronous
 * appender, which drops them if its queue is full.
 *
 * <p>An {@code AsyncAppender} in logback.xml would not be enough, because {@code serve} and the
 * user's state machine also print to the standard streams directly.
 */
public final class NonBlockingOutputStream extends OutputStream {
  /** The maximum number of queued writes. Each is one or a few lines. */
  static final int WRITES_MAX = 1024;

  private static final List<NonBlockingOutputStream> INSTALLED = new CopyOnWriteArrayList<>();
  private static final long DRAIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final AsyncAppenderBase<byte[]> queue = new AsyncAppenderBase<>();
  private volatile byte[] lastWritten = {};

  NonBlockingOutputStream(OutputStream out) {
    var destination =
        new AppenderBase<byte[]>() {
          @Override
          protected void append(byte[] bytes) {
            try {
              out.write(bytes);
            } catch (IOException e) {
              // The pipe has no reader. Keep trying, because another reader may open a named pipe.
            }
            lastWritten = bytes;
          }
        };
    destination.start();
    queue.setContext(new ContextBase());
    queue.setName("output");
    queue.setQueueSize(WRITES_MAX);
    queue.setNeverBlock(true);
    queue.addAppender(destination);
    queue.start();
  }

  /** Replaces {@link System#out} and {@link System#err} with non-blocking streams. */
  public static void install() {
    System.setOut(createPrintStream(FileDescriptor.out, System.out.charset()));
    System.setErr(createPrintStream(FileDescriptor.err, System.err.charset()));
  }

  private static PrintStream createPrintStream(FileDescriptor descriptor, Charset charset) {
    NonBlockingOutputStream stream = new NonBlockingOutputStream(new FileOutputStream(descriptor));
    INSTALLED.add(stream);
    return new PrintStream(stream, true, charset);
  }

  /** Waits briefly for queued output to be written before the process exits. */
  public static void drain() {
    INSTALLED.forEach(NonBlockingOutputStream::awaitDrained);
  }

  @Override
  public void write(int b) {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    queue.doAppend(Arrays.copyOfRange(bytes, offset, offset + length));
  }

  // Stopping the appender would also flush it, but shutdown hooks may still print afterwards.
  @SuppressWarnings("ReferenceEquality")
  void awaitDrained() {
    byte[] marker = new byte[0];
    long start = System.nanoTime();
    while (lastWritten != marker && System.nanoTime() - start < DRAIN_TIMEOUT_NANOS) {
      queue.doAppend(marker); // Repeated, because a full queue drops it.
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }
}
