// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import java.io.PrintWriter;
import java.io.StringWriter;

/** The exit status and output of a command. */
public record CommandResult(int code, String out, String err) {

  /** Runs a command in this process. */
  public static CommandResult of(String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        Main.commandLine()
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(args);
    return new CommandResult(code, out.toString(), err.toString());
  }
}
