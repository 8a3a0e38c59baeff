// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import org.jspecify.annotations.Nullable;

/** A read-only view of the in-memory tail of a log. */
public interface LogView {

  /** Returns the first slot in the window, or {@link #lastSlot()} + 1 if the window is empty. */
  long firstSlot();

  /** Returns the last slot of the log, or the base's slot if the log is empty. */
  long lastSlot();

  /**
   * Returns the entry at {@code slot}, or null if it is not in the window. Evicted entries are
   * durable.
   */
  @Nullable Entry get(long slot);
}
