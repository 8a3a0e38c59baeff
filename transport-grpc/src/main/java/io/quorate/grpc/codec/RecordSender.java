// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.quorate.core.protocol.Refusal;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches records from multiple threads into frames and writes them to one stream. Writes are
 * serialized and respect flow control.
 *
 * <p>Once the sender is open, the stream's event loop sends the frames. All records queued by the
 * time the loop runs are sent together, regardless of the number of flushes. Batches therefore grow
 * when the loop is busy or the link is slow, but a flushed record never waits for a batch to fill.
 *
 * <p>This class is thread-safe. Methods block only while another thread copies a record.
 */
public final class RecordSender extends StreamWriter {
  /** The size at which a frame is sent without a flush. */
  private static final int FRAME_BYTES = 64 << 10;

  private static final int SPARE_FRAMES_MAX = 2;
  private static final int INITIAL_FRAME_BYTES = 256;

  /** The result of offering a record. */
  public enum OfferResult {
    /** The record was queued or sent. */
    ACCEPTED,
    /** The record was rejected because the queue is full. */
    FULL,
    /** The record was rejected because the stream has ended. */
    CLOSED
  }

  private final LongConsumer onBuffered;
  private final long bytesMax;
  private final ReentrantLock lock = new ReentrantLock();

  // The frame queue and its state, guarded by the lock.
  private final Deque<RecordBatch> fullFrames = new ArrayDeque<>();
  // The references are weak, so that an idle stream keeps no buffers.
  private final Deque<WeakReference<RecordBatch>> spareFrames = new ArrayDeque<>();
  private @Nullable RecordBatch currentFrame; // Null instead of empty.
  private long bytes;
  private boolean flushed;
  private boolean stopped;

  // Accessed only by the thread that is writing to the stream.
  private long writtenBytes; // Reported as buffered until the stream is ready again.

  /**
   * Creates a sender. Records are queued but not sent until {@code open} is called.
   *
   * @param bytesMax the queue limit; a larger record is accepted if the queue is empty
   * @param onBuffered receives each change in the memory of the frames that wait in the queue or in
   *     the stream, on any thread. An increase is reported with the sender's lock held
   */
  public RecordSender(long bytesMax, LongConsumer onBuffered) {
    this.onBuffered = onBuffered;
    this.bytesMax = bytesMax;
  }

  /**
   * Queues a record for sending, unless the queue is full or the stream has ended. The payload is
   * copied. See {@link RecordBatch} for the meaning of the fields.
   */
  public OfferResult offer(
      int type,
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
      int size = RecordBatch.sizeOf(payloadBytes);
      if (stopped) {
        return OfferResult.CLOSED;
      }
      if (bytes > 0 && bytes + size > bytesMax) {
        return OfferResult.FULL;
      }
      if (size >= FRAME_BYTES && currentFrame != null) {
        closeFrame(currentFrame); // A large record travels alone, so that it can fill a message.
      }
      openFrame().append(type, detail, tag, first, second, third, payload, offset, payloadBytes);
      due = afterAppend(size);
    } finally {
      lock.unlock();
    }
    if (due) {
      schedule();
    }
    return OfferResult.ACCEPTED;
  }

  /**
   * Queues an error response, even if the queue is full. Memory use stays bounded because the
   * connection limits the number of pending calls.
   */
  public void sendRefusal(long tag, Refusal refusal) {
    boolean due;
    lock.lock();
    try {
      if (stopped) {
        return;
      }
      RecordBatch frame = openFrame();
      int before = frame.length();
      RefusalCodec.append(frame, tag, refusal);
      due = afterAppend(frame.length() - before);
    } finally {
      lock.unlock();
    }
    if (due) {
      schedule();
    }
  }

  private RecordBatch openFrame() {
    while (currentFrame == null) {
      WeakReference<RecordBatch> spare = spareFrames.poll();
      // Only a stream with a backlog is likely to fill the frame.
      currentFrame =
          spare != null
              ? spare.get()
              : new RecordBatch(fullFrames.isEmpty() ? INITIAL_FRAME_BYTES : FRAME_BYTES);
    }
    return currentFrame;
  }

  private boolean afterAppend(int size) {
    bytes += size;
    RecordBatch frame = openFrame();
    if (frame.length() < FRAME_BYTES) {
      return false;
    }
    closeFrame(frame);
    return true;
  }

  private void closeFrame(RecordBatch frame) {
    fullFrames.add(frame);
    currentFrame = null;
    onBuffered.accept(frame.capacity());
  }

  /** Sends the queued records as soon as the stream is ready. */
  public void flush() {
    lock.lock();
    try {
      if (bytes == 0) {
        return;
      }
      flushed = true;
    } finally {
      lock.unlock();
    }
    schedule();
  }

  /**
   * Stops accepting and sending records because the stream has ended.
   *
   * @param unsent receives the tag of each record that was definitely not sent
   */
  public void onStreamEnded(LongConsumer unsent) {
    onEnded();
    Deque<RecordBatch> left = new ArrayDeque<>();
    lock.lock();
    try {
      if (!stopped) {
        stopped = true;
        left.addAll(fullFrames);
        if (currentFrame != null) {
          left.add(currentFrame);
        }
        fullFrames.clear();
        currentFrame = null;
        bytes = 0;
      }
    } finally {
      lock.unlock();
    }
    for (RecordBatch records : left) {
      records.rewind();
      while (records.advance()) {
        unsent.accept(records.tag());
      }
    }
  }

  /** Before the stream closes, this sends all records, ignoring flow control. */
  @Override
  protected void writeQueued(MessageStream<?> wire, boolean all) {
    while (!hasEnded() && (all || wire.isReady())) {
      if (writtenBytes > 0 && !all) {
        onBuffered.accept(-writtenBytes);
        writtenBytes = 0;
      }
      RecordBatch records = next(all);
      if (records == null) {
        return;
      }
      wire.write(FrameCodec.encodeRecords(records));
      reuse(records);
    }
  }

  private @Nullable RecordBatch next(boolean all) {
    lock.lock();
    try {
      RecordBatch next = fullFrames.poll();
      if (next != null) {
        writtenBytes += next.capacity();
      } else if (flushed || all) {
        flushed = false;
        next = currentFrame;
        currentFrame = null;
      }
      if (next != null) {
        bytes -= next.length() - FrameCodec.PREFIX_BYTES;
      }
      return next;
    } finally {
      lock.unlock();
    }
  }

  private void reuse(RecordBatch records) {
    if (records.capacity() > 3 * FRAME_BYTES) {
      return; // Do not reuse a buffer that grew to hold an unusually large record.
    }
    records.clear();
    lock.lock();
    try {
      if (spareFrames.size() < SPARE_FRAMES_MAX) {
        spareFrames.push(new WeakReference<>(records));
      }
    } finally {
      lock.unlock();
    }
  }
}
