// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.protocol.Now;

/** The local monotonic clock and wall clock. */
public interface Clock {

  /** Returns the current readings of the monotonic clock and the wall clock. */
  Now now();

  /** Reads only the monotonic clock, which can be faster than {@link #now}. */
  default long monotonicNanos() {
    return now().monotonicNanos();
  }
}
