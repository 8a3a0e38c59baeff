// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import org.jspecify.annotations.Nullable;

/** The replica's side of {@link ExpectedHistory}. */
public final class ClientHistoryCheck {
  private ClientHistoryCheck() {}

  /**
   * Returns the error for all calls, or null if the replica has the history that the client
   * expects.
   */
  public static @Nullable Refusal check(
      NodeId self, GroupHistory own, @Nullable GroupHistory expected, ReplicaDoor replica) {
    if (expected == null || own.relationTo(expected) == GroupHistory.Relation.SAME) {
      return null;
    }
    String text;
    if (!own.id().isKnown()) {
      text =
          "node "
              + self
              + " does not know its group id yet (health: "
              + replica.report().health()
              + ")";
    } else if (!expected.id().isKnown()) {
      text = "the local replica does not know its group id yet";
    } else {
      text =
          ("node %s has group id %s, but this client expects %s. Correct the address, or"
                  + " restart the client if the group was replaced")
              .formatted(self, own.id(), expected.id());
    }
    return Refusal.of(RefusalCode.NOT_READY, text);
  }
}
