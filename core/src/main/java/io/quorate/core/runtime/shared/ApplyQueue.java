// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.batch.Batch;
import io.quorate.core.events.EventQuestions;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Slab;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Gateway.ReplySink;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * What waits for the apply loop, and how that is woken. Any thread may add; the apply loop takes.
 */
public final class ApplyQueue {
  /** Of entries that are read back from the disk, so much is in memory at a time. */
  public static final int READ_BACK_BYTES_MAX = 4 << 20;

  /** Something to do, in the order in which it came. */
  public sealed interface Task {
    record Apply(Entry entry, @Nullable Batch batch) implements Task {}

    /** Entries that are no longer in memory, from {@code fromSlot}, one for each batch. */
    record Range(long fromSlot, @Nullable Batch[] batches) implements Task {}

    record Install(SnapshotRef snapshot) implements Task {}

    /** A call that does not change the state. */
    sealed interface Request extends Task {}

    record Reads(List<ReadCall> calls, ReadCall.Terms terms) implements Request {}

    record Watch(EventQuestions.Asked question) implements Request {}

    /** A command of a session that was admitted before. Its bytes count as admitted. */
    record Retry(
        long session,
        long sequence,
        long acknowledgedBelow,
        byte[] payload,
        ReplySink sink,
        long tag,
        long generation,
        long deadlineNanos)
        implements Request {
      public long admittedBytes() {
        return (long) Slab.RECORD_HEADER_BYTES + payload.length;
      }
    }

    /** Submits or refuses a command whose validation is not thread-safe. */
    record Submit(Runnable action) implements Request {}

    record TakeSnapshot(ReplySink sink, long tag) implements Request {}
  }

  // Entries are bounded by the backlog limit of the loop, reads by their own queues and limit.
  private final MpscUnboundedAtomicArrayQueue<Task> tasks =
      new MpscUnboundedAtomicArrayQueue<>(1024);
  private final AtomicLong backlogBytes = new AtomicLong();
  private final AtomicLong repairs = new AtomicLong();
  private final AtomicLong submissions = new AtomicLong();
  public final Waker waker = new Waker();

  /** A committed entry, the next one; by the replica's loop, which wakes afterwards. */
  public void offerEntry(Entry entry, @Nullable Batch batch) {
    backlogBytes.addAndGet(entry.sizeBytes());
    tasks.add(new Task.Apply(entry, batch));
  }

  /** Committed entries that are on disk only. */
  public void offerRange(long fromSlot, @Nullable Batch[] batches) {
    backlogBytes.addAndGet(READ_BACK_BYTES_MAX);
    tasks.add(new Task.Range(fromSlot, batches));
  }

  /** Queues a task that holds no entries, and wakes the apply loop. */
  public void offer(Task task) {
    tasks.add(task);
    wake();
  }

  /** Damaged entries were put back: what waits for one may look again. */
  public void onRepaired() {
    repairs.incrementAndGet();
    wake();
  }

  /** Queues a {@link Task.Submit}. The action also runs if the replica halts. */
  public void offerSubmission(Runnable action) {
    submissions.incrementAndGet();
    offer(
        new Task.Submit(() -> {
          action.run();
          submissions.decrementAndGet();
        }));
  }

  /** Returns true if commands wait to be validated or applied. */
  public boolean hasCommands() {
    return backlogBytes.get() != 0 || hasSubmissions();
  }

  /** Returns true if commands wait to be validated. */
  public boolean hasSubmissions() {
    return submissions.get() != 0;
  }

  public void wake() {
    waker.wake();
  }

  /** Committed bytes that wait here. */
  public long backlogBytes() {
    return backlogBytes.get();
  }

  /** How often damaged entries were put back. */
  public long repairs() {
    return repairs.get();
  }

  /** The next task; null if there is none. By the apply loop. */
  public @Nullable Task poll() {
    return tasks.poll();
  }

  /** So many bytes wait no more. By the apply loop. */
  public void applied(long bytes) {
    backlogBytes.addAndGet(-bytes);
  }
}
