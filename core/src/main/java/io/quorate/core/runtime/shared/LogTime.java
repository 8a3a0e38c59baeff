// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

/**
 * How late it is in the log, about: the time of the last entry that was applied, and what has
 * passed since that was noticed. Confined to one loop, which looks in each turn.
 */
public final class LogTime {
  private long lastNanos = Long.MIN_VALUE;
  private long noticedNanos;

  /**
   * Consensus time now.
   *
   * @param appliedNanos consensus time that was reached by applying
   */
  public long at(long appliedNanos, long monotonicNanos) {
    if (appliedNanos != lastNanos) {
      lastNanos = appliedNanos;
      noticedNanos = monotonicNanos;
    }
    return appliedNanos + (monotonicNanos - noticedNanos);
  }
}
