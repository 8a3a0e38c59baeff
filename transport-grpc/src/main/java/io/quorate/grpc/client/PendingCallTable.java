// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.grpc.codec.RecordBatch;
import io.quorate.grpc.codec.RefusalCodec;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the pending calls of one connection. Each call is identified on the wire by its index in
 * this table, so the tags that callers choose need not be unique. Indexes are reused.
 *
 * <p>Invariant: every call is removed exactly once, and the thread that removes it completes it.
 */
final class PendingCallTable {
  private static final Logger log = LoggerFactory.getLogger(PendingCallTable.class);

  /** Small, because a process can have thousands of idle connections. */
  private static final int INITIAL_CAPACITY = 4;

  private final int callsMax;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable ReplySink[] sinks = new ReplySink[INITIAL_CAPACITY];
  private long[] tags = new long[INITIAL_CAPACITY];
  private boolean[] mutating = new boolean[INITIAL_CAPACITY];
  private int[] free = new int[INITIAL_CAPACITY];
  private int freeCount;
  private int used;
  private boolean closed;

  // Scratch space for delivering the responses in one frame. Used only by the receiving thread.
  private @Nullable ReplySink[] answered = new ReplySink[INITIAL_CAPACITY];
  private long[] answeredTags = new long[INITIAL_CAPACITY];
  private final Set<ReplySink> sinksToFlush =
      Collections.newSetFromMap(new IdentityHashMap<>(INITIAL_CAPACITY));

  PendingCallTable(int callsMax) {
    this.callsMax = callsMax;
  }

  /**
   * Registers a call.
   *
   * @param changesState whether the call may change state, so that a lost response leaves its
   *     outcome unknown
   * @return the call's index, or a negative value if the table is full
   */
  int add(ReplySink sink, long tag, boolean changesState) {
    lock.lock();
    try {
      int number;
      if (freeCount > 0) {
        number = free[--freeCount];
      } else if (used < callsMax) {
        number = used++;
        if (number == tags.length) {
          grow();
        }
      } else {
        return -1;
      }
      sinks[number] = sink;
      tags[number] = tag;
      mutating[number] = changesState;
      return number;
    } finally {
      lock.unlock();
    }
  }

  boolean isEmpty() {
    lock.lock();
    try {
      return freeCount == used;
    } finally {
      lock.unlock();
    }
  }

  private void grow() {
    int size = tags.length * 2;
    sinks = Arrays.copyOf(sinks, size);
    tags = Arrays.copyOf(tags, size);
    mutating = Arrays.copyOf(mutating, size);
    free = Arrays.copyOf(free, size);
  }

  /** Removes a call. Returns false if it was already removed. */
  boolean remove(int number) {
    lock.lock();
    try {
      return take(number) != null;
    } finally {
      lock.unlock();
    }
  }

  private @Nullable ReplySink take(long number) {
    if (number < 0 || number >= used) {
      return null;
    }
    int slot = (int) number;
    ReplySink sink = sinks[slot];
    if (sink != null) {
      sinks[slot] = null;
      free[freeCount++] = slot;
    }
    return sink;
  }

  /**
   * Delivers the responses in a frame to their callers. Only the receiving thread may call this.
   *
   * @return the number of responses that match no call
   */
  int deliverResponses(RecordBatch records) {
    int count = take(records);
    int unmatched = 0;
    records.rewind();
    for (int i = 0; i < count && records.advance(); i++) {
      ReplySink sink = answered[i];
      if (sink == null) {
        unmatched++;
        continue;
      }
      answered[i] = null;
      sinksToFlush.add(sink);
      deliver(sink, answeredTags[i], records);
    }
    sinksToFlush.forEach(PendingCallTable::flush);
    sinksToFlush.clear();
    return unmatched;
  }

  private static void deliver(ReplySink sink, long tag, RecordBatch record) {
    try {
      if (record.type() == RecordBatch.RecordType.DONE) {
        sink.done(tag, record.first(), record.second(), record.payload());
      } else {
        sink.refused(tag, RefusalCodec.read(record));
      }
    } catch (Throwable e) {
      logCallbackFailure(e);
    }
  }

  private static void flush(ReplySink sink) {
    try {
      sink.flush();
    } catch (Throwable e) {
      logCallbackFailure(e);
    }
  }

  /**
   * Logs an exception thrown by a response callback. The exception must not propagate, because the
   * remaining calls have already been removed from the table and would never be completed.
   */
  private static void logCallbackFailure(Throwable thrown) {
    log.error("a response callback threw an exception", thrown);
  }

  /**
   * Removes all calls that have a response in this frame, so that the lock is acquired once per
   * frame and is not held during callbacks.
   */
  private int take(RecordBatch records) {
    int count = 0;
    records.rewind();
    lock.lock();
    try {
      while (records.advance()) {
        if (count == answered.length) {
          answered = Arrays.copyOf(answered, count * 2);
          answeredTags = Arrays.copyOf(answeredTags, count * 2);
        }
        long number = records.tag();
        ReplySink sink = closed ? null : take(number);
        answered[count] = sink;
        answeredTags[count] = sink == null ? 0 : tags[(int) number];
        count++;
      }
    } finally {
      lock.unlock();
    }
    return count;
  }

  /**
   * Fails a call if it is still pending.
   *
   * @param writeRefusal the refusal if the call may change state
   * @param readRefusal the refusal if it is read-only
   */
  void reject(long number, Refusal writeRefusal, Refusal readRefusal) {
    ReplySink sink;
    long tag;
    Refusal refusal;
    lock.lock();
    try {
      sink = take(number);
      if (sink == null) {
        return;
      }
      tag = tags[(int) number];
      refusal = mutating[(int) number] ? writeRefusal : readRefusal;
    } finally {
      lock.unlock();
    }
    try {
      sink.refused(tag, refusal);
    } catch (Throwable e) {
      logCallbackFailure(e);
    }
    flush(sink);
  }

  /** Fails all pending calls, and ignores later responses. See {@link #reject}. */
  void rejectAll(Refusal writeRefusal, Refusal readRefusal) {
    int count;
    lock.lock();
    try {
      closed = true;
      count = used;
    } finally {
      lock.unlock();
    }
    for (int number = 0; number < count; number++) {
      reject(number, writeRefusal, readRefusal);
    }
  }
}
