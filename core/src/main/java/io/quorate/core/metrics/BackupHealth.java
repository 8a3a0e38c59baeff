// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.metrics;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The status of a group's automatic backups. Only the leader reports it. Thread-safe. */
public final class BackupHealth {
  private record Status(long newestMillis, long failures, String lastError) {}

  private @Nullable Status status;

  /** Creates an instance with no status. */
  public BackupHealth() {}

  /**
   * Records the time of the newest successful backup in milliseconds since 1970, or 0 if there is
   * none.
   */
  public synchronized void newest(long wallMillis) {
    Status before = status;
    if (before == null || before.newestMillis != wallMillis) {
      status = new Status(wallMillis, 0, "");
    }
  }

  /** Records a failed backup attempt. */
  public synchronized void failed(String reason) {
    Status before = status;
    status =
        before == null
            ? new Status(0, 1, reason)
            : new Status(before.newestMillis, before.failures + 1, reason);
  }

  /** Clears the status because this replica is no longer the leader. */
  public synchronized void over() {
    status = null;
  }

  /**
   * Returns the error message of the last backup attempt, or an empty string if there is no failure
   * to report.
   */
  public synchronized String trouble() {
    return status == null ? "" : status.lastError;
  }

  /**
   * Adds two metrics to the map, if they are known: the age of the newest successful backup and the
   * number of failed attempts since that backup.
   */
  public synchronized void count(SortedMap<String, Long> counters, long wallNanos) {
    Status current = status;
    if (current != null) {
      counters.put("backups_failed", current.failures);
      if (current.newestMillis > 0) {
        counters.put("backup_age_ms", Math.max(0, wallNanos / 1_000_000 - current.newestMillis));
      }
    }
  }
}
