// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.NodeId;
import io.quorate.bench.Launcher;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ConfigFileOptions;
import io.quorate.cli.support.ConfirmationPrompt;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Subcommand;
import io.quorate.core.group.Member;
import io.quorate.node.LastSurvivor;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateStorage;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate recover}: recovers from a lost disk or a lost majority. */
@Command(
    name = "recover",
    description = "Recovers a replica that lost its disk, or a group that lost its majority.",
    footer = {
      "",
      "Use --lost-disk if a replica has lost its data directory. Its peers reject such a replica,"
          + " because it no longer has the writes that it acknowledged. This command asks the"
          + " running group for its id, and prepares the replica to start in recovery mode. It is"
          + " then excluded from the quorum until enough healthy replicas have responded and it has"
          + " copied their log. Never recover more replicas than the number of failures that the"
          + " group tolerates.",
      "Use --force-members if a majority of the replicas is permanently lost. It"
          + " makes one surviving replica the only member of the group. Writes that this"
          + " replica did not receive are lost. Stop all replicas first, and run it on the"
          + " survivor only. Then start the survivor, check your data, and add empty members with"
          + " 'quorate admin add'. If a backup is more recent, use 'quorate admin restore'"
          + " instead.",
      RecoverCommand.HOW_TO_CHOOSE,
      "Use --moved or --copy on each stopped member if all addresses in the configuration have"
          + " changed. A moved group keeps its id. A copy gets an unrelated one, so that it can run"
          + " beside its original.",
      "Use --readmit to lift the exclusion of a stopped replica whose data you want to keep.",
      "Groups that use the s3 backend do not need recovery, because their state is"
          + " stored in the bucket."
    })
public final class RecoverCommand extends Subcommand {
  static final String HOW_TO_CHOOSE =
      "If several replicas have survived, run --dry-run on each, and compare those with the"
          + " highest generation. Skip any that lacks the highest commit slot, or has another"
          + " epoch there than the replica that committed it. Of"
          + " the rest, choose the highest term, view or ballot, and then the highest last slot."
          + " The longest log may lack acknowledged writes.";

  @Option(
      names = "--lost-disk",
      description = "Confirm that this replica's data is permanently lost.")
  private boolean lostDisk;

  @Option(names = "--readmit", description = "Lift the exclusion of this replica.")
  private boolean readmit;

  @Option(
      names = "--moved",
      description = "Declare that the whole group has moved to new addresses.")
  private boolean moved;

  @Option(
      names = "--copy",
      description = "Declare that this directory belongs to a copy of the group.")
  private boolean copy;

  @Mixin private ConfigFileOptions config;

  @Option(
      names = "--node",
      paramLabel = "<name>",
      description = "The member to recover, readmit or declare.")
  private @Nullable String node;

  @Option(
      names = "--force-members",
      paramLabel = "<name>",
      description =
          "The surviving replica that becomes the only member. Run the command on that"
              + " replica's machine.")
  private @Nullable String survivor;

  @Option(
      names = "--dry-run",
      description = "With --force-members or --readmit, only print the plan.")
  private boolean dryRun;

  @Option(
      names = "--yes",
      description = "With --force-members or --readmit, do not ask for confirmation.")
  private boolean yes;

  @Option(names = "--json", description = "With --force-members, print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (moved || copy) {
      return declare();
    }
    rejectCombination("--force-members", "--lost-disk", "--node");
    rejectCombination("--readmit", "--force-members", "--lost-disk", "--json");
    rejectCombination("--lost-disk", "--dry-run");
    if (readmit) {
      return readmit();
    }
    return survivor == null
        ? recoverDisk()
        : forceSingleMember(ArgumentUtils.parseNodeId("--force-members", survivor));
  }

  private int forceSingleMember(NodeId self) throws IOException {
    QuorateConfig effective = config.load(self);
    PrintWriter out = out();
    PrintWriter messages = json ? err() : out;
    Member member;
    try (LastSurvivor last = LastSurvivor.open(effective)) {
      member = last.members().member(self);
      Instant written = last.lastWritten().truncatedTo(ChronoUnit.SECONDS);
      messages.println(
          self
              + " of group "
              + effective.group()
              + " has "
              + last.lastSlot()
              + " log entries; the last entry was written at "
              + written);
      messages.println(
          "log position: generation %s, %s %s, last slot %s, commit slot %s"
              .formatted(
                  last.generation(),
                  epochName(last.backend()),
                  last.logEpoch(),
                  last.lastSlot(),
                  last.commitSlot()));
      messages.println(
          last.entryEpochs().entrySet().stream()
              .map(run -> run.getValue() + " from slot " + run.getKey())
              .collect(Collectors.joining(", ", "epochs of the entries: ", "")));
      messages.println(
          "this replica would become the only member (current members: "
              + last.members()
              + "). Any acknowledged write that it did not receive would be permanently lost");
      messages.println(
          "new epochs and command indexes would be greater than " + last.continuesAbove());
      messages.println(HOW_TO_CHOOSE);
      RecoveryClockCheck.warnIfBehind(Instant.now(), written, "the last log entry", err());
      if (!dryRun && !yes) {
        ConfirmationPrompt.require("Type yes to continue: ", messages);
      }
      if (json) {
        ObjectNode object = Json.object();
        object.put("dry_run", dryRun);
        object.put("group", effective.group().value());
        object.put("survivor", self.value());
        object.put("backend", last.backend());
        object.put("generation", last.generation());
        object.put("log_epoch", last.logEpoch());
        object.put("log_entries", last.lastSlot());
        object.put("commit_slot", last.commitSlot());
        ObjectNode epochs = object.putObject("entry_epochs");
        last.entryEpochs().forEach((slot, epoch) -> epochs.put(slot.toString(), epoch));
        object.put("last_written", written.toString());
        object.put("instead_of", last.members().toString());
        object.put("epochs_above", last.continuesAbove());
        object.put("indices_above", last.continuesAbove());
        out.println(object);
      }
      if (!dryRun) {
        last.goOnAlone();
      }
    }
    messages.println(
        dryRun
            ? "nothing was changed"
            : "next steps:\n"
                + "  1. Start this replica with: "
                + serveCommandLine(self)
                + (member == null || effective.members().containsKey(self)
                    ? ""
                    : " --join " + Launcher.quote(member.address()))
                + "\n"
                + "  2. Start each new member with 'quorate serve --join' and an empty data"
                + " directory. The data directories of former members cannot be reused.\n"
                + "  3. Add each new member with 'quorate admin add'.");
    return 0;
  }

  private static String epochName(String backend) {
    return switch (backend) {
      case "raft" -> "last term";
      case "vsr" -> "last normal view";
      case "paxos" -> "last ballot";
      default -> "last epoch";
    };
  }

  /** Returns the shell command that starts the replica with the same overrides. */
  private String serveCommandLine(NodeId replica) {
    return "quorate serve " + config.arguments() + " --node " + replica;
  }

  private QuorateConfig loadNode() {
    if (node == null) {
      throw CommandException.usageError("Missing required option: '--node=<name>'");
    }
    return config.load(ArgumentUtils.parseNodeId("--node", node));
  }

  private int declare() {
    if (moved && copy) {
      throw CommandException.usageError(
          "use --moved if the original no longer runs, or --copy if it does, but not both");
    }
    if (lostDisk || readmit || survivor != null || dryRun || json) {
      throw CommandException.usageError(
          "--moved or --copy can be combined only with --config, --set and --node");
    }
    QuorateConfig effective = loadNode();
    PrintWriter out = out();
    if (copy) {
      String id = QuorateStorage.declareCopy(effective);
      out.println(effective.node() + " now belongs to a copy with group id " + id);
    } else {
      QuorateStorage.declareMoved(effective);
      out.println(effective.node() + " has moved with its group");
    }
    out.println(
        "run this command for every member, and start each with: "
            + serveCommandLine(effective.node()));
    out.println("then record each new address with 'quorate admin move'");
    return 0;
  }

  private int readmit() throws IOException {
    QuorateConfig effective = loadNode();
    PrintWriter out = out();
    QuorateStorage.readmit(
        effective,
        reason -> {
          out.println(effective.node() + " is excluded: " + reason);
          return false;
        });
    out.println(
        "readmit it only if its data is the copy to keep. Otherwise two groups may serve clients,"
            + " or acknowledged writes may be lost");
    if (dryRun) {
      out.println("nothing was changed");
      return 0;
    }
    if (!yes) {
      ConfirmationPrompt.require("Type yes to continue: ", out);
    }
    QuorateStorage.readmit(effective, reason -> true);
    out.println("start the replica with: " + serveCommandLine(effective.node()));
    return 0;
  }

  private int recoverDisk() {
    if (!lostDisk) {
      throw CommandException.usageError(
          "pass --lost-disk to confirm that this replica's data is permanently lost. If"
              + " its latest files still exist, restore them to the data directory instead");
    }
    QuorateConfig effective = loadNode();
    NodeId lost = effective.node();
    Path directory = QuorateStorage.recover(effective);
    PrintWriter out = out();
    out.println(
        lost
            + " of group "
            + effective.group()
            + " is prepared for recovery in "
            + directory
            + ":");
    out.println(
        "after the replica starts, it is excluded from the quorum until enough healthy"
            + " replicas, including the leader, have responded and it has copied their log");
    out.println("start the replica with: " + serveCommandLine(lost));
    return 0;
  }
}
