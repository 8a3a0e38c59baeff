// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Properties;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractStringAssert;
import picocli.CommandLine.PropertiesDefaultProvider;

/** The exit status and output of a command. */
public record CommandResult(int code, String out, String err) {

  /** Runs a command with the configuration file of a cluster. */
  public static CommandResult on(LocalCluster cluster, Object... words) {
    return of(words, "--config", cluster.config());
  }

  /** Runs a command whose arguments are the given objects as text, with arrays expanded. */
  public static CommandResult of(Object... words) {
    return of(expand(words).toArray(String[]::new));
  }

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

  private static Stream<String> expand(Object word) {
    return word instanceof Object[] words
        ? Stream.of(words).flatMap(CommandResult::expand)
        : Stream.of(word.toString());
  }

  /** Asserts that the exit status is 0, and returns assertions on the standard output. */
  public AbstractStringAssert<?> assertSucceeds() {
    assertThat(code).as("%s", this).isZero();
    return assertThat(out);
  }

  /** Asserts the exit status, and returns assertions on the standard error output. */
  public AbstractStringAssert<?> assertFails(int status) {
    assertThat(code).as("%s", this).isEqualTo(status);
    return assertThat(err);
  }
}
