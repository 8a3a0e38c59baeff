// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.protocol.Event;

/** Reports log damage found after startup to the protocol, or halts if it cannot repair it. */
public final class CorruptionReporter {
  private final LoopQueue loop;
  private final boolean repairs;

  /** Reports to the core of a loop, if its protocol repairs. */
  public CorruptionReporter(LoopQueue loop, boolean repairs) {
    this.loop = loop;
    this.repairs = repairs;
  }

  /**
   * Tells the core. Any thread.
   *
   * @throws StorageFault nobody here repairs: the replica halts
   */
  public void report(DamagedEntries damage) {
    if (!repairs) {
      throw new StorageFault(String.valueOf(damage.getMessage()), damage);
    }
    loop.report(new Event.Damaged(damage.slots()));
  }
}
