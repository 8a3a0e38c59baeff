// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ConfigFileOptions;
import io.quorate.cli.support.ConfirmationPrompt;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.QuorateConfig;
import io.quorate.node.ResultAcceptance;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate admin accept}: resolves a result mismatch in favor of one replica. */
@Command(
    name = "accept",
    description =
        "Accepts the results of a replica that halted or is suspended because they differ.",
    footer = {
      "",
      "For a stopped replica, run this command on its machine: it then accepts the results of the"
          + " code that it starts with. A suspended replica keeps its state and resumes. See"
          + " docs/using/changing-your-state-machine.md."
    })
public final class AcceptCommand extends Subcommand {
  @Mixin private ConfigFileOptions config;

  @Option(
      names = "--node",
      required = true,
      paramLabel = "<name>",
      description = "The replica whose results are correct.")
  private String node;

  @Option(
      names = "--machine-name",
      paramLabel = "<name>",
      description =
          "Correct the state machine's name that a stopped replica has recorded, instead of"
              + " accepting results. Refused if it has a snapshot, or its log has another name.")
  private @Nullable String machineName;

  @Mixin private ConfirmationPrompt confirmation;

  @Override
  public Integer call() throws IOException {
    QuorateConfig effective = config.load(ArgumentUtils.parseNodeId("--node", node));
    PrintWriter out = out();
    if (machineName != null) {
      if (machineName.isBlank()) {
        throw CommandException.usageError(
            "--machine-name is empty. Pass the result of StateMachine.name()");
      }
      if (!confirmation.isSkipped()) {
        out.println(
            node
                + " will apply its log with "
                + machineName
                + ", whichever state machine wrote it.");
        confirmation.require(out);
      }
      String old = ResultAcceptance.acceptName(effective, machineName);
      out.println(
          "Changed the state machine of " + node + " from '" + old + "' to '" + machineName + "'.");
      return 0;
    }
    if (!confirmation.isSkipped()) {
      out.println(
          node + " will serve its state, even if it contradicts results that clients received.");
      confirmation.require(out);
    }
    ResultAcceptance accepted = ResultAcceptance.run(effective);
    out.println("Accepted the results of " + node + " up to command " + accepted.index() + ".");
    out.println(
        accepted.running()
            ? "Copy its state to each replica that stays suspended: 'quorate admin repair --from "
                + node
                + "'."
            : "You can now start the replica.");
    return 0;
  }
}
