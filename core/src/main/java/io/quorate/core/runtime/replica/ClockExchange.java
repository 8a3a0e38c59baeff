// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Handshake;
import io.quorate.core.port.Clock;
import io.quorate.core.time.ClockReading;
import io.quorate.core.time.ConsensusClock;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Passes the clock readings of peers to the {@link ConsensusClock}. The extension of a handshake
 * starts with a reading, so a candidate knows the clock of every replica that votes for it.
 */
record ClockExchange(ConsensusClock time, Clock clock) {
  private static final int READING_BYTES = 2 * Long.BYTES;

  void receive(NodeId from, ClockReading reading) {
    time.onReading(from, reading, clock.monotonicNanos());
  }

  /** Records the reading in the handshake of a peer that was admitted. */
  void receive(NodeId from, Handshake theirs, long receivedNanos) {
    if (theirs.extension().length >= READING_BYTES) {
      ByteBuffer in = ByteBuffer.wrap(theirs.extension());
      time.onReading(from, new ClockReading(in.getLong(), in.getLong(), false), receivedNanos);
    }
  }

  byte[] prependReading(byte[] extension) {
    ClockReading own = time.readingForPeer(clock.now(), false);
    return ByteBuffer.allocate(READING_BYTES + extension.length)
        .putLong(own.wallNanos())
        .putLong(own.consensusNanos())
        .put(extension)
        .array();
  }

  static Handshake withoutReading(Handshake theirs) {
    byte[] all = theirs.extension();
    return new Handshake(
        theirs.greeting(),
        Arrays.copyOfRange(all, Math.min(READING_BYTES, all.length), all.length));
  }
}
