// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ConfirmationPrompt;
import io.quorate.cli.support.Subcommand;
import io.quorate.core.apply.CommandId;
import io.quorate.core.apply.LoggedCommand;
import io.quorate.node.OfflineCommandReader;
import io.quorate.node.SkippedCommandsSetting;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate admin skip}: makes the replicas skip a command that crashes the state machine. */
@Command(
    name = "skip",
    description = "Configures the replicas to skip a command that crashes the state machine.",
    footer = {
      "",
      "Adds the command id to the 'state-machine.skip' setting in the configuration"
          + " file. Apply the same setting to all replicas, then restart them. See"
          + " docs/using/changing-your-state-machine.md."
    })
final class SkipCommand extends Subcommand {
  @Parameters(
      paramLabel = "<id>",
      description = "The command id from the replica's error message, such as 4711-9f3a12c4.")
  private String text;

  @Option(
      names = "--config",
      required = true,
      paramLabel = "<file>",
      description = "The configuration file to change.")
  private Path config;

  @Mixin private ConfirmationPrompt confirmation;

  @Override
  public Integer call() throws IOException {
    CommandId id = ArgumentUtils.parse("", () -> CommandId.parse(text));
    SkippedCommandsSetting skipped = SkippedCommandsSetting.read(config);
    PrintWriter out = out();
    if (skipped.contains(id)) {
      out.println(config + " already skips " + id + ".");
    } else {
      showCommand(id, out);
      out.println(
          "Command "
              + id.index()
              + " will never be applied, and the client that submitted it will receive an"
              + " error.");
      out.println(
          "Skip the command only if no replica has applied it. Otherwise, the replicas will"
              + " diverge.");
      confirmation.require(out);
      add(skipped, id);
      out.println("Updated " + config + ".");
    }
    out.println(
        "Add this setting to the configuration of every replica, including any added"
            + " later, then restart the replicas:");
    out.println("  " + skipped.lineWith(id));
    return 0;
  }

  /**
   * Prints the command that will be skipped. It only has to be found in one replica's log, because
   * other logs may contain a different, uncommitted command at the same index.
   */
  private void showCommand(CommandId id, PrintWriter out) {
    List<String> problems = new ArrayList<>();
    List<LoggedCommand> found = OfflineCommandReader.find(config, id.index(), problems::add);
    Optional<LoggedCommand> match = found.stream().filter(each -> each.id().equals(id)).findFirst();
    if (match.isPresent()) {
      new LoggedCommandPrinter(out).accept(match.get());
    } else if (found.isEmpty()) {
      out.println(
          "The command id could not be verified, because its index was not found in any log"
              + " accessible from this machine.");
      problems.forEach(problem -> out.println("  " + problem));
    } else {
      throw CommandException.usageError(
          "the checksum of "
              + id
              + " does not match: the command at that index has the id "
              + found.getFirst().id()
              + ". Copy the id from the replica's error message");
    }
  }

  private void add(SkippedCommandsSetting skipped, CommandId id) {
    try {
      skipped.add(id);
    } catch (IOException e) {
      String reason = e.getClass() == IOException.class ? e.getMessage() : e.toString();
      throw CommandException.failed(
          "cannot update "
              + config
              + ": "
              + reason
              + ". Append this line to the configuration file of every replica, then restart"
              + " the replicas: "
              + skipped.lineWith(id));
    }
  }
}
