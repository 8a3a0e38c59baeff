// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

/** Builds the commands that are printed for the user. */
public final class Launcher {
  private Launcher() {}

  /** Returns the script that a user runs to get this class path. */
  public static String command() {
    return System.getProperty("quorate.command", "./quorate");
  }

  /** Quotes a command-line argument for a POSIX shell, if it needs quotes. */
  public static String quote(String text) {
    return text.matches("[\\w./:=,@%+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
