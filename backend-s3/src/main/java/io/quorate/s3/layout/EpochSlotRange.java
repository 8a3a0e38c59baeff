// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.core.log.ChainHash;

/**
 * The range of log slots that belongs to one epoch.
 *
 * @param start the first slot
 * @param end the slot of the fence marker, which directly follows the last entry. The current epoch
 *     has no fence marker yet and uses {@link #OPEN}.
 * @param parent the chain hash of the log up to and including slot {@code start - 1}
 */
public record EpochSlotRange(long epoch, long start, long end, ChainHash parent) {
  /** The value of {@code end} for a segment that is not fenced yet. */
  public static final long OPEN = 0;

  /** Validates the arguments. */
  public EpochSlotRange {
    if (epoch < 1 || start < 1 || (end != OPEN && end < start)) {
      throw new IllegalArgumentException(
          "invalid segment: epoch " + epoch + ", start slot " + start + ", end slot " + end);
    }
  }

  /** Returns true if this segment has no recorded end. */
  public boolean isOpen() {
    return end == OPEN;
  }

  /** Returns true if this segment contains the slot. */
  public boolean contains(long slot) {
    return slot >= start && (isOpen() || slot < end);
  }

  /** Returns a copy that is fenced at {@code end}. */
  public EpochSlotRange fencedAt(long end) {
    return new EpochSlotRange(epoch, start, end, parent);
  }
}
