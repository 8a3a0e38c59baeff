// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.api.error.CommandTooLarge;
import io.quorate.api.error.ConsensusException;
import io.quorate.bench.compare.RunFailedException;
import io.quorate.cli.support.StandardStream.Destination;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.StartException;
import io.quorate.samples.kv.KvRefused;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.MaxValuesExceededException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Maps exceptions to error messages and exit statuses. */
public final class ErrorHandler implements IExecutionExceptionHandler {
  private static final int FAILED = 1;
  private static final int USAGE_ERROR = 2;

  /** Differs from {@link #FAILED}, which a script would read as "not found" or "not swapped". */
  static final int OUTPUT_LOST = 3;

  static final String CANNOT_WRITE = "cannot write to standard output (full disk or closed pipe)";

  @Override
  public int handleExecutionException(Exception failure, CommandLine command, ParseResult result) {
    return report(unwrap(failure), command);
  }

  /** Reports if a finished command's output was lost, and returns the final exit status. */
  static int checkOutput(int code, CommandLine command) {
    if (code == OUTPUT_LOST || !command.getOut().checkError()) {
      return code;
    }
    String outcome = code == 0 ? ". The command completed, and any change was applied" : "";
    command.getErr().println("quorate: " + CANNOT_WRITE + outcome);
    return code == 0 ? OUTPUT_LOST : code;
  }

  /** Prints a failure and returns its exit status. */
  static int report(Throwable cause, CommandLine command) {
    PrintWriter err = new EscapingWriter(command.getErr());
    int code = exitCodeFor(cause);
    if (code == OUTPUT_LOST && StandardStream.destinationOf(command.getOut()) == Destination.PIPE) {
      return code; // The reader has all that it wants, as in "kv scan | head".
    }
    err.println("quorate: " + FormatUtils.escapeMessage(describe(cause)));
    if (System.getenv("QUORATE_TRACE") != null) {
      cause.printStackTrace(err);
    }
    return code;
  }

  private static int exitCodeFor(Throwable cause) {
    if (cause instanceof CommandException known) {
      return known.exitCode();
    }
    return cause instanceof ConfigurationException
            || cause instanceof StartException
            || cause instanceof CommandTooLarge
        ? USAGE_ERROR
        : FAILED;
  }

  /** Returns the user-facing message for a failure. */
  public static String describe(Throwable failure) {
    Throwable cause = unwrap(failure);
    String message = cause.getMessage();
    if (cause instanceof ConsensusException known) {
      return switch (known.outcome()) {
        case APPLIED -> message + " (it was applied)";
        case NOT_APPLIED -> message + " (it was not applied)";
        case INDETERMINATE -> message + " (it may or may not have been applied)";
      };
    }
    if (message != null
        && (cause instanceof CommandException
            || cause instanceof ConfigurationException
            || cause instanceof StartException
            || cause instanceof StorageFault
            || cause instanceof RunFailedException
            || cause instanceof KvRefused
            || cause instanceof IOException)) {
      return message;
    }
    return "unexpected error: " + cause + " (set QUORATE_TRACE=1 for a stack trace)";
  }

  /** Strips the wrapper exceptions that futures add to a failure. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  /** Reports invalid options, with suggestions and a pointer to the help. */
  static int handleUsageError(ParameterException failure, String[] args) {
    CommandLine command = failure.getCommandLine();
    PrintWriter err = new EscapingWriter(command.getErr());
    err.println("quorate: " + describeUsageError(failure));
    UnmatchedArgumentException.printSuggestions(failure, err);
    err.println("See: " + command.getCommandSpec().qualifiedName() + " --help");
    return USAGE_ERROR;
  }

  private static String describeUsageError(ParameterException failure) {
    ParseResult parsed = failure.getCommandLine().getParseResult();
    if (failure instanceof MaxValuesExceededException && parsed != null) {
      // If an option in an argument group is repeated, picocli's message lists its internal
      // matches.
      List<OptionSpec> options = parsed.matchedOptions();
      for (OptionSpec option : options) {
        if (option.group() != null && Collections.frequency(options, option) > 1) {
          return "option '" + option.longestName() + "' should be specified only once";
        }
      }
    }
    String message = String.valueOf(failure.getMessage());
    return message.startsWith("Error: ") ? message.substring(7) : message;
  }
}
