// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import java.time.Instant;

/** What {@link StateMachine#query(byte[], QueryContext)} may depend on beside the state. */
public interface QueryContext {

  /** Ordinal of the last command that the state includes. */
  long index();

  /**
   * Consensus time in nanoseconds since 1970, as far as this replica can tell it: never below that
   * of the last command applied, and passing while no command comes. So what has expired by now is
   * seen to have, though nothing was applied since. On one replica no later query sees an earlier
   * time, nor does a command that the same replica logs later as the leader; others may be some
   * milliseconds behind or ahead.
   */
  long timeNanos();

  /** Returns the {@linkplain ApplyContext#version() version} that is active at {@link #index()}. */
  default int version() {
    return 1;
  }

  /** As {@link #timeNanos()}. */
  default Instant time() {
    return Instant.ofEpochSecond(0, timeNanos());
  }
}
