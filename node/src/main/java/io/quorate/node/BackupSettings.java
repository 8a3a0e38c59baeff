// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.node.config.Require;
import java.time.Duration;

/**
 * Settings for scheduled backups.
 *
 * @param to the destination directory or address
 * @param every the interval between backups
 * @param keep the number of backups to retain
 */
public record BackupSettings(String to, Duration every, int keep) {
  /** Checks that the interval is 1 second to 365 days and that 1 to 10,000 backups are retained. */
  public BackupSettings {
    Require.between(every, Duration.ofSeconds(1), Duration.ofDays(365), "quorate.backup.every");
    Require.between(keep, 1, 10_000, "quorate.backup.keep");
  }
}
