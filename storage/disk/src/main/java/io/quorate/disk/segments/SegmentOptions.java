// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.core.check.Check;
import io.quorate.core.runtime.ProcessResources;

/**
 * Options for segment files.
 *
 * @param sync whether each write group is synced before it counts as durable
 * @param segmentBytes the preallocated size of one file; a larger write group gets a file sized to
 *     fit
 * @param spares the number of retired files kept for reuse; exceeded if more are freed at once
 * @param resources the owner of the threads that allocate the files
 */
public record SegmentOptions(
    boolean sync, long segmentBytes, int spares, ProcessResources resources) {
  /** Minimum segment size. */
  public static final long BYTES_MIN = 64 << 10;

  /** Maximum segment size. Offsets are stored in 32 bits. */
  public static final long BYTES_MAX = 1L << 30;

  /** Rejects values that are out of range. */
  public SegmentOptions {
    Check.that(
        segmentBytes >= BYTES_MIN && segmentBytes <= BYTES_MAX,
        "segment size must be between 64 KiB and 1 GiB, was %s bytes",
        segmentBytes);
    Check.that(spares >= 0, "the number of spare segments must not be negative, was %s", spares);
  }
}
