// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.node.config.ConfigSection;
import java.time.Duration;

/**
 * Settings for log maintenance.
 *
 * @param scrubEvery the interval between scans of the whole log for corruption; zero disables them
 */
public record DiskSettings(Duration scrubEvery) {
  static DiskSettings read(ConfigSection section) {
    return new DiskSettings(
        section.duration("scrub-every", Duration.ofHours(24), Duration.ZERO, Duration.ofDays(365)));
  }
}
