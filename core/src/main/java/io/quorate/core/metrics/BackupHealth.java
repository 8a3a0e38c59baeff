// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.metrics;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The status of a group's automatic backups. Only the leader reports it. Thread-safe. */
public final class BackupHealth {
  private record Known(long newestMillis, long failures, String trouble) {}

  private @Nullable Known known;

  /** Creates an instance with no status. */
  public BackupHealth() {}

  /**
   * Records the time of the newest successful backup in milliseconds since 1970, or 0 if there is
   * none.
   */
  public synchronized void newest(long wallMillis) {
    Known before = known;
    if (before == null || before.newestMillis != wallMillis) {
      known = new Known(wallMillis, 0, "");
    }
  }

  /** Records a failed attempt. */
  public synchronized void failed(String why) {
    Known before = known;
    known =
        before == null
            ? new Known(0, 1, why)
            : new Known(before.newestMillis, before.failures + 1, why);
  }

  /** Clears the status because this replica is no longer the leader. */
  public synchronized void over() {
    known = null;
  }

  /** Returns why the last attempt failed, or an empty string if it did not. */
  public synchronized String trouble() {
    return known == null ? "" : known.trouble;
  }

  /** Adds the age of the newest successful backup and the number of failures since, if known. */
  public synchronized void count(SortedMap<String, Long> counters, long wallNanos) {
    Known present = known;
    if (present != null) {
      counters.put("backups_failed", present.failures);
      if (present.newestMillis > 0) {
        counters.put("backup_age_ms", Math.max(0, wallNanos / 1_000_000 - present.newestMillis));
      }
    }
  }
}
