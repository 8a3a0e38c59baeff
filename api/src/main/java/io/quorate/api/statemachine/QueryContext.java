// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import java.time.Instant;

/**
 * The log position, time and version available to {@link StateMachine#query(byte[], QueryContext)}.
 */
public interface QueryContext {

  /** Returns the index of the last command applied to the state. */
  long index();

  /**
   * Returns this replica's estimate of the consensus time, in nanoseconds since 1970. It is never
   * earlier than the time of the last applied command. It advances even without commands, so a
   * query can detect expiry in an idle group.
   *
   * <p>Later queries on this replica, and commands that it later logs as the leader, never see an
   * earlier time. Other replicas may be a few milliseconds ahead or behind. If this replica learns
   * that it is ahead of the leader, its time pauses for up to five seconds.
   */
  long timeNanos();

  /** Returns the {@linkplain ApplyContext#version() version} that is active at {@link #index()}. */
  default int version() {
    return 1;
  }

  /** Returns {@link #timeNanos()} as an instant. */
  default Instant time() {
    return Instant.ofEpochSecond(0, timeNanos());
  }
}
