// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import io.quorate.core.outbox.Origin;

/** An event and the consensus time of the command that published it. */
record RetainedEvent(long index, int ordinal, long timeNanos, byte[] payload) {
  Origin position() {
    return new Origin(index, ordinal);
  }
}
