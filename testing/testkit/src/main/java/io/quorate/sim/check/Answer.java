// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import org.jspecify.annotations.Nullable;

/**
 * The response that a client received.
 *
 * @param value the value, or null if it is absent or the function returns nothing
 */
public record Answer(@Nullable String value) {
  /** An answer without a value. */
  public static final Answer NONE = new Answer(null);

  /** Returns an answer with the given value. */
  public static Answer of(@Nullable String value) {
    return value == null ? NONE : new Answer(value);
  }

  @Override
  public String toString() {
    return value == null ? "-" : value;
  }
}
