// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.node.config.DataSize;
import io.quorate.node.config.UserPath;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Configures picocli in the same way for all commands. */
public final class CommandLines {
  private static final int ARGUMENT_FILE_BYTES_MAX = 1 << 20;

  private CommandLines() {}

  /**
   * Creates a command line whose error handlers convert each failure into a short message and an
   * exit status.
   */
  public static CommandLine create(Object command) {
    return new CommandLine(command)
        .registerConverter(Path.class, UserPath::of)
        .registerConverter(Duration.class, ArgumentUtils::parseDuration)
        .registerConverter(DataSize.class, ArgumentUtils::parseSize)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExpandAtFiles(false)
        .setExecutionStrategy(CommandLines::execute)
        .setExecutionExceptionHandler(new ErrorHandler())
        .setParameterExceptionHandler(CommandLines::handleUsageError);
  }

  /**
   * Runs the parsed command. A write error is reported at the end, so that it cannot abort a change
   * halfway.
   */
  private static int execute(ParseResult parsed) {
    CommandLine command = parsed.asCommandLineList().getLast();
    try {
      ArgumentEncoding.check(parsed);
      rejectHelpOptionAsData(command);
    } catch (CommandException e) {
      return ErrorHandler.report(e, command);
    }
    return ErrorHandler.checkOutput(new CommandLine.RunLast().execute(parsed), command);
  }

  /** Prevents {@code kv put key -h} and {@code lock job df -h} from succeeding without effect. */
  private static void rejectHelpOptionAsData(CommandLine command) {
    ParseResult parsed = command.getParseResult();
    boolean helpOption = parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested();
    if (helpOption
        && command.getCommandSpec().qualifiedName().equals("quorate lock")
        && parsed.hasMatchedPositional(1)) {
      throw CommandException.usageError("put -- before the command: quorate lock NAME -- COMMAND");
    }
    if (helpOption
        && command.getCommandSpec().qualifiedName().startsWith("quorate kv ")
        && !parsed.matchedPositionals().isEmpty()) {
      throw CommandException.usageError(
          "--help and --version cannot be combined with a key or value. Put -- before a key or"
              + " value that starts with '-'");
    }
  }

  /**
   * Retries the command if it failed because of an {@code @file} argument. Such an argument is
   * replaced with the file's content only if the command is otherwise invalid, so a value like
   * {@code @bob} is still treated as literal text.
   */
  private static int handleUsageError(ParameterException failure, String[] args) {
    CommandLine root = failure.getCommandLine().getCommandSpec().root().commandLine();
    try {
      ArgumentEncoding.check(List.of(args)); // This may be why a path could not be parsed.
    } catch (CommandException e) {
      return ErrorHandler.report(e, root);
    }
    List<String> files = argumentFiles(failure.getCommandLine(), args);
    if (files.isEmpty() || root.isExpandAtFiles()) {
      return ErrorHandler.handleUsageError(failure, args);
    }
    String[] escaped =
        Arrays.stream(args)
            .map(arg -> arg.startsWith("@") && !files.contains(arg) ? "@" + arg : arg)
            .toArray(String[]::new);
    return root.setExpandAtFiles(true).execute(escaped);
  }

  private static List<String> argumentFiles(CommandLine command, String[] args) {
    List<String> unmatched =
        command.getUnmatchedArguments().stream().filter(CommandLines::isArgumentFile).toList();
    // If no unmatched argument is an @file, use the first @file argument. In "kv get @options key",
    // for example, picocli parses @options as the key.
    return unmatched.isEmpty()
        ? Arrays.stream(args).filter(CommandLines::isArgumentFile).limit(1).toList()
        : unmatched;
  }

  private static boolean isArgumentFile(String arg) {
    if (!arg.startsWith("@")) {
      return false;
    }
    File file = new File(arg.substring(1));
    return file.canRead() && file.length() <= ARGUMENT_FILE_BYTES_MAX;
  }
}
