// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.Applier;
import io.quorate.core.batch.Batch;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.runtime.shared.ControlStateTracker;
import io.quorate.core.runtime.shared.GroupIdentityTracker;
import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.core.runtime.shared.ReplicaEventQueue;
import org.jspecify.annotations.Nullable;

/**
 * Applies one entry or snapshot, and notifies the components that track the applied state. Confined
 * to the apply loop.
 */
public final class EntryApplier {
  private final Applier applier;
  private final ApplyHealthChecker healthChecker;
  private final ReplyBuffer replies;
  private final SnapshotManager snapshots;
  private final ApplyProgress progress;
  private final MembershipTracker group;
  private final GroupIdentityTracker identity;
  private final ControlStateTracker control;
  private final ConsensusMetrics metrics;
  private final ReplicaObserver observer;
  private final @Nullable ApplyTracer tracer;
  private final Runnable onEffects;

  public EntryApplier(
      Applier applier,
      ApplyHealthChecker healthChecker,
      ReplyBuffer replies,
      SnapshotManager snapshots,
      ApplyProgress progress,
      MembershipTracker group,
      GroupIdentityTracker identity,
      ControlStateTracker control,
      ConsensusMetrics metrics,
      ReplicaObserver observer,
      @Nullable ApplyTracer tracer,
      Runnable onEffects) {
    this.applier = applier;
    this.healthChecker = healthChecker;
    this.replies = replies;
    this.snapshots = snapshots;
    this.progress = progress;
    this.group = group;
    this.identity = identity;
    this.control = control;
    this.metrics = metrics;
    this.observer = observer;
    this.tracer = tracer;
    this.onEffects = onEffects;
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
    metrics.commandsApplied().add(entry.count());
    observer.onApplied(entry, applier.outbox());
    group.onApplied(entry);
    identity.onApplied(applier);
    control.onApplied(applier);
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
    group.onSnapshotInstalled(snapshot);
    identity.onApplied(applier);
    control.onRestored(applier);
    return true;
  }

  /** Makes the apply loop's latest progress visible to the other threads. */
  void publish(ReplicaEventQueue loop) {
    healthChecker.turn();
    boolean advanced = applier.appliedSlot() != progress.appliedSlot();
    if (healthChecker.isUnverifiedLeader()) {
      if (advanced) {
        progress.publishSlot(applier.appliedSlot());
        loop.onApplied();
      }
    } else if (advanced || applier.appliedEpoch() != progress.appliedEpoch()) {
      long effectsBefore = progress.effectChanges();
      progress.publish(applier, snapshots.checkpointDueBytes());
      healthChecker.reportProgress();
      loop.onApplied();
      if (progress.effectChanges() != effectsBefore) {
        onEffects.run();
      }
    }
  }

  /** Returns the error for reads and retries while the state is in doubt, otherwise null. */
  @Nullable Refusal refusalIfUnverified() {
    String reason = healthChecker.withholdReason();
    return reason == null ? null : Refusal.of(RefusalCode.NOT_READY, reason);
  }

  void runWithWatchdog(Runnable call) {
    applier.runWithWatchdog(call);
  }
}
