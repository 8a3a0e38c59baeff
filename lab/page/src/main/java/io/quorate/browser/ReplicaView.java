// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import java.util.List;

/**
 * A replica at an instant.
 *
 * @param life {@code up}, {@code frozen}, or {@code down}
 * @param role its protocol's word in lower case; empty while it is down
 * @param epoch term, view or epoch
 * @param leader whom it follows; empty if nobody
 * @param commit last slot that it knows is committed
 * @param durable last slot that is synced on its disk
 * @param first slot of the first of {@code epochs}
 * @param epochs of the entries of its log, in order; of a replica that is down: of its disk
 */
public record ReplicaView(
    String name,
    String life,
    String role,
    long epoch,
    String leader,
    long commit,
    long durable,
    long first,
    List<Long> epochs) {

  /** Last slot of its log. */
  public long last() {
    return first + epochs.size() - 1;
  }

  /** Epoch of the entry at a slot; 0 if it is not there. */
  public long epochAt(long slot) {
    return slot < first || slot > last() ? 0 : epochs.get((int) (slot - first));
  }

  /** Whether it leads, as far as it knows. */
  public boolean leads() {
    return role.equals("leader");
  }
}
