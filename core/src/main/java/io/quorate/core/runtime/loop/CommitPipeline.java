// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.NodeId;
import io.quorate.core.batch.Batch;
import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogView;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.runtime.shared.SharedState;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Moves batches from the batcher through the protocol to the apply loop, and fails the callers of
 * batches that are rejected or abandoned. Confined to the replica loop.
 */
final class CommitPipeline {
  private record ProposedBatch(long slot, Batch batch) {}

  private final SharedState shared;
  private final BatchPacer pacer = new BatchPacer();
  private final ApplyWakeThrottle wakeUps = new ApplyWakeThrottle();

  /** Batches that this replica proposed and has not passed to the apply loop, in slot order. */
  private final ArrayDeque<ProposedBatch> waiting = new ArrayDeque<>();

  // The last committed slot, and the last slot passed to the apply loop. Invariant: lastQueuedSlot
  // ≤ committed.
  private long committed;
  private long lastQueuedSlot;

  CommitPipeline(SharedState shared) {
    this.shared = shared;
    this.committed = shared.applier.appliedSlot();
    this.lastQueuedSlot = committed;
  }

  long committedSlot() {
    return committed;
  }

  boolean isBacklogged() {
    return shared.tasks.backlogBytes() > shared.limits.applyBacklogBytesMax();
  }

  /**
   * Returns true if some committed entries have not been passed to the apply loop yet because its
   * queue is full.
   */
  boolean hasUnqueuedCommits() {
    return lastQueuedSlot < committed;
  }

  /**
   * Reports the number of waiting commands to the protocol and, unless proposals are paused,
   * submits as many batches as the protocol accepts.
   */
  void propose(boolean paused, ReplicaCore core, Now now, Effects out) {
    core.gathered(shared.batcher.pendingCommands());
    pacer.onCommitted(committed, now.monotonicNanos());
    while (!paused && mayPropose(core, now)) {
      Batch batch = shared.batcher.pollBatch();
      if (batch == null) {
        break;
      }
      batch.markProposed(now.monotonicNanos());
      shared.metrics.queueTimes().add(batch.proposedNanos() - batch.openedNanos(), batch.count());
      core.step(new Event.Submitted(batch), now, out);
    }
  }

  private boolean mayPropose(ReplicaCore core, Now now) {
    boolean full = shared.batcher.hasFullBatch();
    return !core.saturated(full, now)
        && (full || !pacer.shouldWait(shared.batcher.pendingCommands(), now.monotonicNanos()));
  }

  void onProposed(long slot, Batch batch) {
    shared.metrics.batchesProposed().increment();
    ProposedBatch last = waiting.peekLast();
    Check.that(last == null || last.slot < slot, "slot %s was already proposed", slot);
    waiting.add(new ProposedBatch(slot, batch));
    pacer.onProposed(slot, batch.count(), batch.proposedNanos());
  }

  void commit(long slot) {
    Check.that(slot >= committed, "commit slot decreased from %s to %s", committed, slot);
    committed = slot;
  }

  /** Passes committed entries to the apply loop until its backlog is full. */
  void enqueueCommitted(LogView log) {
    while (lastQueuedSlot < committed && !isBacklogged()) {
      long slot = lastQueuedSlot + 1;
      Entry entry = log.get(slot);
      if (entry != null) {
        shared.tasks.offerEntry(entry, take(slot));
        lastQueuedSlot = slot;
      } else {
        // The entry was evicted from memory, which happens only after it is durable. The apply loop
        // will read it from disk.
        long through = Math.min(committed, log.firstSlot() - 1);
        Check.that(through >= slot, "committed slot %s is neither in memory nor on disk", slot);
        @Nullable Batch[] batches = new @Nullable Batch[(int) Math.min(through - slot + 1, 1024)];
        for (int i = 0; i < batches.length; i++) {
          batches[i] = take(slot + i);
        }
        shared.tasks.offerRange(slot, batches);
        lastQueuedSlot = slot + batches.length - 1;
      }
      wakeUps.onQueued();
    }
  }

  /** Wakes the apply loop for the queued entries if that is due. Returns when to call again. */
  long wakeApplyLoop(boolean leads, long nowNanos) {
    boolean awaited = leads || shared.tasks.hasWaitingCalls();
    if (wakeUps.takeWakeUp(awaited, shared.tasks.backlogBytes(), nowNanos)) {
      shared.tasks.wake();
    }
    return wakeUps.deadlineNanos();
  }

  private @Nullable Batch take(long slot) {
    ProposedBatch first = waiting.peekFirst();
    if (first == null || first.slot > slot) {
      return null;
    }
    Check.that(
        first.slot == slot,
        "the batch proposed for slot %s is still pending, but the later slot %s is about to be"
            + " applied",
        first.slot,
        slot);
    waiting.removeFirst();
    return first.batch;
  }

  void install(SnapshotRef snapshot) {
    // The snapshot may be older than the last queued entry if it was requested to replace damaged
    // entries. The apply loop ignores the snapshot if those entries have since been repaired and
    // applied.
    lastQueuedSlot = Math.max(lastQueuedSlot, snapshot.slot());
    committed = Math.max(committed, lastQueuedSlot);
    shared.metrics.snapshotsInstalled().increment();
    shared.tasks.offerSnapshot(snapshot);
  }

  /**
   * Resets duplicate detection because batched commands may have been dropped. Their retries are
   * then appended to the log again.
   */
  void resetDuplicateDetection() {
    shared.batcher.resetDuplicateDetection();
  }

  void reject(Batch batch, Refusal refusal) {
    // Reset duplicate detection first, because the callers may retry as soon as they are rejected.
    resetDuplicateDetection();
    shared.metrics.commandsRefused().add(batch.count());
    shared.batcher.reject(batch, refusal);
  }

  void rejectUnproposed(Refusal refusal) {
    for (Batch batch = shared.batcher.pollBatch();
        batch != null;
        batch = shared.batcher.pollBatch()) {
      reject(batch, refusal);
    }
  }

  void onNotCommitted(long fromSlot, Refusal refusal) {
    Check.that(
        fromSlot > committed,
        "cannot reject committed slot %s: commit slot is %s",
        fromSlot,
        committed);
    resetDuplicateDetection();
    pacer.reset();
    while (!waiting.isEmpty() && waiting.getLast().slot >= fromSlot) {
      shared.batcher.reject(waiting.removeLast().batch, refusal);
    }
  }

  /**
   * Fails all proposed batches as indeterminate, because this replica will not learn their outcome.
   */
  void abandonProposed(@Nullable NodeId leader, String reason) {
    Refusal refusal = new Refusal(RefusalCode.INDETERMINATE, leader, reason);
    pacer.reset();
    for (ProposedBatch next = waiting.poll(); next != null; next = waiting.poll()) {
      shared.batcher.reject(next.batch, refusal);
    }
  }

  void rejectAll(Refusal halted) {
    abandonProposed(null, halted.text());
    for (Batch batch = shared.batcher.pollBatch();
        batch != null;
        batch = shared.batcher.pollBatch()) {
      shared.batcher.reject(batch, halted);
    }
  }
}
