// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

/**
 * Reports whether standard error is a terminal. Java cannot detect this, so the launcher sets a
 * system property.
 */
public final class Terminal {
  private Terminal() {}

  /** Returns true if standard error is a terminal, on which a line can be redrawn. */
  public static boolean isInteractive() {
    return Boolean.getBoolean("quorate.terminal");
  }
}
