// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.cli.support.StandardStream.Destination;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * A command with {@code --help} and {@code --version}, whose {@link #call} returns the exit status.
 * The writers are flushed by {@code println} and {@code printf}, but not by {@code print}.
 */
@Command(mixinStandardHelpOptions = true, versionProvider = Subcommand.Version.class)
public abstract class Subcommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  protected final CommandSpec spec() {
    return spec;
  }

  protected final PrintWriter out() {
    return new EscapingWriter(spec.commandLine().getOut());
  }

  protected final PrintWriter err() {
    return new EscapingWriter(spec.commandLine().getErr());
  }

  /** Prints a stored value and a line break. The value is escaped only on a terminal. */
  protected final void printValue(String value) {
    PrintWriter raw = spec.commandLine().getOut();
    (StandardStream.destinationOf(raw) == Destination.TERMINAL ? out() : raw).println(value);
  }

  /**
   * Ends the command if its output could not be written. Every command is checked when it returns,
   * so only read-only commands with long or endless output call this method.
   */
  protected final void stopIfOutputLost() {
    if (out().checkError()) {
      throw CommandException.outputLost();
    }
  }

  /** Returns true if an option is on the command line. */
  protected final boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  /** Fails with a usage error if an option is given together with one of the others. */
  protected final void rejectCombination(String option, String... others) {
    for (String other : others) {
      if (isGiven(option) && isGiven(other)) {
        throw CommandException.usageError(
            other + " cannot be combined with " + option + ". Remove one of them");
      }
    }
  }

  /** Prints a warning to standard error. */
  protected final void warn(String message) {
    ErrorHandler.warn(err(), message);
  }

  /**
   * Runs an action on SIGTERM or SIGINT, and returns a latch that is released when the action has
   * finished.
   */
  protected static CountDownLatch onShutdown(Runnable action, String threadName) {
    CountDownLatch done = new CountDownLatch(1);
    Runnable hook =
        () -> {
          action.run();
          done.countDown();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(hook, threadName));
    return done;
  }

  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() throws IOException {
      String version = Subcommand.class.getPackage().getImplementationVersion();
      String name = "quorate " + Objects.requireNonNullElse(version, "(development)");
      try (InputStream file = Subcommand.class.getResourceAsStream("commit.txt")) {
        String commit =
            file == null ? "" : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
        return new String[] {name + " (commit " + (commit.isEmpty() ? "unknown" : commit) + ")"};
      }
    }
  }
}
