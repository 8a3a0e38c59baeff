// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An output stream that never blocks. A replica logs on its protocol threads, which would stall on
 * a full pipe if the reader hung. A background thread therefore does the writing. If its queue is
 * full, lines are dropped, and their number is reported when output resumes.
 */
public final class NonBlockingOutputStream extends OutputStream {
  /** The maximum number of queued writes. Each is one or a few lines. */
  static final int WRITES_MAX = 1024;

  private static final List<NonBlockingOutputStream> INSTALLED = new CopyOnWriteArrayList<>();
  private static final int IDLE_SECONDS = 10;
  private static final int DRAIN_TIMEOUT_SECONDS = 2;

  private final OutputStream out;
  private final Charset charset;
  private final AtomicLong dropped = new AtomicLong();
  private final ThreadPoolExecutor writer;

  NonBlockingOutputStream(OutputStream out, Charset charset) {
    this.out = out;
    this.charset = charset;
    writer =
        new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WRITES_MAX),
            Thread.ofPlatform().daemon().name("output-", 0).factory());
    writer.allowCoreThreadTimeOut(true);
  }

  /** Replaces {@link System#out} and {@link System#err} with non-blocking streams. */
  public static void install() {
    System.setOut(createPrintStream(FileDescriptor.out, System.out.charset()));
    System.setErr(createPrintStream(FileDescriptor.err, System.err.charset()));
  }

  private static PrintStream createPrintStream(FileDescriptor descriptor, Charset charset) {
    NonBlockingOutputStream stream =
        new NonBlockingOutputStream(new FileOutputStream(descriptor), charset);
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
    byte[] copy = new byte[length];
    System.arraycopy(bytes, offset, copy, 0, length);
    try {
      writer.execute(() -> writeThrough(copy));
    } catch (RejectedExecutionException e) {
      dropped.addAndGet(countLines(copy));
    }
  }

  private void writeThrough(byte[] bytes) {
    try {
      long lost = dropped.get();
      if (lost > 0) {
        String notice = "quorate: " + lost + " lines were dropped because the output was blocked";
        out.write((notice + System.lineSeparator()).getBytes(charset));
        dropped.addAndGet(-lost);
      }
      out.write(bytes);
      out.flush();
    } catch (IOException e) {
      // The pipe has no reader. Drop these lines but keep writing later ones, because another
      // reader may open a named pipe.
      dropped.addAndGet(countLines(bytes));
    }
  }

  private static long countLines(byte[] bytes) {
    long lines = 0;
    for (byte b : bytes) {
      lines += b == '\n' ? 1 : 0;
    }
    return lines;
  }

  void awaitDrained() {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_TIMEOUT_SECONDS);
    FutureTask<Boolean> end = new FutureTask<>(() -> true);
    try {
      // Add the task directly to the queue, waiting for space if necessary. Submitting it to the
      // executor would fail if the queue is full.
      if (writer.getQueue().offer(end, DRAIN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        writer.prestartCoreThread();
        end.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      // The output is not being read, so give up.
    }
  }
}
