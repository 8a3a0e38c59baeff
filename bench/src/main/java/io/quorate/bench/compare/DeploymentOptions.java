// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.node.GroupConfig;
import io.quorate.node.config.Quantities;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The disk and network that the replicas use.
 *
 * @param dataDirectory the directory in which each run creates a temporary subdirectory
 * @param roundTrip the round-trip time that is added between replicas
 * @param runningGroup an existing group to measure, or null to start groups on this machine
 */
public record DeploymentOptions(
    Path dataDirectory, Duration roundTrip, @Nullable GroupConfig runningGroup) {
  private static final Duration ROUND_TRIP_MAX = Duration.ofMillis(500);

  /** Validates the round-trip time. */
  public DeploymentOptions {
    if (roundTrip.isNegative() || roundTrip.compareTo(ROUND_TRIP_MAX) > 0) {
      throw new IllegalArgumentException(
          "--rtt must be between 0 and 500 ms, was " + Quantities.format(roundTrip));
    }
  }
}
