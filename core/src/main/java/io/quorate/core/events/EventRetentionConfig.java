// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import java.time.Duration;

/**
 * The settings of {@code quorate.events}. A replica drops its oldest events when any of the limits
 * is exceeded. Replicas may use different settings, because commands cannot read events.
 *
 * @param countMax the maximum number of events
 * @param bytesMax the maximum total size of the payloads; the newest event may exceed it
 * @param ageMax the maximum age in consensus time, or zero for no limit
 * @param durable whether snapshots include the retained events
 */
public record EventRetentionConfig(int countMax, long bytesMax, Duration ageMax, boolean durable) {
  /** The upper bound of {@code countMax}. */
  public static final int COUNT_LIMIT = 10_000_000;

  /**
   * The upper bound of {@code bytesMax}. Together with {@link #COUNT_LIMIT}, it keeps the encoded
   * events below 2 GiB, the maximum size of a record in a snapshot.
   */
  public static final long BYTES_LIMIT = 1L << 30;

  /** Retains up to 65,536 events or 16 MiB, regardless of age, and includes them in snapshots. */
  public static final EventRetentionConfig DEFAULT =
      new EventRetentionConfig(1 << 16, 16L << 20, Duration.ZERO, true);

  /** Returns a copy of these settings that excludes events from snapshots. */
  public EventRetentionConfig inMemoryOnly() {
    return new EventRetentionConfig(countMax, bytesMax, ageMax, false);
  }
}
