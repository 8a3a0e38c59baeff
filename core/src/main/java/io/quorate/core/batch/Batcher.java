// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.batch;

import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Slab;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gathers commands of all callers into slabs. There is no waiting time: while the protocol's
 * pipeline is full the open batch grows, and whatever is there goes when there is room again.
 *
 * <p>Any thread appends, the replica's loop cuts. Guarded by its own monitor, held for the copy of
 * one command at most.
 *
 * <p>A command comes as arguments, though they are many: an object that holds them would be
 * allocated for each command, 48 bytes, since the compiler does not inline all the way from the
 * caller to the slab ({@code SlabBenchmark.append} with {@code -prof gc} shows it).
 */
public final class Batcher {
  private final Admission admission;
  private final int batchBytesMax;
  private final int batchCommandsMax;
  private final LongSupplier monotonicNanos;
  private final ArrayDeque<Batch> full = new ArrayDeque<>();
  private final AdmittedSequences admitted = new AdmittedSequences();
  private @Nullable Batch open;
  private int commands;
  private int expectedBytes = 4096;
  private int expectedCommands = 16;

  /** Creates a batcher without an admission limit or a clock. */
  public Batcher(int batchBytesMax, int batchCommandsMax) {
    this(new Admission(Long.MAX_VALUE), batchBytesMax, batchCommandsMax, () -> 0);
  }

  /**
   * Makes batches of at most these sizes; a larger single command gets a batch of its own.
   *
   * @param monotonicNanos read once for each batch
   */
  public Batcher(
      Admission admission, int batchBytesMax, int batchCommandsMax, LongSupplier monotonicNanos) {
    this.admission = admission;
    this.monotonicNanos = monotonicNanos;
    this.batchBytesMax = batchBytesMax;
    this.batchCommandsMax = batchCommandsMax;
  }

  public Admission admission() {
    return admission;
  }

  /** Admits and adds an internal command. Returns false if too many bytes are in flight. */
  public boolean tryAppend(CommandKind kind, byte[] payload, @Nullable ReplySink sink) {
    boolean fits = admission.tryAdmit(Slab.RECORD_HEADER_BYTES + payload.length);
    if (fits) {
      append(kind, 0, 0, 0, payload, 0, payload.length, sink, 0);
    }
    return fits;
  }

  /** Refuses all commands of a batch that was cut, and releases their bytes. */
  public void refuse(Batch batch, Refusal why) {
    batch.refuseAll(why);
    admission.release(batch.sizeBytes());
  }

  /** Adds one admitted command. */
  public synchronized void append(
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int payloadBytes,
      @Nullable ReplySink sink,
      long tag) {
    Batch batch = open;
    int recordBytes = Slab.RECORD_HEADER_BYTES + payloadBytes;
    if (batch != null
        && (batch.sizeBytes() + recordBytes > batchBytesMax || batch.count() >= batchCommandsMax)) {
      full.add(batch);
      batch = null;
    }
    if (batch == null) {
      batch =
          new Batch(
              Math.max(expectedBytes, recordBytes), expectedCommands, monotonicNanos.getAsLong());
      open = batch;
    }
    batch.append(
        kind, session, sequence, acknowledgedBelow, payload, offset, payloadBytes, sink, tag);
    commands++;
  }

  /** Like {@link #tryAppend}, but in a batch of its own ahead of all waiting commands. */
  public synchronized boolean tryPrepend(
      CommandKind kind, byte[] payload, @Nullable ReplySink sink, long tag) {
    int bytes = Slab.RECORD_HEADER_BYTES + payload.length;
    if (!admission.tryAdmit(bytes)) {
      return false;
    }
    Batch batch = new Batch(bytes, 1, monotonicNanos.getAsLong());
    batch.append(kind, 0, 0, 0, payload, 0, payload.length, sink, tag);
    full.addFirst(batch);
    commands++;
    return true;
  }

  /**
   * Adds one admitted command of a session, unless it is known to have been added before.
   *
   * @return 0 if it was added; otherwise the {@link #admittedGeneration} in which it had been added
   *     before: it is on its way or was applied as long as that does not change
   */
  public synchronized long appendUnlessRepeated(
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int payloadBytes,
      @Nullable ReplySink sink,
      long tag) {
    if (!admitted.admit(session, sequence)) {
      return admitted.generation();
    }
    append(
        CommandKind.SESSION,
        session,
        sequence,
        acknowledgedBelow,
        payload,
        offset,
        payloadBytes,
        sink,
        tag);
    return 0;
  }

  /**
   * Something that was added did not or may not take effect: commands that are sent again are to be
   * logged again.
   */
  public synchronized void forgetAdmitted() {
    admitted.forget();
  }

  /** Changes with every {@link #forgetAdmitted}. */
  public synchronized long admittedGeneration() {
    return admitted.generation();
  }

  /** Takes the oldest batch, full or not; null when there is nothing. */
  public synchronized @Nullable Batch cut() {
    Batch batch = full.poll();
    if (batch == null) {
      batch = open;
      open = null;
    }
    if (batch != null) {
      commands -= batch.count();
      // The next batch is likely to be of a similar size: no regrowing under steady load.
      int bytes = Math.max(batch.sizeBytes() + batch.sizeBytes() / 4, 1024);
      int count = Math.max(batch.count() + batch.count() / 4, 4);
      expectedBytes = Math.min(bytes, batchBytesMax);
      expectedCommands = Math.min(count, batchCommandsMax);
    }
    return batch;
  }

  /** Whether a batch waits that is as large as it may be. */
  public synchronized boolean hasFull() {
    return !full.isEmpty();
  }

  /** How many commands wait. */
  public synchronized int commands() {
    return commands;
  }
}
