// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.NodeId;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.CapturedSnapshot;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.HaltController;
import io.quorate.core.runtime.shared.SharedState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Saves the state of a replica that has halted for a loss in the bucket, because that state may be
 * the last copy. Ordinary snapshots never replace a rescue snapshot, since they may come from a log
 * that lacks its writes. Used by the apply loop, and after that has stopped, by the closing thread.
 */
final class RescueSnapshotWriter {
  private static final Logger LOG = ReplicaLogger.of(RescueSnapshotWriter.class);
  private static final String SUFFIX = "-rescue";

  private final Applier applier;
  private final SnapshotStore store;
  private final NodeId self;
  private final HaltController halt;
  private final ResultVerifier verifier;

  /** The hash at which this process started, or null if the state was replaced since then. */
  private @Nullable ChainHash startHash;

  private boolean attempted;

  RescueSnapshotWriter(SharedState shared, ResultVerifier verifier) {
    this.applier = shared.applier;
    this.store = shared.storage.snapshots();
    this.self = shared.seat.self();
    this.halt = shared.halt;
    this.verifier = verifier;
    this.startHash = applier.appliedHash();
  }

  /** Returns true if the given replica saved the snapshot when it halted. */
  static boolean isRescue(SnapshotRef snapshot, NodeId self) {
    return snapshot.id().endsWith("-" + self + SUFFIX);
  }

  void onSnapshotInstalled() {
    startHash = null;
  }

  boolean isDue() {
    return !attempted && halt.isBucketLoss() && applier.appliedSlot() > 0;
  }

  /** Saves the state. No other captured snapshot may be open. */
  void save() {
    attempted = true;
    try {
      LOG.warn(
          "saved the state up to command {} as snapshot {}. Keep this data directory for"
              + " 'quorate admin rebuild', because it may hold the last copy",
          applier.appliedIndex(),
          write().id());
    } catch (RuntimeException e) {
      LOG.error(
          "failed to save the state up to command {} before stopping: {}",
          applier.appliedIndex(),
          e.getMessage());
    }
  }

  private SnapshotRef write() {
    SnapshotRef previous = null;
    for (SnapshotRef snapshot : store.list()) {
      if (isRescue(snapshot, self) && snapshot.hash().equals(startHash)) {
        previous = snapshot;
      }
    }
    if (previous != null && previous.slot() == applier.appliedSlot()) {
      return previous;
    }
    SnapshotWriter.requireNotDiverged(verifier, applier.appliedIndex());
    String id = SnapshotRef.idOf(applier.appliedSlot(), applier.appliedEpoch(), self + SUFFIX);
    SnapshotRef saved;
    try (CapturedSnapshot capture = applier.capture(/* mayPreventRollback= */ true)) {
      saved = store.save(capture.draft(id), capture);
    }
    if (previous != null) {
      // The new snapshot continues the previous one. Keeping both would let a restart loop fill the
      // disk.
      List<SnapshotRef> kept = new ArrayList<>(store.list());
      kept.remove(previous);
      store.prune(1, kept);
    }
    return saved;
  }
}
