// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.node.config.DataSize;
import io.quorate.node.config.UserPath;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine;

/** Configures picocli in the same way for all commands. */
public final class CommandLines {
  private CommandLines() {}

  /** Returns a command line that reports a failure as one sentence and an exit status. */
  public static CommandLine create(Object command) {
    return new CommandLine(command)
        .registerConverter(Path.class, UserPath::of)
        .registerConverter(Duration.class, Arguments::duration)
        .registerConverter(DataSize.class, Arguments::size)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler(new ErrorHandler())
        .setParameterExceptionHandler(ErrorHandler::handleUsageError);
  }
}
