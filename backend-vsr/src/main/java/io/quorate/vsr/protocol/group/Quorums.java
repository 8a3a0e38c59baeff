// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.group;

/**
 * The quorum sizes for a group of {@code members} voters.
 *
 * <p>Every replication quorum intersects every view-change quorum, so a new view includes all
 * committed ops. View-change quorums also intersect each other, so a view has only one log.
 *
 * @param replication the number of replicas that must persist an op before it is committed
 * @param viewChange the number of replicas that must take part in a view change
 */
public record Quorums(int members, int replication, int viewChange) {
  /** Validates that the quorums intersect. */
  public Quorums {
    if (replication < 1 || replication > members) {
      throw new IllegalArgumentException(
          "quorate.vsr.replication-quorum must be between 1 and "
              + members
              + " (the number of members), was "
              + replication);
    }
    if (viewChange > members || viewChange * 2 <= members) {
      throw new IllegalArgumentException(
          "quorate.vsr.view-change-quorum must be more than half of the "
              + members
              + " members and at most the group size, was "
              + viewChange);
    }
    if (replication + viewChange <= members) {
      throw new IllegalArgumentException(
          "quorate.vsr.replication-quorum ("
              + replication
              + ") and view-change-quorum ("
              + viewChange
              + ") must add up to more than the "
              + members
              + " members; otherwise a view change could lose committed ops");
    }
  }

  /**
   * Computes the quorum sizes from the settings.
   *
   * @param replication the configured size, or 0 for a majority
   * @param viewChange the configured size, or 0 for the smallest safe size
   */
  public static Quorums of(int members, int replication, int viewChange) {
    int majority = members / 2 + 1;
    int replicate = replication == 0 ? majority : replication;
    int change = viewChange == 0 ? Math.max(majority, members - replicate + 1) : viewChange;
    return new Quorums(members, replicate, change);
  }

  /**
   * Returns how many replicas must report that they never acknowledged an op to prove that the op
   * was never committed.
   */
  public int nack() {
    return members - replication + 1;
  }
}
