// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.batch.Batch;
import io.quorate.core.batch.Batcher;
import io.quorate.core.batch.WaitingTimeLimiter;
import io.quorate.core.events.WatchRequestQueue;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The input queue of the apply loop. Any thread may add tasks, and only the apply loop removes
 * them.
 */
public final class ApplyQueue {
  /** The size limit for one read of entries from disk. */
  public static final int READ_BACK_BYTES_MAX = 4 << 20;

  /** A task for the apply loop. Tasks are queued in arrival order. */
  public sealed interface Task {
    record Apply(Entry entry, @Nullable Batch batch) implements Task {}

    /**
     * A task to read committed entries from disk and apply them, starting at {@code fromSlot}. For
     * each slot, {@code batches} holds the locally proposed batch, or null if there is none.
     */
    record Range(long fromSlot, @Nullable Batch[] batches) implements Task {}

    record Install(SnapshotRef snapshot) implements Task {}

    /** A client request that runs on the apply loop but does not modify the state machine. */
    sealed interface Request extends Task {}

    record Reads(List<PendingReadRequest> calls, PendingReadRequest.Preconditions preconditions)
        implements Request {}

    record Watch(WatchRequestQueue.WatchRequest request) implements Request {}

    /** A retry of an admitted session command. Its bytes count towards the admission limit. */
    record Retry(SubmitRequest command, ReplySink sink, long tag, long round, long deadlineNanos)
        implements Request {}

    /**
     * A task that validates and submits a command on the apply loop. It is used unless the state
     * machine allows concurrent validation.
     */
    record Submit(Runnable action) implements Request {}

    record TakeSnapshot(ReplySink sink, long tag) implements Request {}
  }

  // The queue itself is unbounded, because the replica loop limits the size of the queued entries
  // and reads have their own limit. Its chunks are small, because an idle group keeps one.
  private final MpscUnboundedAtomicArrayQueue<Task> tasks = new MpscUnboundedAtomicArrayQueue<>(64);
  private final AtomicLong backlogBytes = new AtomicLong();
  private final AtomicLong repairs = new AtomicLong();
  private final AtomicLong submissions = new AtomicLong();
  private final AtomicLong installs = new AtomicLong();
  public final ActorWaker waker = new ActorWaker();
  private final WaitingTimeLimiter limiter;
  private volatile boolean unreadable;
  private volatile boolean waitingCalls;

  /** Creates a queue that has no batcher or clock. */
  public ApplyQueue() {
    this(new WaitingTimeLimiter(new Batcher(1, 1), () -> 0));
  }

  public ApplyQueue(WaitingTimeLimiter limiter) {
    this.limiter = limiter;
  }

  public WaitingTimeLimiter limiter() {
    return limiter;
  }

  /**
   * Queues the next committed entry. The replica loop calls this, and then wakes the apply loop.
   */
  public void offerEntry(Entry entry, @Nullable Batch batch) {
    if (batch != null) {
      limiter.onCommitted(batch);
    }
    backlogBytes.addAndGet(entry.sizeBytes());
    tasks.add(new Task.Apply(entry, batch));
  }

  /** Queues committed entries that must be read from disk. */
  public void offerRange(long fromSlot, @Nullable Batch[] batches) {
    backlogBytes.addAndGet(READ_BACK_BYTES_MAX);
    tasks.add(new Task.Range(fromSlot, batches));
  }

  /** Queues a received snapshot, and wakes the apply loop. */
  public void offerSnapshot(SnapshotRef snapshot) {
    installs.incrementAndGet();
    tasks.add(new Task.Install(snapshot));
    wake();
  }

  /** Records that a snapshot was restored or skipped. Called by the apply loop. */
  public void onInstalled() {
    installs.decrementAndGet();
  }

  /** Returns true from the time a snapshot is queued until the state machine has restored it. */
  public boolean isRestoring() {
    return installs.get() != 0;
  }

  /** Queues a client request, and wakes the apply loop. */
  public void offer(Task.Request task) {
    tasks.add(task instanceof Task.Reads reads ? admit(reads) : task);
    wake();
  }

  /** Refuses the queries that would wait too long, and returns the other reads. */
  private Task.Reads admit(Task.Reads reads) {
    List<PendingReadRequest> admitted = new ArrayList<>(reads.calls().size());
    for (PendingReadRequest call : reads.calls()) {
      if (call.runtimeQuery() != null || limiter.admitsRead(call.sink(), admitted.size())) {
        admitted.add(call);
      } else {
        ReplyUtils.reject(call.sink(), call.tag(), WaitingTimeLimiter.REFUSAL);
      }
    }
    limiter.addQueuedReads(admitted.size());
    return new Task.Reads(admitted, reads.preconditions());
  }

  /** Signals that damaged entries were repaired, so that the apply loop can read them again. */
  public void onRepaired() {
    repairs.incrementAndGet();
    wake();
  }

  /**
   * Queues a {@link Task.Submit}. The action runs even if the replica halts, so that it can reject
   * its command.
   */
  public void offerSubmission(Runnable action) {
    submissions.incrementAndGet();
    offer(
        new Task.Submit(() -> {
          action.run();
          submissions.decrementAndGet();
        }));
  }

  /** Returns true if any commands are waiting to be validated or applied. */
  public boolean hasCommands() {
    return backlogBytes.get() != 0 || hasSubmissions();
  }

  /** Returns true if any commands are waiting to be validated. */
  public boolean hasSubmissions() {
    return submissions.get() != 0;
  }

  public void wake() {
    waker.wake();
  }

  /** Returns the size of the committed entries that are waiting to be applied. */
  public long backlogBytes() {
    return backlogBytes.get();
  }

  /** Records whether the next committed entry cannot be read. Called by the apply loop. */
  public void setUnreadable(boolean value) {
    if (unreadable != value) {
      unreadable = value;
    }
  }

  /** Returns true if the apply loop has committed entries that it can apply. */
  public boolean isApplying() {
    return backlogBytes.get() != 0 && !unreadable;
  }

  /**
   * Records whether reads, watches or retries wait for entries. Called by the apply loop.
   *
   * @return true if they have just begun to wait
   */
  public boolean setWaitingCalls(boolean waiting) {
    if (waitingCalls == waiting) {
      return false;
    }
    waitingCalls = waiting;
    return waiting;
  }

  public boolean hasWaitingCalls() {
    return waitingCalls;
  }

  /** Returns the number of repairs signaled so far. */
  public long repairs() {
    return repairs.get();
  }

  /** Removes the next task, or returns null if there is none. Called by the apply loop. */
  public @Nullable Task poll() {
    Task task = tasks.poll();
    if (task instanceof Task.Reads reads) {
      limiter.addQueuedReads(-reads.calls().size());
    }
    return task;
  }

  /** Subtracts applied bytes from the backlog. Called by the apply loop. */
  public void onApplied(long bytes) {
    backlogBytes.addAndGet(-bytes);
  }
}
