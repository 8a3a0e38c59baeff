// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import java.util.List;

/**
 * The state of a replica at one point in time.
 *
 * @param processState {@code up}, {@code frozen} or {@code down}
 * @param role the role in lower case, or empty while the replica is down
 * @param phase the protocol's name for the role, such as {@code pre-candidate}
 * @param epoch the current term, view or epoch
 * @param leader the leader that the replica follows, or empty if none
 * @param commit the last slot that is known to be committed
 * @param durable the last slot that is synced to disk
 * @param first the slot of the first element of {@code epochs}
 * @param epochs the epoch of each log entry, read from disk if the replica is down
 */
public record ReplicaView(
    String name,
    String processState,
    String role,
    String phase,
    long epoch,
    String leader,
    long commit,
    long durable,
    long first,
    List<Long> epochs,
    ReplicaDetails details) {

  /** Returns the last slot in the log. */
  public long lastSlot() {
    return first + epochs.size() - 1;
  }

  /** Returns the epoch of the entry at the slot, or 0 if there is no such entry. */
  public long epochAt(long slot) {
    return slot < first || slot > lastSlot() ? 0 : epochs.get((int) (slot - first));
  }

  /** Returns true if the replica considers itself the leader. */
  public boolean isLeader() {
    return role.equals("leader");
  }
}
