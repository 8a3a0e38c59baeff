// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.SnapshotFailedException;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.shared.ReplicaStorage;
import io.quorate.core.runtime.shared.SharedState;
import io.quorate.core.session.GroupMetadata;
import io.quorate.core.snapshot.SnapshotDownloadInfo;
import io.quorate.core.snapshot.SnapshotInterval;
import java.io.IOException;
import java.util.Objects;

/** Decides when to capture a snapshot, and installs received ones. Confined to the apply loop. */
public final class SnapshotManager {
  private static final long PAUSE_MIN_NANOS = 2_000_000_000;
  private static final long PAUSE_MAX_NANOS = 120_000_000_000L;

  /**
   * The minimum number of log bytes that a snapshot must free to be worth taking when the disk is
   * full.
   */
  private static final long MIN_RECLAIM_BYTES = 256 << 10;

  private static final long WRITER_POLL_NANOS = 5_000_000;

  /**
   * The number of leader changes after which a log in an object store gets a snapshot. A group that
   * scales to zero writes few entries, but reads all of them again at every start.
   */
  private static final int TAKEOVERS_MAX = 16;

  private final SharedState shared;
  private final SnapshotWriter writer;
  private final RescueSnapshotWriter rescue;
  private final SnapshotInterval interval;
  private final Backend.Needs needs;
  private final Runnable onSealed;
  private boolean sealCaptured;
  private long retryNanos = Long.MIN_VALUE;
  private long pauseNanos = PAUSE_MIN_NANOS;

  // The bytes, slots and leader changes applied since the last snapshot.
  private long bytes;
  private long slots;
  private int takeovers;

  SnapshotManager(
      SharedState shared, SnapshotWriter writer, ResultVerifier verifier, Runnable onSealed) {
    this.shared = shared;
    this.writer = writer;
    this.onSealed = onSealed;
    rescue = new RescueSnapshotWriter(shared, verifier);
    needs = shared.components.backend().needs();
    interval =
        new SnapshotInterval(
            shared.limits.snapshotEveryLogBytes(),
            needs.snapshotEverySlots(),
            shared.components.snapshotIntervalFactorMax());
  }

  /**
   * Counts an applied entry towards the snapshot threshold, and captures a snapshot if the entry is
   * a checkpoint.
   */
  void onApplied(Entry entry, Now now) {
    slots++;
    if (needs.objects() && entry.kind() == EntryKind.TAKEOVER) {
      takeovers++;
    }
    // Do not count internal commands towards the snapshot threshold. Otherwise checkpoint commands
    // could keep triggering further checkpoints in an idle group.
    if (!needs.checkpointsInLog() || !shared.applier.wasInternal()) {
      bytes += entry.sizeBytes();
    }
    if (needs.checkpointsInLog() && shared.applier.isCheckpointRequested()) {
      // Reset the counters even if this replica skips the checkpoint because it is still writing an
      // earlier snapshot.
      resetCounters();
      takeSnapshot(now, ReplyUtils.IGNORED, 0);
    }
  }

  /**
   * Returns the number of log bytes applied since the last checkpoint, or 0 if no checkpoint is
   * due.
   */
  long checkpointDueBytes() {
    return needs.checkpointsInLog() && bytes >= interval.bytes(writer.newestBytes()) ? bytes : 0;
  }

  /**
   * Captures a snapshot if one is due. Returns when to check again if no further entries are
   * applied.
   */
  long turn(Now now) {
    if (shared.applier.seal().isSealed() && !sealCaptured) {
      // A backend switch has sealed the log. Take a final snapshot, from which the next backend
      // starts.
      onSealed.run();
      if (writer.isBusy()) {
        return now.monotonicNanos() + WRITER_POLL_NANOS;
      }
      sealCaptured = true;
      takeSnapshot(now, ReplyUtils.IGNORED, 0);
    }
    boolean lowSpace = !shared.disk.hasSpace();
    boolean failed = shared.disk.lacksSnapshot();
    // Check the writer first, because it publishes the size of a snapshot before it becomes idle.
    boolean idle = !writer.isBusy();
    boolean due =
        !needs.checkpointsInLog()
            && (bytes >= interval.bytes(writer.newestBytes())
                || slots >= interval.slots(writer.newestBytes())
                || takeovers >= TAKEOVERS_MAX);
    if (idle && (due || isFinalSnapshotLost() || isRetryDue(lowSpace, failed, now))) {
      takeSnapshot(now, ReplyUtils.IGNORED, 0);
    }
    // Keep polling after the log is sealed. No further entries will wake the apply loop, so it
    // would otherwise not notice if the final snapshot fails.
    return shouldAttempt(lowSpace, failed) || sealCaptured
        ? Math.max(retryNanos, now.monotonicNanos() + PAUSE_MIN_NANOS)
        : Long.MAX_VALUE;
  }

  /**
   * Returns true if a snapshot should be attempted because the disk is full or the last attempt
   * failed. A snapshot frees space by allowing the log to be compacted. If the snapshot does not
   * fit on the disk, it is retried with backoff, because deletions may shrink the state.
   */
  private boolean isRetryDue(boolean lowSpace, boolean failed, Now now) {
    if (!lowSpace && !failed) {
      pauseNanos = PAUSE_MIN_NANOS;
    }
    if (!shouldAttempt(lowSpace, failed) || now.monotonicNanos() < retryNanos) {
      return false;
    }
    retryNanos = now.monotonicNanos() + pauseNanos;
    pauseNanos = Math.min(PAUSE_MAX_NANOS, 2 * pauseNanos);
    return true;
  }

  /**
   * Returns true if the final snapshot for a backend switch was saved but later found to be
   * damaged.
   */
  private boolean isFinalSnapshotLost() {
    return sealCaptured
        && !shared.disk.lacksSnapshot()
        && shared.storage.snapshots().found().stream()
            .noneMatch(snapshot -> snapshot.slot() >= shared.applier.appliedSlot());
  }

  private boolean shouldAttempt(boolean lowSpace, boolean failed) {
    return failed || (lowSpace && bytes >= MIN_RECLAIM_BYTES);
  }

  void takeSnapshot(Now now, ReplySink sink, long tag) {
    if (writer.isBusy()) {
      String reason =
          Objects.requireNonNullElse(shared.disk.snapshotStall(), SnapshotDownloadInfo.IN_PROGRESS);
      ReplyUtils.reject(sink, tag, Refusal.of(RefusalCode.OVERLOADED, reason));
    } else if (shared.applier.appliedSlot() == 0) {
      ReplyUtils.reject(
          sink,
          tag,
          Refusal.of(RefusalCode.NOT_READY, "this replica has not applied any entries yet"));
    } else if (isGroupIdImminent()) {
      ReplyUtils.reject(
          sink, tag, Refusal.of(RefusalCode.NOT_READY, "the group has no id yet. Try again"));
    } else {
      resetCounters();
      try {
        writer.offer(shared.applier.capture(), now, sink, tag);
      } catch (SnapshotFailedException e) {
        writer.reject(e, sink, tag);
      }
    }
  }

  /**
   * Returns true between the activation of a version and the first group id. An upgrade may publish
   * events, which a snapshot can store only in the row of an id. Every release that activates
   * versions also proposes an id, unless it has no disk space.
   */
  private boolean isGroupIdImminent() {
    return shared.applier.version() > GroupMetadata.INITIAL_VERSION
        && shared.applier.sessions().identity().ids().isEmpty()
        && !shared.disk.isExhausted();
  }

  /** Saves the state of a halted replica if the bucket lost data. Returns when to call again. */
  long turnAfterHalt(Now now) {
    if (rescue.isDue()) {
      if (writer.isBusy()) {
        writer.wake();
        return now.monotonicNanos() + WRITER_POLL_NANOS;
      }
      rescue.save();
    }
    return Long.MAX_VALUE;
  }

  void install(SnapshotRef snapshot) {
    rescue.onSnapshotInstalled();
    try {
      shared.storage.restore(shared.applier, snapshot, /* maySeek= */ false);
      writer.recordNewest(snapshot);
    } catch (IOException e) {
      throw ReplicaStorage.restoreFailure(snapshot, e);
    }
    resetCounters();
  }

  private void resetCounters() {
    bytes = 0;
    slots = 0;
    takeovers = 0;
  }
}
