// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Main;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Properties;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractStringAssert;
import picocli.CommandLine.PropertiesDefaultProvider;

/**
 * The result of a {@code quorate} command.
 *
 * @param code the exit status
 * @param out the standard output
 * @param err the standard error output
 */
public record CliResult(int code, String out, String err) {

  /** Runs a command with the configuration file of a cluster. */
  public static CliResult on(LocalCluster cluster, Object... words) {
    return run(words, "--config", cluster.config());
  }

  /** Runs a command whose arguments are the given objects as text, with arrays expanded. */
  public static CliResult run(Object... words) {
    return run(expand(words).toArray(String[]::new));
  }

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

  private static Stream<String> expand(Object word) {
    return word instanceof Object[] words
        ? Stream.of(words).flatMap(CliResult::expand)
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
