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

  /** The replica has lost data, and cannot vote or lead until its peers have replaced it. */
  RECOVERING,

  /** The replica knows of committed entries, but cannot obtain them. */
  STALLED,

  /**
   * The state machine is seconds behind the committed entries. The replica stays ready, because
   * taking it out of service would not help an overloaded group.
   */
  LAGGING;

  /** Returns the word for this state in messages and status output. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
