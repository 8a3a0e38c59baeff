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

/**
 * A command with {@code --help} and {@code --version}, whose {@link #call} returns the exit status.
 */
@Command(mixinStandardHelpOptions = true, versionProvider = Subcommand.Version.class)
public abstract class Subcommand extends CommandPart implements Callable<Integer> {

  /** Prints a stored value and a line break. The value is escaped only on a terminal. */
  protected final void printValue(String value) {
    PrintWriter raw = spec().commandLine().getOut();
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
