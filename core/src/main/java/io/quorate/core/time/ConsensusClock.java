// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

import io.quorate.core.protocol.Now;

/**
 * A replica's estimate of consensus time. All threads of the replica share one instance, so the
 * time is monotonic across threads.
 *
 * <p>It starts from the wall clock, and then advances with the monotonic clock. Later wall clock
 * changes affect it only gradually. It is never behind the time of the applied log.
 */
public final class ConsensusClock {
  private final SlewingClock time;

  /** Creates a clock that starts at the given reading. */
  public ConsensusClock(Now now) {
    time = new SlewingClock(now.wallNanos(), now.monotonicNanos());
  }

  /**
   * Returns the given clock reading with its wall-clock time replaced by the estimated consensus
   * time.
   *
   * @param reading the local clock reading
   * @param minNanos the consensus time of the applied state
   */
  public synchronized Now at(Now reading, long minNanos) {
    time.slewTowards(reading.wallNanos(), reading.monotonicNanos());
    long wallNanos = time.advanceTo(minNanos);
    return wallNanos == reading.wallNanos()
        ? reading
        : new Now(reading.monotonicNanos(), wallNanos);
  }
}
