// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import java.util.Arrays;

/**
 * Records when a follower echoed each round. A message that names an echo was sent after it, so the
 * follower can bound the message's age with its own clock, however long it was in flight.
 */
public final class HeartbeatAckTimes {
  private static final int HISTORY_SIZE = 128;

  /** Too old to be fresh, but an age can still be subtracted without overflow. */
  private static final long NEVER = Long.MIN_VALUE / 2;

  private final long[] rounds = new long[HISTORY_SIZE];
  private final long[] nanos = new long[HISTORY_SIZE];
  private long epoch;

  /** This round is not recorded, because the replica may have echoed it before a restart. */
  private long firstRound;

  /** Records the first echo of a round. */
  public void echo(long ofEpoch, long round, long nowNanos) {
    forget(ofEpoch);
    int at = (int) (round % HISTORY_SIZE);
    if (firstRound == 0) {
      firstRound = round;
    }
    if (round > firstRound && round > rounds[at]) {
      rounds[at] = round;
      nanos[at] = nowNanos;
    }
  }

  /** Returns a local time before which the leader cannot have received the echo. */
  public long notBeforeNanos(long ofEpoch, long round) {
    int at = (int) (round % HISTORY_SIZE);
    return ofEpoch == epoch && round > 0 && rounds[at] == round ? nanos[at] : NEVER;
  }

  private void forget(long newEpoch) {
    if (newEpoch != epoch) {
      epoch = newEpoch;
      firstRound = 0;
      Arrays.fill(rounds, 0);
    }
  }
}
