// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.cli.Main;
import io.quorate.sim.contract.Await;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.PropertiesDefaultProvider;

/**
 * The result of a {@code quorate} command.
 *
 * @param code the exit status
 * @param out the standard output
 * @param err the standard error output
 */
public record CliResult(int code, String out, String err) {

  /** Runs a command in this process. */
  public static CliResult run(String... arguments) {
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
            .execute(arguments);
    return new CliResult(code, out.toString(), err.toString());
  }

  /** Runs a command in this process, on a new thread. */
  static CompletableFuture<CliResult> inBackground(String... arguments) {
    CompletableFuture<CliResult> result = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                result.complete(run(arguments));
              } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
              }
            },
            "command");
    thread.setDaemon(true);
    thread.start();
    return result;
  }
}
