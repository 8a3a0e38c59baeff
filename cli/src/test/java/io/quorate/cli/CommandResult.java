// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import io.quorate.sim.contract.Await;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Properties;
import picocli.CommandLine.PropertiesDefaultProvider;

/** The exit status and output of a command. */
public record CommandResult(int code, String out, String err) {

  /** Runs a command in this process. */
  public static CommandResult of(String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    // A busy machine can exceed the default timeout, of which a status request gets only a fifth.
    Properties defaults = new Properties();
    defaults.setProperty("timeout", Await.TIMEOUT.toSeconds() + "s");
    int code =
        Main.commandLine()
            .setDefaultValueProvider(new PropertiesDefaultProvider(defaults))
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(args);
    return new CommandResult(code, out.toString(), err.toString());
  }
}
