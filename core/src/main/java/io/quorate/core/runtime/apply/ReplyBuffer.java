// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.SealState;
import io.quorate.core.batch.Batch;
import io.quorate.core.batch.Batcher;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the apply loop's replies to clients, and flushes each reply sink once per loop iteration.
 * Confined to the apply loop.
 */
public final class ReplyBuffer implements Applier.ReplyHandler {
  private static final int SINKS_MAX = 64;

  private final Batcher batcher;
  private final ConsensusMetrics metrics;
  private final Clock clock;
  private final List<ReplySink> touched = new ArrayList<>();

  // The batch that is being applied, and how many of its commands were answered.
  private @Nullable Batch batch;
  private int answered;

  public ReplyBuffer(Batcher batcher, ConsensusMetrics metrics, Clock clock) {
    this.batcher = batcher;
    this.metrics = metrics;
    this.clock = clock;
  }

  void begin(Batch next) {
    batch = next;
    answered = 0;
  }

  @Override
  public void done(int ordinal, long index, long epoch, byte[] result) {
    answered = ordinal + 1;
    Batch current = batch;
    ReplySink sink = current == null ? null : current.sink(ordinal);
    if (current != null && sink != null) {
      sink.done(current.tag(ordinal), index, epoch, result);
      touch(sink);
    }
  }

  @Override
  public void refused(int ordinal, Refusal why) {
    answered = ordinal + 1;
    if (why.code().outcome() == Outcome.NOT_APPLIED) {
      // The command was admitted but not applied, so its retry must not be treated as a duplicate.
      batcher.resetDuplicateDetection();
    }
    Batch current = batch;
    ReplySink sink = current == null ? null : current.sink(ordinal);
    if (current != null && sink != null) {
      refuse(sink, current.tag(ordinal), why);
    }
  }

  void end(Batch applied) {
    batch = null;
    long elapsedNanos = clock.now().monotonicNanos() - applied.openedNanos();
    metrics.commandTimes().add(elapsedNanos, applied.count());
    batcher.admission().release(applied.sizeBytes());
  }

  /** Fails the remaining commands of the current batch after a fatal error in the state machine. */
  void abort(Refusal why) {
    if (batch != null) {
      batch.refuseFrom(answered, why);
      batch = null;
    }
  }

  /**
   * Fails the callers of a batch that an installed snapshot covers. The snapshot does not contain
   * the batch's results.
   */
  void refuseCovered(Batch covered) {
    String why = "the result is unknown because a snapshot replaced the command's log entry";
    batcher.refuse(covered, Refusal.of(RefusalCode.INDETERMINATE, why));
  }

  /**
   * Rejects a batch that was appended after a backend switch closed the log. The clients retry
   * their commands on the new backend.
   */
  void refuseSealed(Batch late) {
    batcher.refuse(late, SealState.SWITCHING);
  }

  void refuse(ReplySink sink, long tag, Refusal why) {
    sink.refused(tag, why);
    touch(sink);
  }

  /**
   * Registers a reply sink to be flushed. The list is searched from the end, because consecutive
   * replies usually go to the same sink.
   */
  public void touch(ReplySink sink) {
    if (touched.lastIndexOf(sink) < 0) {
      if (touched.size() == SINKS_MAX) {
        flush();
      }
      touched.add(sink);
    }
  }

  void flush() {
    for (int i = 0; i < touched.size(); i++) {
      touched.get(i).flush();
    }
    touched.clear();
  }
}
