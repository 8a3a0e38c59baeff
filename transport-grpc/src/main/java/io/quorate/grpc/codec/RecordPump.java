// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.core.protocol.Refusal;
import io.quorate.grpc.DrainLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches records from multiple threads into frames and writes them to one stream. Writes are
 * serialized and respect flow control.
 *
 * <p>Once the pump is open, the stream's event loop sends the frames. All records queued by the
 * time the loop runs are sent together, regardless of the number of flushes. Batches therefore grow
 * when the loop is busy or the link is slow, but a flushed record never waits for a batch to fill.
 *
 * <p>This class is thread-safe. Methods block only while another thread copies a record.
 */
public final class RecordPump {
  private static final int SPARE_FRAMES_MAX = 2;

  /** The stream operations that the pump needs. Called by one thread at a time. */
  public interface Wire {
    /** Returns true if the stream can accept a frame without excessive buffering. */
    boolean isReady();

    /** Sends a frame. The frame may be reused after this method returns. */
    void write(CallFrame frame);

    /** Closes the stream. Called at most once. */
    void close(Status status, Metadata trailers);
  }

  /** The result of offering a record. */
  public enum Offer {
    /** The record was queued or sent. */
    TAKEN,
    /** The record was rejected because the queue is full. */
    FULL,
    /** The record was rejected because the stream has ended. */
    CLOSED
  }

  /** The status and trailers with which to close the stream. */
  private record Ending(Status status, Metadata trailers) {}

  private final Wire wire;
  private final int frameBytes;
  private final long bytesMax;
  private final DrainLoop writer = new DrainLoop(this::turn, this::abort);
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  private final Deque<Records> full = new ArrayDeque<>();
  private final Deque<Records> spare = new ArrayDeque<>();
  private Records open;
  private long bytes;
  private boolean flushed;
  private boolean stopped;

  private volatile @Nullable Executor loop; // null until open
  private volatile CallFrame.@Nullable Hello hello;
  private volatile @Nullable Ending ending;
  private volatile boolean ended;
  private boolean closed; // accessed only in the drain loop

  /**
   * Creates a pump that sends only the handshake until it is opened.
   *
   * @param frameBytes the size at which a frame is sent without a flush
   * @param bytesMax the queue limit; a larger record is accepted if the queue is empty
   */
  public RecordPump(Wire wire, int frameBytes, long bytesMax) {
    this.wire = wire;
    this.frameBytes = frameBytes;
    this.bytesMax = bytesMax;
    open = new Records(frameBytes);
  }

  /** Sends the handshake, ahead of all records. */
  public void greet(CallFrame.Hello frame) {
    hello = frame;
    drain();
  }

  /**
   * Starts sending records.
   *
   * @param eventLoop the stream's event loop
   */
  public void open(Executor eventLoop) {
    loop = eventLoop;
    drain();
  }

  /** Offers a record; copies the payload. See {@link Records}. */
  public Offer offer(
      int what,
      int detail,
      long tag,
      long first,
      long second,
      long third,
      byte[] payload,
      int offset,
      int payloadBytes) {
    boolean due;
    lock.lock();
    try {
      int size = Records.sizeOf(payloadBytes);
      if (stopped) {
        return Offer.CLOSED;
      }
      if (bytes > 0 && bytes + size > bytesMax) {
        return Offer.FULL;
      }
      open.append(what, detail, tag, first, second, third, payload, offset, payloadBytes);
      due = appended(size);
    } finally {
      lock.unlock();
    }
    if (due) {
      writer.schedule(loop);
    }
    return Offer.TAKEN;
  }

  /**
   * Queues a refusal regardless of the queue limit. The number of pending calls is bounded
   * elsewhere.
   */
  public void refuse(long tag, Refusal refusal) {
    boolean due;
    lock.lock();
    try {
      if (stopped) {
        return;
      }
      int before = open.length();
      RefusalTable.append(open, tag, refusal);
      due = appended(open.length() - before);
    } finally {
      lock.unlock();
    }
    if (due) {
      writer.schedule(loop);
    }
  }

  private boolean appended(int size) {
    bytes += size;
    if (open.length() < frameBytes) {
      return false;
    }
    full.add(open);
    Records reused = spare.poll();
    open = reused == null ? new Records(frameBytes) : reused;
    return true;
  }

  /** Sends the queued records as soon as the stream is ready. */
  public void flush() {
    lock.lock();
    try {
      flushed = true;
    } finally {
      lock.unlock();
    }
    writer.schedule(loop);
  }

  /** Returns the number of queued bytes. */
  public long waitingBytes() {
    lock.lock();
    try {
      return bytes;
    } finally {
      lock.unlock();
    }
  }

  /** Sends all queued records, ignoring flow control, and then closes the stream. */
  public void close(Status status, Metadata trailers) {
    if (ending == null) {
      ending = new Ending(status, trailers);
    }
    drain();
  }

  /**
   * Stops accepting and sending records because the stream has ended.
   *
   * @param unsent receives the tag of each record that was definitely not sent
   */
  public void ended(LongConsumer unsent) {
    ended = true;
    Deque<Records> left = new ArrayDeque<>();
    lock.lock();
    try {
      if (!stopped) {
        stopped = true;
        left.addAll(full);
        left.add(open);
        full.clear();
        open = new Records(0);
        bytes = 0;
      }
    } finally {
      lock.unlock();
    }
    for (Records records : left) {
      records.rewind();
      while (records.advance()) {
        unsent.accept(records.tag());
      }
    }
  }

  /** Sends queued frames while the stream is ready. Call this whenever it becomes ready. */
  public void drain() {
    writer.drain();
  }

  /** Closes the stream after a write failure, which fails all of its pending calls. */
  private void abort(Status status) {
    if (!closed) {
      closed = true;
      wire.close(status, new Metadata());
    }
  }

  private void turn() {
    if (closed) {
      return;
    }
    Ending end = ending;
    if (!ended) {
      write(end != null);
    }
    if (end != null) {
      closed = true;
      wire.close(end.status(), end.trailers());
    }
  }

  private void write(boolean all) {
    CallFrame.Hello greeting = hello;
    if (greeting != null) {
      hello = null;
      wire.write(greeting);
    }
    while (loop != null && !ended && (all || wire.isReady())) {
      Records records = next(all);
      if (records == null) {
        return;
      }
      wire.write(new CallFrame.Traffic(records));
      reuse(records);
    }
  }

  private @Nullable Records next(boolean all) {
    lock.lock();
    try {
      Records next = full.poll();
      if (next == null && (flushed || all)) {
        flushed = false;
        if (open.count() > 0) {
          next = open;
          Records reused = spare.poll();
          open = reused == null ? new Records(frameBytes) : reused;
        }
      }
      if (next != null) {
        bytes -= next.length() - PeerFrameMarshaller.PREFIX_BYTES;
      }
      return next;
    } finally {
      lock.unlock();
    }
  }

  private void reuse(Records records) {
    if (records.capacity() > 2 * frameBytes) {
      return; // do not retain a buffer that grew for a rare large record
    }
    records.clear();
    lock.lock();
    try {
      if (spare.size() < SPARE_FRAMES_MAX) {
        spare.push(records);
      }
    } finally {
      lock.unlock();
    }
  }
}
