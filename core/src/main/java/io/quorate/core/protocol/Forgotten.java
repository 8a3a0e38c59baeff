// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.NodeId;

/**
 * Builds the error message for a replica whose peers have lost an entry that it knows is committed.
 */
public final class Forgotten {
  private Forgotten() {}

  /**
   * Returns the message for the operator.
   *
   * @param epochHere the epoch of the committed entry
   * @param there describes what the leader has at that slot instead
   */
  public static String at(long slot, long epochHere, NodeId leader, String there) {
    return "the others have lost acknowledged writes: the entry at slot "
        + slot
        + " of epoch "
        + epochHere
        + " was committed, and leader "
        + leader
        + " has "
        + there
        + "; members must have come back without their newest files. This replica has the writes,"
        + " and keeps out to keep them: put the newest folders of the other members back; or, to"
        + " accept the loss, move this one's away and bring it back by \"quorate recover"
        + " --amnesia\"";
  }
}
