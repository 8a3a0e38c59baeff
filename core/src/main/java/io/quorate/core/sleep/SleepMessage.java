// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.sleep;

import io.quorate.core.protocol.ProtocolMessage;

/** Starts or ends the sleep of a group. The runtime handles it without involving the backend. */
public sealed interface SleepMessage extends ProtocolMessage {
  /** Both messages take the place of a heartbeat, so a delay would cause an election. */
  @Override
  default boolean mayOvertake() {
    return true;
  }

  /**
   * Announces that the leader of {@code epoch}, whose log ends at {@code slot}, has stopped its
   * regular heartbeats. A recovering follower sends it to that leader to offer to sleep.
   *
   * @param roundTripNanos how long the slowest follower took to answer a heartbeat
   */
  record Sleep(long epoch, long slot, long roundTripNanos) implements SleepMessage {}

  /** Asks the receiver to resume its heartbeats or its election timer. */
  record Wake() implements SleepMessage {}
}
