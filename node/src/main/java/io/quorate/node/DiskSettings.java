// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.node.config.Require;
import java.time.Duration;

/**
 * Settings for log maintenance.
 *
 * @param scrubEvery the interval between scans of the whole log for corruption; zero disables them
 */
public record DiskSettings(Duration scrubEvery) {
  /** Checks that the interval is between zero and 365 days. */
  public DiskSettings {
    Require.between(scrubEvery, Duration.ZERO, Duration.ofDays(365), "quorate.disk.scrub-every");
  }
}
