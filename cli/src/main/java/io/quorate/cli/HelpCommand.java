// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import io.quorate.cli.support.Subcommand;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code quorate help}. Unlike picocli's built-in help command, it supports nested
 * subcommands.
 */
@Command(name = "help", description = "Shows help for a command.", helpCommand = true)
final class HelpCommand extends Subcommand {
  @Parameters(
      paramLabel = "<command>",
      description = "The command to show help for, such as 'status' or 'admin add'.")
  private List<String> names = new ArrayList<>();

  @Override
  public Integer call() {
    CommandLine command = spec().root().commandLine();
    for (String name : names) {
      CommandLine subcommand = command.getSubcommands().get(name);
      if (subcommand == null) {
        throw new ParameterException(command, "unknown command \"" + name + "\"");
      }
      command = subcommand;
    }
    command.usage(out());
    return 0;
  }
}
