// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.apply.Applier;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.apply.RestoreFailedException;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotMismatchException;
import io.quorate.core.snapshot.SnapshotSectionLocator;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The durable state of a replica, and its recovery at startup.
 *
 * @param objects the object store, or {@link ObjectStore#NONE} if the backend uses none
 * @param members the replica's record of its group
 * @param results the file that stores result hashes across restarts, or null if there is no such
 *     file
 */
public record ReplicaStorage(
    LogStore log,
    SnapshotStore snapshots,
    ObjectStore objects,
    Membership members,
    @Nullable SmallFile results) {
  private static final Logger LOG = ReplicaLogger.of(ReplicaStorage.class);

  /**
   * The outcome of a restore.
   *
   * @param snapshot the restored snapshot, or null if there is none
   * @param rejection why the state machine could not restore a newer one, or null
   */
  public record Restored(@Nullable SnapshotRef snapshot, @Nullable FatalApplyException rejection) {}

  /**
   * Restores the newest readable snapshot. An older snapshot can be used as long as the log still
   * has all the entries after it. Content that the state machine skips is verified later, in the
   * background.
   */
  public Restored restoreNewest(Applier applier) {
    snapshots.deferVerification();
    List<SnapshotRef> complete = snapshots.found();
    RuntimeException first = null;
    for (int i = complete.size() - 1; i >= 0; i--) {
      SnapshotRef snapshot = complete.get(i);
      try {
        // Seeking is allowed only if the snapshot will be verified in the background.
        restore(applier, snapshot, snapshots.unverified().contains(snapshot));
        // A store that does not support deferred verification verifies its snapshots in list().
        // Call list() now, so that the replica does not block on it later.
        LOG.debug("restored {} ({} snapshots available)", snapshot, snapshots.list().size());
        return new Restored(snapshot, first instanceof FatalApplyException fatal ? fatal : null);
      } catch (SnapshotMismatchException e) {
        // The snapshot belongs to another group or state machine, or needs a newer release. Older
        // snapshots would fail in the same way.
        throw new StorageFault(snapshot + ": " + e.getMessage(), e);
      } catch (IOException | StorageFault e) {
        LOG.warn("cannot restore {}: {}", snapshot, e.getMessage());
        if (first == null) {
          first = restoreFailure(snapshot, e);
        }
      }
    }
    if (first != null) {
      throw first;
    }
    return new Restored(null, null);
  }

  /** Replaces the applier's state with a stored snapshot. */
  public void restore(Applier applier, SnapshotRef snapshot, boolean maySeek) throws IOException {
    var locator =
        new SnapshotSectionLocator(
            snapshot.sizeBytes(), (offset, bytes) -> snapshots.readChunk(snapshot, offset, bytes));
    try (InputStream in = snapshots.open(snapshot)) {
      applier.restore(snapshot, new SnapshotInput(in, locator, maySeek));
    }
  }

  /** Attributes a failed restore to the state machine or to the storage. */
  public static RuntimeException restoreFailure(SnapshotRef snapshot, Exception cause) {
    String message = "cannot restore " + snapshot + ": " + cause.getMessage();
    return cause instanceof RestoreFailedException || cause instanceof SnapshotMismatchException
        ? new FatalApplyException(message, cause.getCause())
        : new StorageFault(message, cause);
  }

  /**
   * Recovers the log, and checks that there is no gap between the restored snapshot and the log.
   */
  public DurableState recoverLog(Backend backend, Restored outcome, long tailBytesMax) {
    SnapshotRef restored = outcome.snapshot();
    DurableState durable = log.recover(restored, tailBytesMax);
    if (!durable.faulty().isEmpty() && !backend.repairs()) {
      throw new StorageFault(
          "the log is damaged at slot "
              + durable.faulty().getFirst().slot()
              + ", and the "
              + backend.name()
              + " backend cannot repair it. Keep the data directory and leave this replica"
              + " stopped. The group remains available while a majority of its members is"
              + " running. See 'Lost or damaged files' in docs/operating/recovery.md");
    }
    long reached = restored == null ? 0 : restored.slot();
    if (durable.base().slot() > reached) {
      if (outcome.rejection() != null) {
        throw outcome.rejection();
      }
      throw new StorageFault(
          "the log begins after slot "
              + durable.base().slot()
              + ", but the newest readable snapshot ends at slot "
              + reached
              + ". Restore this replica's missing snapshot files");
    }
    return durable;
  }

  public void close() {
    objects.close();
    snapshots.close();
    log.close();
  }
}
