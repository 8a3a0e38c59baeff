// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

/**
 * Why a handshake has excluded a replica from its group. An exclusion survives restarts.
 *
 * @param message the problem and the way back, in one line
 * @param history the id of the other history that caused the exclusion, or 0
 */
public record Exclusion(Kind kind, String message, long history) {
  /** The names are stored in the members file. */
  public enum Kind {
    /** The member was removed from the group. */
    REMOVED,
    /** The directory is empty or an old copy, or another directory now holds the name. */
    DATA_LOST,
    /** A restore or a forced recovery has replaced this replica's history. */
    SUPERSEDED,
    /** This replica created a group on an empty directory, although the group already existed. */
    DUPLICATE_GROUP,
    /** The group was destroyed while this replica was unreachable. */
    DESTROYED
  }

  /** Joins the lines of the message, because it is stored as one line. */
  public Exclusion {
    message = message.replaceAll("\\R", " ");
  }

  static Exclusion dataLost(String evidence) {
    return new Exclusion(
        Kind.DATA_LOST,
        "the data directory is empty or outdated: "
            + evidence
            + ". Mount the right disk or restore the latest files, then restart. If they are"
            + " lost and no other machine has replaced this one, move the directory aside and"
            + " run quorate recover --lost-disk, but only on a minority of the replicas"
            + Membership.SEE_DOCS,
        0);
  }
}
