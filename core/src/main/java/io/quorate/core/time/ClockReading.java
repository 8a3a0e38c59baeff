// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

import io.quorate.core.protocol.ProtocolMessage;

/**
 * A replica's clocks, which it sends in the handshake and in front of other messages. The runtime
 * handles it without involving the backend.
 *
 * @param wallNanos the sender's vote on the time
 * @param consensusNanos the sender's consensus time if it leads, otherwise {@link #NOT_LEADING}
 * @param mayOvertake copied from the message that follows, so that both share a frame; not encoded
 */
public record ClockReading(long wallNanos, long consensusNanos, boolean mayOvertake)
    implements ProtocolMessage {
  static final long NOT_LEADING = 0;

  boolean isFromLeader() {
    return consensusNanos != NOT_LEADING;
  }

  @Override
  public String name() {
    return "ClockReading";
  }
}
