// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.refinement;

import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import java.util.HashMap;
import java.util.Map;

/**
 * Records every state that the log of any replica has been in, indexed by the hash of its last
 * entry.
 */
public final class LogHistory {
  private final Map<ChainHash, ImmutableLog> logs = new HashMap<>();

  /** Creates a history that contains only the empty log. */
  public LogHistory(ImmutableLog empty) {
    logs.put(empty.hash(), empty);
  }

  /** Returns the log whose last entry has this hash. */
  public ImmutableLog of(ChainHash hash) {
    ImmutableLog log = logs.get(hash);
    if (log == null) {
      throw new InvariantViolation("the recorded log history has no entry with hash " + hash);
    }
    return log;
  }

  /**
   * Returns the log that ends at this slot and epoch. It is unique, because a leader writes each
   * slot only once.
   */
  public ImmutableLog endingAt(long slot, long epoch) {
    for (ImmutableLog log : logs.values()) {
      if (log.slot() == slot && log.epoch() == epoch) {
        return log;
      }
    }
    throw new InvariantViolation(
        "the recorded log history has no entry at slot " + slot + " in epoch " + epoch);
  }

  /** Returns the result of applying a write to a log. */
  public ImmutableLog applyWrite(ImmutableLog log, DurableWrite write) {
    ImmutableLog result = write.truncateFrom() > 0 ? log.upTo(write.truncateFrom() - 1) : log;
    LogBase base = write.base();
    if (base != null && !of(base.hash()).isPrefixOf(result)) {
      result = of(base.hash());
    }
    for (Entry entry : write.append()) {
      ImmutableLog longer = of(entry.parentHash()).append(entry);
      result = logs.computeIfAbsent(entry.hash(), hash -> longer);
    }
    return result;
  }
}
