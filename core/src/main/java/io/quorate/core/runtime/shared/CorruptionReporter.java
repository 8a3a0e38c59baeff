// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.protocol.Event;

/**
 * Reports log corruption found after startup to the protocol. Halts the replica if the protocol
 * does not support repair.
 */
public final class CorruptionReporter {
  private final ReplicaEventQueue loop;
  private final boolean supportsRepair;

  /** Creates a reporter. {@code supportsRepair} states whether the protocol supports repair. */
  public CorruptionReporter(ReplicaEventQueue loop, boolean supportsRepair) {
    this.loop = loop;
    this.supportsRepair = supportsRepair;
  }

  /**
   * Reports damaged log entries to the protocol so that it can repair them. Thread-safe.
   *
   * @throws StorageFault if the protocol does not support repair; this halts the replica
   */
  public void report(DamagedEntries damage) {
    if (!supportsRepair) {
      throw new StorageFault(String.valueOf(damage.getMessage()), damage);
    }
    loop.report(new Event.Damaged(damage.slots()));
  }
}
