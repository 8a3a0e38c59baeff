// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import io.quorate.core.log.Entry;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Trace;

/**
 * Is told what a replica does, as it does it; for logs, and for the simulator's invariants. Called
 * on the replica's own threads: must not block.
 */
public interface Observer {

  /** The role, epoch or leader changed. */
  default void onRole(RoleChange change) {}

  /** Everything up to {@code slot} is known here to be committed. */
  default void onCommit(long slot) {}

  /** The entry was applied. The outbox may be read only during this call. */
  default void onApplied(Entry entry, Outbox outbox) {}

  /** The protocol tells something. */
  default void onTrace(Trace trace) {}

  /** The replica stopped for good. */
  default void onHalt(String reason) {}

  /** The replica must take no part in its group any more; its process stays, to say why. */
  default void onStandAside(String reason) {
    onHalt(reason);
  }
}
