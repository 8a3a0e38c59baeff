// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.runtime.ReplicaLogger;
import java.io.IOException;
import java.util.UUID;
import org.slf4j.Logger;

/** Deletes the previous backend's log from its object store, in the background and with retries. */
final class OldLogCleaner {
  private static final Logger LOG = ReplicaLogger.of(OldLogCleaner.class);
  private static final long RETRY_NANOS = 5_000_000_000L;

  private final ReplicaEnvironment environment;
  private final BackendSwitchWorker worker;
  private final Runnable wake;
  private long retryNanos = Long.MIN_VALUE;
  private volatile boolean busy;
  private volatile int cleanedGeneration;
  private volatile String problem = "";

  OldLogCleaner(ReplicaEnvironment environment, BackendSwitchWorker worker, Runnable wake) {
    this.environment = environment;
    this.worker = worker;
    this.wake = wake;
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

  boolean isDone(LogSeal seal) {
    return cleanedGeneration == seal.generation();
  }

  /** Returns the error from the last attempt, or an empty string. */
  String problem() {
    return problem;
  }

  private void delete(LogSeal seal, GroupIdentity group) {
    try {
      RemoteLogManager log = environment.remoteLog(seal.predecessor());
      UUID id = seal.predecessorLog();
      if (log != null && id != null) {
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
