// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.NodeId;

/**
 * Builds the error message for a replica whose peers have lost an entry that it knows is committed.
 */
public final class DataLossErrorFormatter {
  private DataLossErrorFormatter() {}

  /**
   * Returns the message for the operator.
   *
   * @param epochHere the epoch of the committed entry
   * @param there describes what the leader has at that slot instead
   */
  public static String at(long slot, long epochHere, NodeId leader, String there) {
    return "other replicas have lost acknowledged writes: the entry at slot "
        + slot
        + " of epoch "
        + epochHere
        + " was committed, but leader "
        + leader
        + " has "
        + there
        + ". They must have restarted with outdated files. This replica stays out of "
        + "the group to preserve the writes, so keep its files. Stop all replicas. Then "
        + "start only the others with their latest data directories, or run 'quorate recover "
        + "--force-members' on this one; see 'Majority restored from old copies' in "
        + "docs/operating/recovery.md";
  }
}
