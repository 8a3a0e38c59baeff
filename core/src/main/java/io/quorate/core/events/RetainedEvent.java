// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import io.quorate.core.outbox.Origin;

/** An event and the consensus time of the command that published it. */
record RetainedEvent(long index, int ordinal, long timeNanos, byte[] payload) {
  /**
   * Returns the marker for a recovery that may have discarded events after the preceding event.
   *
   * @param lastIndex the index above which the recovered group continues
   */
  static RetainedEvent gap(long lastIndex) {
    return new RetainedEvent(lastIndex, Integer.MAX_VALUE, 0, new byte[0]);
  }

  boolean isGap() {
    return ordinal == Integer.MAX_VALUE;
  }

  Origin position() {
    return new Origin(index, ordinal);
  }
}
