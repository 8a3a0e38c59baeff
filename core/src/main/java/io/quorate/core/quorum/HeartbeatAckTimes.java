// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import java.util.Arrays;

/**
 * Records when a follower acknowledged each heartbeat round. A message from the leader that refers
 * to an acknowledgement was sent after that acknowledgement. The follower can therefore bound the
 * message's age with its own clock, regardless of network delay.
 */
public final class HeartbeatAckTimes {
  private static final int HISTORY_SIZE = 128;

  /** A timestamp in the distant past that can be used in subtractions without overflow. */
  private static final long NEVER = Long.MIN_VALUE / 2;

  private final long[] rounds = new long[HISTORY_SIZE];
  private final long[] nanos = new long[HISTORY_SIZE];
  private long epoch;

  /**
   * The first heartbeat round seen in this epoch. Its acknowledgement time is not recorded, because
   * the replica may already have acknowledged that round, at an unknown time, before it restarted.
   */
  private long firstRound;

  /** Records the first acknowledgement of a heartbeat round. */
  public void recordAck(long heartbeatEpoch, long round, long nowNanos) {
    resetIfNewEpoch(heartbeatEpoch);
    int at = (int) (round % HISTORY_SIZE);
    if (firstRound == 0) {
      firstRound = round;
    }
    if (round > firstRound && round > rounds[at]) {
      rounds[at] = round;
      nanos[at] = nowNanos;
    }
  }

  /**
   * Returns the local time at which this follower first acknowledged the heartbeat round, or a time
   * in the distant past if that is unknown.
   */
  public long notBeforeNanos(long heartbeatEpoch, long round) {
    int at = (int) (round % HISTORY_SIZE);
    return heartbeatEpoch == epoch && round > 0 && rounds[at] == round ? nanos[at] : NEVER;
  }

  private void resetIfNewEpoch(long newEpoch) {
    if (newEpoch != epoch) {
      epoch = newEpoch;
      firstRound = 0;
      Arrays.fill(rounds, 0);
    }
  }
}
