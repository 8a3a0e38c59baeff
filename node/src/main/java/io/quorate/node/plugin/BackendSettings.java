// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.DataSize;
import java.time.Duration;

/** Reads the settings that all backends have in common, with consistent bounds. */
public final class BackendSettings {
  private BackendSettings() {}

  /** Reads a duration from one millisecond to one hour. */
  public static Duration duration(ConfigSection section, String key, Duration byDefault) {
    return section.duration(key, byDefault, Duration.ofMillis(1), Duration.ofHours(1));
  }

  /** Reads a size in bytes, from 1 KiB to {@code max}. */
  public static long bytes(ConfigSection section, String key, long byDefault, long max) {
    return section
        .size(key, new DataSize(byDefault), DataSize.ofKibibytes(1), new DataSize(max))
        .bytes();
  }

  /** Reads {@code clock-drift-max-permille}. The default and the result are fractions. */
  public static double clockDrift(ConfigSection section, double byDefault) {
    int permille = (int) Math.round(byDefault * 1000);
    return section.number("clock-drift-max-permille", permille, 0, 500) / 1000.0;
  }

  /**
   * Returns the section from which to read the election timeout and the clock drift. If leases are
   * enabled, all replicas must use the same values, because lease safety depends on them. Otherwise
   * the values can be changed on one replica at a time.
   */
  public static ConfigSection leaseTiming(ConfigSection section, boolean leases) {
    return leases ? section.clusterWide() : section;
  }
}
