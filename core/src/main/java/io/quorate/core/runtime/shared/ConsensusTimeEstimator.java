// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

/**
 * Estimates consensus time as the time of the last applied entry plus the time elapsed since that
 * entry was observed. Not thread-safe. The owning loop must call it in every iteration, so that new
 * entries are observed promptly.
 */
public final class ConsensusTimeEstimator {
  private long lastNanos = Long.MIN_VALUE;
  private long observedNanos;

  /**
   * Returns the estimated consensus time.
   *
   * @param appliedNanos the consensus time of the applied state
   */
  public long estimate(long appliedNanos, long monotonicNanos) {
    if (appliedNanos != lastNanos) {
      lastNanos = appliedNanos;
      observedNanos = monotonicNanos;
    }
    return appliedNanos + (monotonicNanos - observedNanos);
  }
}
