// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import io.quorate.core.log.Entry;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Trace;

/**
 * Observes a replica, for logging and for the simulator's invariant checks. Methods run on the
 * replica's threads and must not block.
 */
public interface ReplicaObserver {

  /** Called when the role, epoch or leader changes. */
  default void onRole(RoleChange change) {}

  /** Called when this replica learns that all entries up to {@code slot} are committed. */
  default void onCommit(long slot) {}

  /** Called after an entry is applied. The outbox may be read only during this call. */
  default void onApplied(Entry entry, Outbox outbox) {}

  /** Called for each diagnostic message from the protocol. */
  default void onTrace(Trace trace) {}

  /**
   * Called when the old backend has stopped during a backend switch. The replica no longer has its
   * previous role and is no longer excluded. Later calls come from the new backend.
   */
  default void onSwitch(String backend) {}

  /** Called when the replica halts. */
  default void onHalt(String reason) {}

  /**
   * Called when the replica is excluded from its group. Its process keeps running to report the
   * reason.
   */
  default void onExcluded(String reason) {
    onHalt(reason);
  }
}
