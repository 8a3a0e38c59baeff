// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.Applier;
import io.quorate.core.batch.Batch;
import io.quorate.core.log.Entry;
import io.quorate.core.port.Clock;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.port.CommandTracer.Applied;
import io.quorate.core.port.CommandTracer.Command;
import io.quorate.core.port.CommandTracer.Led;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Seat;
import io.quorate.core.session.Nonce;
import org.jspecify.annotations.Nullable;

/** Reports executed commands to a tracer. Confined to the apply loop. */
final class ApplyTracer implements Applier.ExecutionListener {
  private final CommandTracer tracer;
  private final Seat seat;
  private final Clock clock;
  private final long startedNanos;

  /** The batch of the current entry, if this replica proposed it. */
  private @Nullable Batch batch;

  /** The current command, or null if it is not traced. */
  private @Nullable Command command;

  private long beganNanos;

  ApplyTracer(CommandTracer tracer, Seat seat, Clock clock) {
    this.tracer = tracer;
    this.seat = seat;
    this.clock = clock;
    this.startedNanos = clock.now().wallNanos();
  }

  /**
   * Returns the listener that traces an entry's commands, or null if the entry was created before
   * this replica started. Most such entries were already applied and traced before the restart.
   */
  public Applier.@Nullable ExecutionListener listenerFor(Entry entry, @Nullable Batch localBatch) {
    batch = localBatch;
    return localBatch == null && entry.timeNanos() < startedNanos ? null : this;
  }

  @Override
  public void beforeExecute(Nonce nonce, long session, long sequence) {
    command = null;
    if (tracer.traces(nonce, sequence)) {
      command = new Command(nonce, session, sequence);
      beganNanos = clock.monotonicNanos();
    }
  }

  @Override
  public void afterExecute(long index, long epoch, boolean failed) {
    Command executed = command;
    if (executed == null) {
      return;
    }
    Now now = clock.now();
    long zero = now.wallNanos() - now.monotonicNanos();
    Batch localBatch = batch;
    Led led =
        localBatch == null
            ? null
            : new Led(zero + localBatch.openedNanos(), zero + localBatch.proposedNanos());
    tracer.applied(
        new Applied(
            seat.group(),
            seat.self(),
            executed,
            index,
            epoch,
            failed,
            zero + beganNanos,
            now.wallNanos(),
            led));
  }
}
