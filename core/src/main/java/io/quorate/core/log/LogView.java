// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import org.jspecify.annotations.Nullable;

/** A read-only view of the in-memory tail of a log. */
public interface LogView {

  /**
   * Returns the first slot that is in memory, or {@link #lastSlot()} + 1 if no entry is in memory.
   */
  long firstSlot();

  /** Returns the last slot of the log, or the base's slot if the log is empty. */
  long lastSlot();

  /**
   * Returns the entry at {@code slot}, or null if it is not in memory. Entries are evicted from
   * memory only after they are durable.
   */
  @Nullable Entry get(long slot);
}
