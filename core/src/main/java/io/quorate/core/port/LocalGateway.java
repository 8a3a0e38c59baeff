// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupPast;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.Nonce;
import java.util.Map;

/** The in-process gateway of a replica, which transports expose to remote clients. */
public interface LocalGateway extends Gateway {

  /**
   * Flushes buffered requests like {@link #flush}, but may also process them on the calling
   * transport thread if that does not block.
   */
  default void flushHere() {
    flush();
  }

  /**
   * Looks up a session in this replica's state, without renewing it. Waits until the replica has
   * applied the command that opened it. The result is empty unless the session is open and has this
   * nonce.
   */
  default void findSession(long session, Nonce nonce, ReplySink sink, long tag) {
    sink.refused(tag, Refusal.of(RefusalCode.UNSUPPORTED, "this gateway cannot look up sessions"));
    sink.flush();
  }

  /** Returns a recent status report without blocking. */
  ReplicaReport report();

  /**
   * Returns the addresses that this replica and its connected peers advertise. They lead clients to
   * a member that has moved before the log has its new address. Never blocks.
   */
  default Map<NodeId, String> announcedAddresses() {
    return Map.of();
  }

  /** Returns the index of the last applied command. Never blocks. */
  default long appliedIndex() {
    return report().appliedIndex();
  }

  /** Returns what the replica can show about its group's past. Never blocks. */
  default GroupPast past() {
    return GroupPast.UNKNOWN;
  }

  /** Returns the history of the replica's group, whose id may be unknown. Never blocks. */
  default GroupHistory history() {
    return GroupHistory.of(report().identity());
  }
}
