// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.LogSealTracker;
import io.quorate.core.batch.Batch;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.shared.SharedState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the apply loop's replies to clients, and flushes each reply sink once per loop iteration.
 * Confined to the apply loop.
 */
final class ReplyBuffer implements Applier.ReplyHandler {
  private static final int SINKS_MAX = 64;

  // A slow state machine must not hold back finished replies, or clients would see no progress.
  private static final long HOLD_NANOS_MAX = 50_000_000;
  private static final int REPLIES_PER_CLOCK_READ = 16;

  private final SharedState shared;
  private final List<ReplySink> sinksToFlush = new ArrayList<>();

  // The batch that is being applied, and how many of its commands were answered.
  private @Nullable Batch batch;
  private int answered;

  private int unflushed;
  private long flushDueNanos;

  ReplyBuffer(SharedState shared) {
    this.shared = shared;
  }

  void begin(Batch next) {
    shared.batcher.onDequeued(next);
    batch = next;
    answered = 0;
  }

  @Override
  public void onResult(int ordinal, long index, long epoch, byte[] result) {
    answered = ordinal + 1;
    Batch current = batch;
    ReplySink sink = current == null ? null : current.sink(ordinal);
    if (current != null && sink != null) {
      sink.done(current.tag(ordinal), index, epoch, result);
      markForFlush(sink);
    }
  }

  @Override
  public void onRejected(int ordinal, Refusal reason) {
    answered = ordinal + 1;
    if (reason.code().outcome() == Outcome.NOT_APPLIED) {
      // The command was admitted but not applied, so its retry must not be treated as a duplicate.
      shared.batcher.resetDuplicateDetection();
    }
    Batch current = batch;
    ReplySink sink = current == null ? null : current.sink(ordinal);
    if (current != null && sink != null) {
      reject(sink, current.tag(ordinal), reason);
    }
  }

  void end(Batch applied) {
    batch = null;
    long elapsedNanos = shared.clock.monotonicNanos() - applied.openedNanos();
    shared.metrics.commandTimes().add(elapsedNanos, applied.count());
    shared.batcher.admission().release(applied.sizeBytes());
  }

  /** Fails the remaining commands of the current batch after a fatal error in the state machine. */
  void abort(Refusal reason) {
    if (batch != null) {
      batch.rejectFrom(answered, reason);
      batch = null;
    }
  }

  /** Fails the callers of a committed batch whose results are unavailable. */
  void failIndeterminate(Batch unanswered, String reason) {
    shared.batcher.reject(
        unanswered,
        Refusal.of(RefusalCode.INDETERMINATE, "the result is unknown because " + reason));
  }

  /**
   * Rejects a batch that was appended after a backend switch closed the log. The clients retry
   * their commands on the new backend.
   */
  void rejectSealed(Batch late) {
    shared.batcher.reject(late, LogSealTracker.SWITCHING);
  }

  void reject(ReplySink sink, long tag, Refusal reason) {
    sink.refused(tag, reason);
    markForFlush(sink);
  }

  /**
   * Registers a reply sink to be flushed. The list is searched from the end, because consecutive
   * replies usually go to the same sink.
   */
  public void markForFlush(ReplySink sink) {
    if (sinksToFlush.lastIndexOf(sink) < 0) {
      if (sinksToFlush.size() == SINKS_MAX) {
        flush();
      }
      sinksToFlush.add(sink);
    }
    if (++unflushed % REPLIES_PER_CLOCK_READ == 0) {
      long now = shared.clock.monotonicNanos();
      if (unflushed == REPLIES_PER_CLOCK_READ) {
        flushDueNanos = now + HOLD_NANOS_MAX;
      } else if (now >= flushDueNanos) {
        flush();
      }
    }
  }

  void flush() {
    for (int i = 0; i < sinksToFlush.size(); i++) {
      sinksToFlush.get(i).flush();
    }
    sinksToFlush.clear();
    unflushed = 0;
  }
}
