// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Rewrites {@code quorate --config F kv get} to {@code quorate kv get --config F}. */
final class ConfigOptionRewriter implements IParameterPreprocessor {
  private static final String OPTION = "--config";

  /** Returns how many arguments the option occupies, or 0 if {@code arg} is not the option. */
  private static int optionLength(String arg) {
    if (arg.equals(OPTION)) {
      return 2;
    }
    return arg.startsWith(OPTION + "=") ? 1 : 0;
  }

  @Override
  @SuppressWarnings("JdkObsolete") // The picocli interface requires a Stack.
  public boolean preprocess(
      Stack<String> args, CommandSpec root, ArgSpec unused, Map<String, Object> info) {
    List<String> names = new ArrayList<>();
    List<String> option = new ArrayList<>();
    CommandSpec command = root;
    while (!args.isEmpty() && !command.subcommands().isEmpty()) {
      CommandLine subcommand = command.subcommands().get(args.peek());
      int length = optionLength(args.peek());
      if (subcommand != null) {
        names.add(args.pop());
        command = subcommand.getCommandSpec();
      } else if (length == 0) {
        break;
      } else if (args.size() <= length) {
        throw new ParameterException(
            command.commandLine(), "--config must be followed by a file and a command");
      } else {
        for (int i = 0; i < length; i++) {
          option.add(args.pop());
        }
      }
    }
    // Do not pass --config to the help command, so that help works through a shell alias that
    // always sets the option.
    if (command.subcommands().isEmpty() && !command.helpCommand()) {
      args.addAll(option.reversed());
    }
    args.addAll(names.reversed());
    return false;
  }
}
