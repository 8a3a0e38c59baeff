// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractStringAssert;
import picocli.CommandLine;
import picocli.CommandLine.PropertiesDefaultProvider;

/** The exit status and output of a command. */
public record CommandResult(int code, String out, String err) {
  /** Runs a line of words, and further arguments, with the configuration file of a cluster. */
  public static CommandResult on(LocalCluster cluster, String line, Object... more) {
    return run(line, more, "--config", cluster.config());
  }

  /** Runs a line of words, followed by further arguments. */
  public static CommandResult run(String line, Object... more) {
    return of(line.split(" "), more);
  }

  /**
   * Runs a command in this process. Its arguments are the objects as text, with arrays expanded.
   */
  public static CommandResult of(Object... words) {
    return execute(Main.commandLine(), err -> {}, words);
  }

  /** Runs a command, and passes its error output so far to an observer after each line. */
  public static CommandResult execute(
      CommandLine command, Consumer<String> observer, Object... words) {
    StringWriter out = new StringWriter();
    StringWriter err =
        new StringWriter() {
          @Override
          public void flush() {
            observer.accept(toString());
          }
        };
    // A busy machine can exceed the default timeout, of which a status request gets only a fifth.
    Properties defaults = new Properties();
    defaults.setProperty("timeout", Await.TIMEOUT.toSeconds() + "s");
    int code =
        command
            .setDefaultValueProvider(new PropertiesDefaultProvider(defaults))
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(expand(words).toArray(String[]::new));
    return new CommandResult(code, out.toString(), err.toString());
  }

  /** Runs a command with the given standard input. The test must lock {@code System.in}. */
  public static CommandResult withInput(String input, Supplier<CommandResult> command) {
    InputStream original = System.in;
    System.setIn(new ByteArrayInputStream(input.getBytes(UTF_8)));
    try {
      return command.get();
    } finally {
      System.setIn(original);
    }
  }

  private static Stream<String> expand(Object word) {
    return word instanceof Object[] words
        ? Stream.of(words).flatMap(CommandResult::expand)
        : Stream.of(word.toString());
  }

  public JsonNode json() {
    return assertDoesNotThrow(() -> new ObjectMapper().readTree(out), this::toString);
  }

  /** Asserts that the exit status is 0, and returns assertions on the standard output. */
  public AbstractStringAssert<?> assertSucceeds() {
    return assertExits(0);
  }

  /** Asserts the exit status, and returns assertions on the standard output. */
  public AbstractStringAssert<?> assertExits(int status) {
    assertThat(code).as("%s", this).isEqualTo(status);
    return assertThat(out);
  }

  /** Asserts the exit status, and returns assertions on the standard error output. */
  public AbstractStringAssert<?> assertFails(int status) {
    assertExits(status);
    return assertThat(err);
  }
}
