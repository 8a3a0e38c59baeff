// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

/**
 * Chooses the first index and epoch that a group uses after a restore or a forced recovery.
 *
 * <p>Indexes, epochs and session ids (which are indexes) are fencing tokens. The group that was
 * lost has issued tokens that the surviving data does not contain, and groups created by earlier
 * recoveries may have done the same. The only reference that all these groups share is the wall
 * clock. Indexes and epochs therefore continue above a <em>floor</em>: the time of the recovery in
 * microseconds since 1970, rounded to a whole second. Adding a fixed offset to the surviving
 * numbers is not enough: after two recoveries, restoring an older backup would reuse tokens.
 *
 * <p>The floor is above all earlier tokens unless a group has, since its last recovery, averaged
 * more than a million commands per second or, with VSR, more than one change of voters per second.
 * It stays below 2^53, and thus exact in JSON and Prometheus, until the year 2255.
 */
public final class RecoveryStartPosition {
  /** The number of indexes and epochs reserved for each second of wall clock time. */
  public static final long PER_SECOND = 1_000_000;

  /**
   * The latest recovery time, in seconds since 1970, for which the resulting indexes and epochs
   * stay below 2^53.
   */
  public static final long SECOND_MAX = (1L << 53) / PER_SECOND - 1;

  private static final long MARGIN_SECONDS_MAX = 86_400;

  private RecoveryStartPosition() {}

  /**
   * Returns the exclusive lower bound for the indexes and epochs of a recovered group.
   *
   * @param nowSecond time of the recovery, rounded up. The group must not start before then, so
   *     that the next recovery gets a later second
   * @param writtenSecond when the surviving data was written
   * @param epoch the epoch of the group at that time
   * @param index the last index in the data
   */
  public static long floor(long nowSecond, long writtenSecond, long epoch, long index) {
    // An earlier recovery with a wrong clock may have put the epochs ahead of the wall clock, so
    // add that offset to the current time. The offset is measured at the time when the data was
    // written. It shrinks over time, so newer data gives a lower floor.
    long lead = Math.max(0, epoch / PER_SECOND - writtenSecond);
    long clock = nowSecond + lead;
    long reached = Math.max(writtenSecond + lead, index / PER_SECOND);
    if (clock > reached) {
      return clock * PER_SECOND;
    }
    // The wall clock is earlier than the data's timestamp, so the age of the data is unknown. Add a
    // safety margin that grows with the difference, so that a small clock skew does not push the
    // numbers beyond those that the next recovery would choose.
    long margin = Math.max(1, Math.min(reached - clock, MARGIN_SECONDS_MAX));
    return (reached + margin) * PER_SECOND;
  }

  /**
   * Returns true if the gap between two consecutive indexes can be explained by the renumbering of
   * a disaster recovery.
   */
  public static boolean isRecoveryGap(long lastIndex, long nextIndex) {
    long floor = nextIndex - 1;
    return floor > lastIndex && floor % PER_SECOND == 0;
  }
}
