// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Option;

/**
 * Asks the operator for confirmation before a step that cannot be undone, unless {@code --yes} is
 * given.
 */
public final class ConfirmationPrompt {
  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  public boolean isSkipped() {
    return yes;
  }

  /** Fails the command unless the operator confirms. */
  public void require(PrintWriter out) {
    if (!yes) {
      require("Type yes to continue: ", out);
    }
  }

  /** Prints the prompt, and fails the command unless the next line of input is "yes". */
  public static void require(String prompt, PrintWriter out) {
    try {
      if (!confirm(prompt, out)) {
        throw CommandException.failed("aborted; nothing was changed");
      }
    } catch (IOException e) {
      throw CommandException.failed("nothing was changed, because " + e.getMessage());
    }
  }

  /**
   * Prints the prompt, and returns true if the next line of input is "yes".
   *
   * @throws EOFException if there is no input
   */
  public static boolean confirm(String prompt, PrintWriter out) throws IOException {
    out.print(prompt);
    if (out.checkError()) { // Also flushes the prompt.
      throw new IOException("the prompt cannot be written to standard output");
    }
    String answer =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    if (answer == null) {
      out.println();
      throw new EOFException("standard input is empty. Pass --yes to skip the confirmation");
    }
    return "yes".equalsIgnoreCase(answer.strip());
  }
}
