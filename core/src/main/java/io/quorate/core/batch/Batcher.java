// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.batch;

import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Slab;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the commands of all callers into batches. There is no linger time: the open batch grows
 * while earlier ones are in flight, until the replica loop takes it.
 *
 * <p>Any thread may append, and the replica loop removes batches. The lock is held for at most the
 * time needed to copy one command.
 */
public final class Batcher {
  private final AdmissionLimiter admission;
  private final int batchBytesMax;
  private final int batchCommandsMax;
  private final LongSupplier monotonicNanos;
  private final ArrayDeque<Batch> fullBatches = new ArrayDeque<>();
  private final RecentCommandCache admitted = new RecentCommandCache();
  private @Nullable Batch openBatch;
  private int rocksDigest;
  private int pendingCommands;
  private int expectedBytes = 4096;
  private int expectedCommands = 16;
  private final AtomicLong unappliedCommands = new AtomicLong();

  // When the oldest full batch became the oldest, and a moving average of how long each one stays
  // so.
  private long oldestSinceNanos;
  private long proposalIntervalNanos;
  private volatile long proposalWaitNanos;

  /** Creates a batcher without an admission limit or a clock. */
  public Batcher(int batchBytesMax, int batchCommandsMax) {
    this(new AdmissionLimiter(Long.MAX_VALUE), batchBytesMax, batchCommandsMax, () -> 0);
  }

  /**
   * Creates a batcher with the given limits. A command above the size limit gets its own batch.
   *
   * @param monotonicNanos the monotonic clock, which is read once per batch
   */
  public Batcher(
      AdmissionLimiter admission,
      int batchBytesMax,
      int batchCommandsMax,
      LongSupplier monotonicNanos) {
    this.admission = admission;
    this.monotonicNanos = monotonicNanos;
    this.batchBytesMax = batchBytesMax;
    this.batchCommandsMax = batchCommandsMax;
  }

  /** Sets the value that new batches pass to {@link Slab.Writer#setRocksDigest}. */
  public synchronized void recordRocksDigest(int number) {
    rocksDigest = number;
  }

  public AdmissionLimiter admission() {
    return admission;
  }

  /** Admits and adds an internal command. Returns false if too many bytes are in flight. */
  public boolean tryAppend(CommandKind kind, byte[] payload, @Nullable ReplySink sink) {
    boolean fits = admission.tryAdmit(Slab.RECORD_HEADER_BYTES + payload.length);
    if (fits) {
      append(SubmitRequest.of(kind, payload), sink, 0);
    }
    return fits;
  }

  /**
   * Rejects all commands of a batch returned by {@link #pollBatch}, and releases the bytes that
   * were reserved for them.
   */
  public void reject(Batch batch, Refusal refusal) {
    onDequeued(batch);
    batch.rejectAll(refusal);
    admission.release(batch.sizeBytes());
  }

  /**
   * Adds a command to the open batch. The caller must already have reserved the command's size with
   * the admission limiter.
   */
  public synchronized void append(SubmitRequest command, @Nullable ReplySink sink, long tag) {
    Batch batch = openBatch;
    int recordBytes = command.sizeBytes();
    if (batch != null
        && (batch.sizeBytes() + recordBytes > batchBytesMax || batch.count() >= batchCommandsMax)) {
      onBatchFull();
      fullBatches.add(batch);
      batch = null;
    }
    if (batch == null) {
      batch =
          new Batch(
              Math.max(expectedBytes, recordBytes),
              expectedCommands,
              monotonicNanos.getAsLong(),
              rocksDigest);
      openBatch = batch;
    }
    batch.append(command, sink, tag);
    pendingCommands++;
    unappliedCommands.incrementAndGet();
  }

  /**
   * Adds an internal command like {@link #tryAppend}, but places it in its own batch ahead of all
   * waiting commands.
   */
  public synchronized boolean tryPrepend(
      CommandKind kind, byte[] payload, @Nullable ReplySink sink, long tag) {
    int bytes = Slab.RECORD_HEADER_BYTES + payload.length;
    if (!admission.tryAdmit(bytes)) {
      return false;
    }
    Batch batch = new Batch(bytes, 1, monotonicNanos.getAsLong(), rocksDigest);
    batch.append(SubmitRequest.of(kind, payload), sink, tag);
    onBatchFull();
    fullBatches.addFirst(batch);
    pendingCommands++;
    unappliedCommands.incrementAndGet();
    return true;
  }

  /**
   * Adds an admitted session command, unless it is a known duplicate.
   *
   * @return 0 if it was added, otherwise the current {@link #admittedRound}; as long as the round
   *     does not change, the original command is in flight or has been applied
   */
  public synchronized long appendUnlessDuplicate(
      SubmitRequest command, @Nullable ReplySink sink, long tag) {
    if (!admitted.admit(command.session(), command.sequence())) {
      return admitted.round();
    }
    append(command, sink, tag);
    return 0;
  }

  /**
   * Resets duplicate detection, so that retries are appended to the log again. Call this whenever a
   * batched command may have been dropped, such as after a leader change.
   */
  public synchronized void resetDuplicateDetection() {
    admitted.clear();
  }

  /** Returns a counter that every {@link #resetDuplicateDetection} increments. */
  public synchronized long admittedRound() {
    return admitted.round();
  }

  /** Removes the oldest batch, full or not, or returns null if there is none. */
  public synchronized @Nullable Batch pollBatch() {
    Batch batch = fullBatches.poll();
    if (batch == null) {
      batch = openBatch;
      openBatch = null;
    } else {
      long now = monotonicNanos.getAsLong();
      proposalIntervalNanos += (now - oldestSinceNanos - proposalIntervalNanos) / 8;
      oldestSinceNanos = now;
      proposalWaitNanos = Math.max(0, fullBatches.size() - 1) * proposalIntervalNanos;
    }
    if (batch != null) {
      pendingCommands -= batch.count();
      // Size the next batch like this one, to avoid resizing under steady load.
      int bytes = Math.max(batch.sizeBytes() + batch.sizeBytes() / 4, 1024);
      int count = Math.max(batch.count() + batch.count() / 4, 4);
      expectedBytes = Math.min(bytes, batchBytesMax);
      expectedCommands = Math.min(count, batchCommandsMax);
    }
    return batch;
  }

  private void onBatchFull() {
    if (fullBatches.isEmpty()) {
      oldestSinceNanos = monotonicNanos.getAsLong();
    }
    proposalWaitNanos = fullBatches.size() * proposalIntervalNanos;
  }

  /**
   * Estimates the wait for the disk, network or object store. The first full batch does not count,
   * because it is needed to keep the protocol busy.
   */
  long proposalWaitNanos() {
    return proposalWaitNanos;
  }

  /** Records that a batch no longer waits for the state machine. */
  public void onDequeued(Batch batch) {
    unappliedCommands.addAndGet(-batch.count());
  }

  /** Returns the number of appended commands that have not reached the state machine. */
  long unappliedCommands() {
    return unappliedCommands.get();
  }

  /** Returns true if a full batch is waiting. */
  public synchronized boolean hasFullBatch() {
    return !fullBatches.isEmpty();
  }

  /** Returns the number of waiting commands. */
  public synchronized int pendingCommands() {
    return pendingCommands;
  }
}
