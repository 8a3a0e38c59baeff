// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import java.util.Locale;

/**
 * Whether a running replica can serve clients. Its log position does not show this, because a
 * replica stores and acknowledges entries before it applies them.
 */
public enum ServingState {
  /** The state machine applies committed entries and answers queries. */
  SERVING,

  /**
   * The state machine is loading a received snapshot. A restore that hangs becomes a suspension.
   */
  RESTORING,

  /** The state machine hangs, or its results are disputed. */
  SUSPENDED,

  /** The replica knows of committed entries, but cannot obtain them. */
  STALLED;

  /** Returns the word for this state in messages and status output. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
