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
        + "the group to preserve the writes. Restore the latest data directories of "
        + "the other members. To accept the loss instead, move this replica's "
        + "directory away and run \"quorate recover --lost-disk\"";
  }
}
