// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

/**
 * Detects a state machine that applies entries long after they are committed. It times one commit
 * at a time. Confined to the replica loop, except for {@link #isLagging}.
 */
public final class ApplyLagDetector {
  private static final long LAG_NANOS_MAX = 3_000_000_000L;

  private long timedSlot;
  private long timedSinceNanos;
  private volatile boolean lagging;

  /** Updates the result. It needs no timer, because heartbeats cause turns. */
  public void turn(long commitSlot, long appliedSlot, long nowNanos) {
    boolean late = nowNanos - timedSinceNanos >= LAG_NANOS_MAX;
    boolean next;
    if (appliedSlot < timedSlot) {
      next = lagging || late;
    } else {
      // A replica that was late must also apply the next timed entry in time.
      next = lagging && late && appliedSlot < commitSlot;
      timedSlot = commitSlot;
      timedSinceNanos = nowNanos;
    }
    if (lagging != next) {
      lagging = next;
    }
  }

  /** Returns true if a committed entry has waited three seconds to be applied. Thread-safe. */
  public boolean isLagging() {
    return lagging;
  }
}
