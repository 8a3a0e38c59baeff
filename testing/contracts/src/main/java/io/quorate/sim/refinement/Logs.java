// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.refinement;

import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import java.util.HashMap;
import java.util.Map;

/** All logs that any replica of a group ever had. */
public final class Logs {
  private final Map<ChainHash, Chain> logs = new HashMap<>();

  /** Creates a history that contains only the empty log. */
  public Logs(Chain empty) {
    logs.put(empty.hash(), empty);
  }

  /** Returns the log whose last entry has this hash. */
  public Chain of(ChainHash hash) {
    Chain log = logs.get(hash);
    if (log == null) {
      throw new InvariantViolation("no replica ever had a log with the hash " + hash);
    }
    return log;
  }

  /**
   * Returns the log that ends at this slot and epoch. It is unique, because a leader writes each
   * slot only once.
   */
  public Chain named(long slot, long epoch) {
    for (Chain log : logs.values()) {
      if (log.slot() == slot && log.epoch() == epoch) {
        return log;
      }
    }
    throw new InvariantViolation("no replica ever wrote slot " + slot + " in epoch " + epoch);
  }

  /** Returns the result of applying a write to a log. */
  public Chain after(Chain log, DurableWrite write) {
    Chain made = write.truncateFrom() > 0 ? log.upTo(write.truncateFrom() - 1) : log;
    LogBase base = write.base();
    if (base != null && !of(base.hash()).begins(made)) {
      made = of(base.hash());
    }
    for (Entry entry : write.append()) {
      Chain longer = of(entry.parentHash()).and(entry);
      made = logs.computeIfAbsent(entry.hash(), hash -> longer);
    }
    return made;
  }
}
