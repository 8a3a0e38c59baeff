// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.batch.Batch;
import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.ApplyQueue.Task;
import io.quorate.core.runtime.shared.SharedState;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Applies committed entries in order, reading them from disk if they are no longer in memory. While
 * an entry is unreadable or waits for verification, later entries are held back, but other tasks
 * still run. No entry is ever skipped. Confined to the apply loop.
 */
final class CommittedEntryProcessor {
  private static final Logger LOG = ReplicaLogger.of(CommittedEntryProcessor.class);
  private static final long RETRY_PAUSE_NANOS = 5_000_000_000L;
  private static final long SNAPSHOT_TIMEOUT_NANOS = 5_000_000_000L;
  private static final int ENTRIES_PER_TURN_MAX = 64;

  /** Ends a turn early, so that a slow state machine does not delay replies and timers. */
  private static final long TURN_NANOS_MAX = 20_000_000;

  private final SharedState shared;
  private final ApplyHealthChecker healthChecker;
  private final EntryApplier applier;
  private final QueryExecutor queries;
  private final ArrayDeque<Task> deferred = new ArrayDeque<>();
  private Task.@Nullable Range range;
  private int rangeDone;
  private long lapStartNanos;

  // Whether applying is blocked by a damaged entry, and the number of repairs that had completed
  // when it became blocked. The entry is read again after the next repair.
  private boolean stalled;
  private long repairsWhenStalled;

  /**
   * Whether the next entry must wait until the current state has been verified against other
   * replicas.
   */
  private boolean unverified;

  private long retryNanos = Long.MAX_VALUE;

  /** If the next entry was compacted, the time by which its snapshot must have been queued. */
  private long snapshotDueNanos = Long.MAX_VALUE;

  CommittedEntryProcessor(
      SharedState shared,
      ApplyHealthChecker healthChecker,
      EntryApplier applier,
      QueryExecutor queries) {
    this.queries = queries;
    this.shared = shared;
    this.healthChecker = healthChecker;
    this.applier = applier;
  }

  /**
   * Applies queued entries and passes client requests to {@code requests}. Returns true if work
   * remains.
   */
  boolean process(Now now, BiConsumer<Task.Request, Now> requests) {
    healthChecker.watchdog().attach();
    unverified = false;
    if (now.monotonicNanos() >= retryNanos) {
      retryNanos = Long.MAX_VALUE;
    }
    if (stalled && shared.tasks.repairs() != repairsWhenStalled) {
      stalled = false;
    }
    lapStartNanos = shared.clock.monotonicNanos();
    long endNanos = lapStartNanos + TURN_NANOS_MAX;
    for (int entries = 0; entries < ENTRIES_PER_TURN_MAX && lapStartNanos < endNanos; ) {
      boolean unreadable = stalled || retryNanos() != Long.MAX_VALUE;
      shared.tasks.setUnreadable(unreadable);
      boolean blocked = unreadable || unverified;
      if (range != null && !blocked) {
        entries += applyRange(range, now);
        continue;
      }
      Task task = blocked || deferred.isEmpty() ? shared.tasks.poll() : deferred.poll();
      if (task == null) {
        Check.that(
            now.monotonicNanos() < snapshotDueNanos,
            "committed entries were compacted before they were applied");
        return false;
      }
      if (blocked && (task instanceof Task.Apply || task instanceof Task.Range)) {
        // The held tasks cannot grow without bound, because they still count towards the apply
        // backlog limit.
        deferred.add(task);
        continue;
      }
      switch (task) {
        case Task.Apply apply when !healthChecker.canApply(apply.entry()) -> {
          unverified = true;
          deferred.addFirst(task);
        }
        case Task.Apply apply -> {
          applier.apply(apply.entry(), apply.batch(), now);
          shared.tasks.limiter().commandTime().record(apply.entry().count(), lapNanos());
          shared.tasks.onApplied(apply.entry().sizeBytes());
          entries++;
          if (queries.hasFinishedQuery()) {
            return true;
          }
        }
        case Task.Range next -> {
          range = next;
          rangeDone = 0;
        }
        case Task.Install install -> {
          if (applier.install(install.snapshot())) {
            // Resume applying, because the snapshot may cover the unreadable entry.
            stalled = false;
            snapshotDueNanos = Long.MAX_VALUE;
          }
          shared.tasks.onInstalled();
        }
        case Task.Reads reads -> {
          requests.accept(reads, now);
          lapStartNanos = shared.clock.monotonicNanos();
        }
        case Task.Request request -> requests.accept(request, now);
      }
    }
    return true;
  }

  /** Returns the time since the previous call, or since the start of the turn. */
  private long lapNanos() {
    long start = lapStartNanos;
    lapStartNanos = shared.clock.monotonicNanos();
    return lapStartNanos - start;
  }

  /** Returns when the wait for a file descriptor or a snapshot ends, or Long.MAX_VALUE. */
  long retryNanos() {
    return Math.min(retryNanos, snapshotDueNanos);
  }

  private int applyRange(Task.Range work, Now now) {
    while (rangeDone < work.batches().length
        && applier.skipIfObsolete(work.fromSlot() + rangeDone, work.batches()[rangeDone])) {
      rangeDone++;
    }
    if (rangeDone == work.batches().length) {
      endRange();
      return 0;
    }
    long from = work.fromSlot() + rangeDone;
    long through = work.fromSlot() + work.batches().length - 1;
    // Read the repair counter before the entries, so that a repair during the read is not missed.
    long repairsBefore = shared.tasks.repairs();
    List<Entry> entries;
    try {
      entries = shared.storage.log().read(from, through, ApplyQueue.READ_BACK_BYTES_MAX);
    } catch (DamagedEntries damage) {
      entries = damage.before();
      if (entries.isEmpty()) {
        stalled = true;
        repairsWhenStalled = repairsBefore;
        shared.reportDamage(damage);
        return 0;
      }
    } catch (NoSpace e) {
      LOG.warn("cannot read committed entries, and will retry: {}", e.getMessage());
      retryNanos = now.monotonicNanos() + RETRY_PAUSE_NANOS;
      return 0;
    }
    if (entries.isEmpty()) {
      // A received snapshot has replaced the entries. Later entries may be queued before the task
      // that installs it, so they must be held back.
      snapshotDueNanos = now.monotonicNanos() + SNAPSHOT_TIMEOUT_NANOS;
      return 0;
    }
    for (Entry entry : entries) {
      if (!healthChecker.canApply(entry)) {
        unverified = true;
        // Report no progress, so that the apply loop does not spin while results are being
        // verified.
        return 0;
      }
      applier.apply(entry, work.batches()[rangeDone++], now);
      shared.tasks.limiter().commandTime().record(entry.count(), lapNanos());
    }
    if (rangeDone == work.batches().length) {
      endRange();
    }
    return entries.size();
  }

  private void endRange() {
    range = null;
    shared.tasks.onApplied(ApplyQueue.READ_BACK_BYTES_MAX);
  }

  /**
   * Empties the queue. Fails the callers of all queued entries, and passes other tasks to {@code
   * requests}.
   */
  void rejectAll(Refusal refusal, Consumer<Task.Request> requests) {
    if (range != null) {
      rejectBatches(range, rangeDone, refusal);
      range = null;
    }
    for (Task task = pollTaskToReject(); task != null; task = pollTaskToReject()) {
      switch (task) {
        case Task.Apply apply -> {
          if (apply.batch() != null) {
            apply.batch().rejectAll(refusal);
          }
        }
        case Task.Range next -> rejectBatches(next, 0, refusal);
        case Task.Install install -> {}
        case Task.Request request -> requests.accept(request);
      }
    }
  }

  private @Nullable Task pollTaskToReject() {
    return deferred.isEmpty() ? shared.tasks.poll() : deferred.poll();
  }

  private static void rejectBatches(Task.Range range, int from, Refusal refusal) {
    for (int i = from; i < range.batches().length; i++) {
      Batch batch = range.batches()[i];
      if (batch != null) {
        batch.rejectAll(refusal);
      }
    }
  }
}
