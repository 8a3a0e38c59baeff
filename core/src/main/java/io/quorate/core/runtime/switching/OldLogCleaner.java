// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.runtime.ReplicaLogger;
import java.io.IOException;
import java.util.UUID;
import java.util.function.Predicate;
import org.slf4j.Logger;

/** Deletes the previous backend's log from its object store, in the background and with retries. */
final class OldLogCleaner {
  private static final Logger LOG = ReplicaLogger.of(OldLogCleaner.class);
  private static final long RETRY_NANOS = 5_000_000_000L;

  /** S3 replicas may leave for good, and the next switch waits for the deletion. */
  private static final long QUORUM_WAIT_NANOS = 30_000_000_000L;

  private final ReplicaEnvironment environment;
  private final StoreGuard stores;
  private final BackendSwitchWorker worker;
  private final Runnable wake;
  private long retryNanos = Long.MIN_VALUE;
  private int awaitedGeneration;
  private long quorumDeadlineNanos;
  private volatile boolean awaitingQuorum;
  private volatile boolean busy;
  private volatile int cleanedGeneration;
  private volatile String problem = "";

  OldLogCleaner(
      ReplicaEnvironment environment,
      StoreGuard stores,
      BackendSwitchWorker worker,
      Runnable wake) {
    this.environment = environment;
    this.stores = stores;
    this.worker = worker;
    this.wake = wake;
  }

  /**
   * Returns true while too few members know the new backend. One replica can commit to an object
   * store alone. If it failed, the others would need the old log to find that store.
   */
  boolean awaitsQuorum(LogSeal seal, Predicate<NodeId> hasSwitched, long nowNanos) {
    if (awaitedGeneration != seal.generation()) {
      awaitedGeneration = seal.generation();
      quorumDeadlineNanos = nowNanos + QUORUM_WAIT_NANOS;
    }
    awaitingQuorum =
        environment.usesObjectStore(seal.successor())
            && !seal.members().quorumHolds(hasSwitched)
            && nowNanos < quorumDeadlineNanos;
    return awaitingQuorum;
  }

  /** Starts deleting the log that a seal ended, unless an attempt is running or failed recently. */
  void start(LogSeal seal, GroupIdentity group, long nowNanos) {
    if (!busy && (problem.isEmpty() || nowNanos >= retryNanos)) {
      retryNanos = nowNanos + RETRY_NANOS;
      busy = true;
      if (!worker.offer(() -> delete(seal, group))) {
        busy = false;
      }
    }
  }

  /** Ends the reported wait of a replica that no longer leads. */
  void stopWaiting() {
    awaitingQuorum = false;
  }

  boolean isDone(LogSeal seal) {
    return cleanedGeneration == seal.generation();
  }

  /** Returns the reason for a delay, or an empty string. */
  String problem() {
    return awaitingQuorum ? "waiting up to 30 s for a majority to switch" : problem;
  }

  private void delete(LogSeal seal, GroupIdentity group) {
    try {
      RemoteLogManager log = environment.remoteLog(seal.predecessor());
      UUID id = seal.predecessorLog();
      if (log != null && id != null) {
        if (!environment.usesObjectStore(seal.successor())) {
          // A replica that may write the new bucket is no copy, but one on disks could be.
          stores.require(seal.predecessor());
          // The disks were only a cache until now, and may not survive a restart.
          environment.backUpBeside(log, id, seal, group);
        }
        log.retire(id, seal.successor().name(), group);
      }
      problem = "";
      cleanedGeneration = seal.generation();
    } catch (IOException | RuntimeException e) {
      if (problem.isEmpty()) {
        LOG.warn("cannot delete the log of the previous backend, will retry: {}", e.getMessage());
      }
      problem = String.valueOf(e.getMessage());
    } finally {
      busy = false;
      wake.run();
    }
  }
}
