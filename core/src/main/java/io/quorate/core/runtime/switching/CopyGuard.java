// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import static java.util.Objects.requireNonNull;

import io.quorate.core.apply.SealedLogScanner;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.LogSeal;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.runtime.ReplicaLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a copy of a group away from the object store of its original's switch. A copy looks like a
 * group that has moved, so such a group starts only if its file names that store. The checks run
 * before the new addresses are stored, so that they also refuse the next start.
 */
record CopyGuard(
    StartupConfig config,
    StartupPolicy policy,
    ReplicaEnvironment environment,
    BackendDirectoryManager directory) {
  private static final Logger LOG = ReplicaLogger.of(CopyGuard.class);

  /** Checks a switch that has reached the newest snapshot, or has converted the directory. */
  void checkDirectory() {
    SnapshotRef snapshot = directory.successorSnapshot();
    BackendMetadata record = directory.record();
    if ((snapshot == null && record == null) || !mayBeCopy()) {
      return;
    }
    if (snapshot != null) {
      requireNamed(requireNonNull(LogSeal.of(snapshot)).successor());
    } else if (directory.usesObjectStore()) {
      requireNamed(directory.backend());
    } else if (record != null && !record.oldLogDeleted()) {
      requireNamed(record.seal().predecessor());
    }
  }

  /** Checks a switch that is only in the log, committed or not. */
  void checkLog(LogStore log, DurableState recovered) {
    LogSeal seal = !directory.usesObjectStore() && mayBeCopy() ? findSeal(log, recovered) : null;
    if (seal != null) {
      requireNamed(seal.successor());
    }
  }

  private static @Nullable LogSeal findSeal(LogStore log, DurableState recovered) {
    try {
      return SealedLogScanner.findSeal(log, recovered);
    } catch (StorageFault | DamagedEntries e) {
      // Recovery has just verified these entries, so the error is probably transient.
      LOG.warn("reading the log again after an error: {}", e.getMessage());
      return SealedLogScanner.findSeal(log, recovered);
    }
  }

  private boolean mayBeCopy() {
    boolean isKnownCache =
        directory.usesObjectStore() && environment.usesObjectStore(config.backend());
    return !isKnownCache
        && directory.membersFile().isMovedBy(environment.listedAddresses(), config.joins());
  }

  private void requireNamed(BackendSpec backend) {
    if (environment.usesObjectStore(backend) && !isNamed(backend)) {
      throw policy.unnamedStore(backend);
    }
  }

  private boolean isNamed(BackendSpec target) {
    try {
      RemoteLogManager store = environment.remoteLog(target);
      RemoteLogManager named = environment.remoteLog(environment.probe().settingsOf(target.name()));
      return store != null && named != null && named.hasSameLocation(store);
    } catch (IllegalArgumentException e) {
      return false; // The file has no usable settings for that backend.
    }
  }
}
