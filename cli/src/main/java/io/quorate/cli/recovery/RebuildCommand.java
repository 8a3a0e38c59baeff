// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.bench.UserMachines;
import io.quorate.cli.serve.MachineOptions;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ConfigFileOptions;
import io.quorate.cli.support.ConfirmationPrompt;
import io.quorate.cli.support.Subcommand;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.recovery.RebuildPlan;
import io.quorate.node.LogRebuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate admin rebuild}: rebuilds an S3 log that has lost objects. */
@Command(
    name = "rebuild",
    description = "Rebuilds an S3 log that has lost objects, from the best remaining source.",
    footer = {
      "",
      "Reads the bucket, the data directories on this machine and the given sources, prints what"
          + " will be lost, and asks for confirmation. The damaged log is not changed. An"
          + " interrupted rebuild can be repeated."
    })
public final class RebuildCommand extends Subcommand {
  @Mixin private ConfigFileOptions config;

  @Option(
      names = "--to-prefix",
      required = true,
      paramLabel = "<prefix>",
      description = "The s3.prefix of the new log, in the same bucket.")
  private String prefix;

  @Option(
      names = "--directory",
      paramLabel = "<path>",
      description = "A copy of a data directory from another machine. Can be repeated.")
  private List<Path> directories = new ArrayList<>();

  @Option(
      names = "--backup",
      paramLabel = "<backup>",
      description = "A backup: a file or s3://bucket/prefix. Can be repeated.")
  private List<String> backups = new ArrayList<>();

  @Option(
      names = "--group-id",
      paramLabel = "<id>",
      description = "The group to rebuild, if the sources belong to several groups.")
  private @Nullable String groupId;

  @Mixin private MachineOptions machine;

  @Option(names = "--dry-run", description = "Print the plan without changing anything.")
  private boolean dryRun;

  @Mixin private ConfirmationPrompt confirmation;

  @Override
  public Integer call() throws IOException {
    GroupIdentity wanted = parseGroupId();
    PrintWriter out = out();
    try (LogRebuilder rebuilder = new LogRebuilder(config.file(), config.overrides(), prefix)) {
      RebuildPlan plan = rebuilder.plan(directories, backups, wanted);
      print(plan, rebuilder.unreadMembers(), out);
      try (UserMachines machines = machine.load()) {
        rebuilder.prepare(plan, () -> createMachine(machines, out));
      }
      if (dryRun) {
        return 0;
      }
      stopIfOutputLost();
      if (!confirmation.isSkipped()) {
        ConfirmationPrompt.require("Type 'yes' to rebuild the log: ", out);
      }
      long floor = rebuilder.execute(plan);
      out.println("the log is rebuilt; new epochs and command indexes are greater than " + floor);
      out.println("next, for every replica:");
      out.println("  1. set s3.prefix = \"" + prefix + "\" in its configuration");
      out.println("  2. move its data directory (<data-dir>/<group>/<node>) aside");
      out.println("  3. start it");
      out.println("keep the old objects and directories until you have checked the data");
    }
    return 0;
  }

  private GroupIdentity parseGroupId() {
    if (groupId != null && !groupId.matches("\\p{XDigit}{16}")) {
      throw CommandException.usageError(
          "--group-id must have 16 hexadecimal digits, was " + groupId);
    }
    return groupId == null ? GroupIdentity.UNKNOWN : GroupIdentity.parse(groupId);
  }

  private static StateMachine createMachine(UserMachines machines, PrintWriter out) {
    StateMachine loaded = ArgumentUtils.parse("", machines::createTemporary);
    out.println("applying the entries with the state machine " + loaded.name());
    return loaded;
  }

  private void print(RebuildPlan plan, List<NodeId> unread, PrintWriter out) {
    Instant written = RebuildPlan.time(plan.end());
    out.println("best source: " + plan.source());
    plan.otherSources().forEach(source -> out.println("also found: " + source));
    plan.warnings().forEach(warning -> out.println("note: " + warning));
    if (!unread.isEmpty()) {
      out.println(
          "note: the data directories of "
              + unread
              + " may hold later writes. Pass copies with --directory");
    }
    out.println("kept: all commands up to " + plan.end().index() + ", written until " + written);
    List<String> losses = plan.losses();
    losses.forEach(loss -> out.println("lost: " + loss));
    if (losses.isEmpty()) {
      out.println("lost: nothing, unless there were later writes of which no source has a trace");
    }
    RecoveryClockCheck.warnIfBehind(Instant.now(), written, "the best source", err());
  }
}
