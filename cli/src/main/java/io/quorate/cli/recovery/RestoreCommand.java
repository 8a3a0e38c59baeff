// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.NodeId;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.ConfigFileOptions;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.ProgressBar;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.Backups;
import io.quorate.node.RestorePlan;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate admin restore}: creates a new group from a backup. */
@Command(
    name = "restore",
    description = "Creates a new group from a backup. The new group can use any backend.",
    footer = {
      "",
      "With the raft, vsr and paxos backends, this command prepares the data"
          + " directories of the members on this machine and prints a restore number. Run"
          + " it on each of the other machines, passing that number to --restore, and"
          + " then start the group. With the s3 backend, it restores the group into the"
          + " bucket.",
      "Fails if the directory or prefix already contains a group. An interrupted restore can be"
          + " repeated until a replica is started."
    })
public final class RestoreCommand extends Subcommand {
  @Parameters(
      paramLabel = "<backup>",
      description = "The backup to restore: a file or s3://bucket/prefix.")
  private String from;

  @Mixin private ConfigFileOptions config;

  @Option(
      names = "--node",
      paramLabel = "<name>",
      description = "Restore only this member's data directory, even if its address is not local.")
  private @Nullable String node;

  @Option(
      names = "--restore",
      paramLabel = "<number>",
      description =
          "The restore number that this command printed when it prepared the first member.")
  private @Nullable Long restore;

  @Option(names = "--dry-run", description = "Print the plan without changing anything.")
  private boolean dryRun;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Optional<NodeId> only =
        Optional.ofNullable(node).map(name -> ArgumentUtils.parseNodeId("--node", name));
    Long number = restore;
    RestorePlan plan =
        Backups.configured(config.file(), config.overrides())
            .planRestore(
                from,
                config.file(),
                config.overrides(),
                only,
                number == null ? OptionalLong.empty() : OptionalLong.of(number));
    RecoveryClockCheck.warnIfBehind(
        Instant.ofEpochSecond(plan.restore()), plan.manifest().taken(), "the backup", err());
    if (!dryRun) {
      ProgressBar bar = ProgressBar.ofBytes(err());
      plan.carryOut(bar);
      bar.finish();
    }
    PrintWriter out = out();
    if (json) {
      out.println(toJson(plan));
    } else {
      print(plan, out);
    }
    return 0;
  }

  private void print(RestorePlan plan, PrintWriter out) {
    out.println(from + " contains " + BackupManifestFormatter.describe(plan.manifest()));
    String group =
        "group %s (%s) %s".formatted(plan.group(), plan.backend(), dryRun ? "would be" : "is");
    if (plan.folders().isEmpty()) {
      out.println(group + " restored to its bucket");
    }
    plan.folders()
        .forEach(
            (member, folder) -> out.println(member + " of " + group + " prepared in " + folder));
    out.println(
        "new epochs will be greater than "
            + plan.epoch()
            + ", and new command indexes greater than "
            + plan.index());
    List<NodeId> elsewhere = plan.elsewhere();
    if (!elsewhere.isEmpty() && restore != null) {
      out.println("start the replicas when all members are prepared with --restore " + restore);
    } else if (!elsewhere.isEmpty()) {
      out.println("before you start any replica, prepare the other members on their machines:");
      elsewhere.forEach(member ->
          out.println(
              "  quorate admin restore "
                  + from
                  + " "
                  + config.arguments()
                  + " --node "
                  + member
                  + " --restore "
                  + plan.restore()));
    }
  }

  private ObjectNode toJson(RestorePlan plan) {
    ObjectNode object = Json.object();
    object.put("dry_run", dryRun);
    object.set("from", BackupManifestFormatter.toJson(from, plan.manifest()));
    object.put("group", plan.group().value());
    object.put("backend", plan.backend());
    object.put("restore", plan.restore());
    object.put("epochs_above", plan.epoch());
    object.put("indices_above", plan.index());
    ObjectNode directories = object.putObject("folders");
    plan.folders().forEach((member, folder) -> directories.put(member.value(), folder));
    ArrayNode elsewhere = object.putArray("to_be_prepared_elsewhere");
    plan.elsewhere().forEach(member -> elsewhere.add(member.value()));
    return object;
  }
}
