// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.client.ClientOptions;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Estimates how long clients have to wait during a backend switch. */
final class BackendSwitchPauseEstimator {
  /** The assumed throughput of uploads, and of snapshots that were not timed. */
  private static final long BYTES_PER_SECOND = 100 << 20;

  /** The time allowed for starting the new backend and electing its leader. */
  private static final Duration STARTUP_TIME = Duration.ofSeconds(1);

  private BackendSwitchPauseEstimator() {}

  /**
   * Returns the expected pause.
   *
   * @param snapshotTime the measured time to write a snapshot, or null if it is unknown
   * @param upload whether the snapshot must also be uploaded to an object store
   */
  static Duration estimate(long stateBytes, @Nullable Duration snapshotTime, boolean upload) {
    Duration copyTime = Duration.ofSeconds(stateBytes).dividedBy(BYTES_PER_SECOND);
    return STARTUP_TIME
        .plus(snapshotTime == null ? copyTime : snapshotTime)
        .plus(upload ? copyTime : Duration.ZERO);
  }

  /** Returns a warning if the pause is at least half of the clients' default timeout. */
  static Optional<String> warning(Duration pause) {
    Duration timeout = ClientOptions.DEFAULT.timeout();
    if (pause.compareTo(timeout.dividedBy(2)) < 0) {
      return Optional.empty();
    }
    return Optional.of(
        "calls may time out, because the switch is expected to pause the group for "
            + pause.toSeconds()
            + " s and the default client timeout is "
            + timeout.toSeconds()
            + " s. Increase your clients' timeout first");
  }
}
