// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

/** Names the launcher script in commands that are printed for the user. */
public final class Launcher {
  private Launcher() {}

  /** Returns the script that a user runs to get this class path. */
  public static String command() {
    return System.getProperty("quorate.command", "./quorate");
  }
}
