// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.Applier;
import io.quorate.core.batch.Batch;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.shared.SharedState;
import org.jspecify.annotations.Nullable;

/**
 * Applies one entry or snapshot, and notifies the components that track the applied state. Confined
 * to the apply loop.
 */
public final class EntryApplier {
  private final SharedState shared;
  private final Applier applier;
  private final FailureReporter failures;
  private final ApplyHealthChecker healthChecker;
  private final ReplyBuffer replies;
  private final SnapshotManager snapshots;
  private final @Nullable ApplyTracer tracer;
  private final Runnable onEffects;

  EntryApplier(
      SharedState shared,
      ApplyHealthChecker healthChecker,
      ReplyBuffer replies,
      SnapshotManager snapshots,
      Runnable onEffects) {
    this.shared = shared;
    this.healthChecker = healthChecker;
    this.replies = replies;
    this.snapshots = snapshots;
    this.onEffects = onEffects;
    applier = shared.applier;
    CommandTracer target = shared.components.tracer();
    tracer = target == null ? null : new ApplyTracer(target, shared.seat, shared.clock);
    failures = new FailureReporter(shared.metrics, shared.components.effects());
    applier.setFailureListener(failures);
  }

  /**
   * Returns true if an installed snapshot covers the slot or the log is sealed, and fails any
   * commands that were waiting for the slot.
   */
  boolean skipIfObsolete(long slot, @Nullable Batch batch) {
    if (slot <= applier.appliedSlot()) {
      if (batch != null) {
        replies.failIndeterminate(batch, "a snapshot replaced the command's log entry");
      }
      return true;
    }
    if (applier.seal().isSealed()) {
      // A backend switch has closed the log. The old backend may still commit entries, but no
      // replica applies them.
      if (batch != null) {
        replies.rejectSealed(batch);
      }
      return true;
    }
    return false;
  }

  void apply(Entry entry, @Nullable Batch batch, Now now) {
    if (skipIfObsolete(entry.slot(), batch)) {
      return;
    }
    String withheld = batch == null ? null : healthChecker.withholdReason();
    if (batch != null && withheld != null) {
      replies.failIndeterminate(batch, withheld);
      apply(entry, null, now);
      return;
    }
    Applier.ExecutionListener listener = tracer == null ? null : tracer.listenerFor(entry, batch);
    if (batch == null) {
      applier.apply(entry, null, listener);
    } else {
      replies.begin(batch);
      applier.apply(entry, replies, listener);
      replies.end(batch);
    }
    healthChecker.onApplied(entry);
    shared.metrics.commandsApplied().add(entry.count());
    shared.components.observer().onApplied(entry, applier.outbox());
    shared.group.onApplied(entry);
    shared.identity.onApplied(applier);
    shared.control.onApplied(applier);
    snapshots.onApplied(entry, now);
  }

  /**
   * Installs a snapshot. Returns false if the applied state already covers the snapshot, or if a
   * backend switch has closed the log.
   */
  boolean install(SnapshotRef snapshot) {
    if (snapshot.slot() <= applier.appliedSlot() || applier.seal().isSealed()) {
      return false;
    }
    snapshots.install(snapshot);
    healthChecker.onSnapshotInstalled();
    shared.group.onSnapshotInstalled(snapshot);
    shared.identity.onApplied(applier);
    shared.control.onRestored(applier);
    return true;
  }

  /** Makes the apply loop's latest progress visible to the other threads. */
  void publish() {
    healthChecker.turn();
    boolean advanced = applier.appliedSlot() != shared.progress.appliedSlot();
    if (healthChecker.isUnverifiedLeader()) {
      if (advanced) {
        shared.progress.publishSlot(applier.appliedSlot());
        shared.queue.onApplied();
      }
    } else if (advanced || applier.appliedEpoch() != shared.progress.appliedEpoch()) {
      long effectsBefore = shared.progress.effectChanges();
      shared.progress.publish(applier, snapshots.checkpointDueBytes());
      healthChecker.reportProgress();
      shared.queue.onApplied();
      if (shared.progress.effectChanges() != effectsBefore) {
        failures.checkHandlers(applier.outbox());
        onEffects.run();
      }
    }
  }

  /** Returns the error for reads and retries while the state is in doubt, otherwise null. */
  @Nullable Refusal refusalIfUnverified() {
    String reason = healthChecker.withholdReason();
    return reason == null ? null : Refusal.of(RefusalCode.NOT_READY, reason);
  }
}
