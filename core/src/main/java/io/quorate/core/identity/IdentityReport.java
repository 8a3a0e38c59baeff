// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import java.util.List;

/**
 * The report of a replica to one that has no group id yet, and to {@code recover --lost-disk}.
 *
 * @param directory the id of its data directory, or 0 if that is only a cache
 * @param creation see {@link MembershipRecord}
 * @param acceptedList see {@link MembershipRecord}
 * @param addresses the present and former addresses of the members
 */
public record IdentityReport(
    NodeId node,
    Stage stage,
    GroupHistory history,
    long directory,
    long creation,
    long acceptedList,
    Roster roster,
    boolean hasLeader,
    List<String> addresses) {

  /**
   * The role that the replica can play in the creation of a group. The ordinals are sent to peers.
   */
  public enum Stage {
    /** It is an initial member without data or group id. */
    EMPTY,
    /** It is an initial member with data from a release that had no group ids. */
    MIGRATED,
    /** It belongs to a group, or waits to join one. */
    OTHER
  }

  /** Returns true if a replica with this report belongs to the same group as the other one. */
  public boolean isOfSameGroup(IdentityReport other) {
    return history.relationTo(other.history) == GroupHistory.Relation.SAME
        && !differ(creation, other.creation);
  }

  static boolean differ(long creation, long other) {
    return creation != 0 && other != 0 && creation != other;
  }

  /** Appends this report. */
  public void writeTo(ByteWriter out) {
    history.writeTo(out.putText(node.value()).putByte(stage.ordinal()));
    roster.writeTo(out.putLong(directory).putLong(creation).putLong(acceptedList));
    out.putFlag(hasLeader).putList(addresses, out::putText);
  }

  /** Reads the result of {@link #writeTo}, or throws {@link IllegalArgumentException}. */
  public static IdentityReport readFrom(ByteReader<IllegalArgumentException> in) {
    return new IdentityReport(
        NodeId.of(in.getText()),
        Stage.values()[Math.min(in.getByte(), Stage.OTHER.ordinal())],
        GroupHistory.readFrom(in),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        Roster.readFrom(in),
        in.getFlag(),
        in.getList(1, in::getText));
  }
}
