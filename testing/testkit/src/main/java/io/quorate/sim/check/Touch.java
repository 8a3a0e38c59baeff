// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import org.jspecify.annotations.Nullable;

/**
 * The values that an operation reads and writes, for models whose state is a single value.
 *
 * @param sees the value before the operation, or null if unknown
 * @param leaves the value that it writes, or null if it writes nothing
 */
public record Touch(@Nullable String sees, @Nullable String leaves) {
  /** An operation that neither observes nor writes a value. */
  public static final Touch NOTHING = new Touch(null, null);
}
