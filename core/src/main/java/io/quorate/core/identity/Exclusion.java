// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.StopReason;
import java.util.HexFormat;

/**
 * Why a replica is excluded from its group. An exclusion survives restarts.
 *
 * @param reason the names are stored in the members file
 * @param message the problem and the way back, in one line
 * @param history the id of the other history that caused the exclusion, or 0
 */
public record Exclusion(StopReason reason, String message, long history) {

  /** Joins the lines of the message, because it is stored as one line. */
  public Exclusion {
    message = message.replaceAll("\\R", " ");
  }

  static Exclusion dataLost(String evidence) {
    return new Exclusion(
        StopReason.DATA_LOST,
        "the data directory is empty or outdated: "
            + evidence
            + ". Mount the right disk or restore the latest files, then restart. If they are"
            + " lost and no other machine has replaced this one, move the directory aside and"
            + " run quorate recover --lost-disk, but only on a minority of the replicas"
            + Membership.SEE_DOCS,
        0);
  }

  static Exclusion displacedBy(MemberDirectory holder) {
    return dataLost(
        "the group has recorded directory %s under this name at slot %s"
            .formatted(HexFormat.of().toHexDigits(holder.id()), holder.slot()));
  }

  Transport.Rejection asRejection(NodeId self) {
    return new Transport.Rejection(self + " is excluded from its group: " + message, false);
  }
}
