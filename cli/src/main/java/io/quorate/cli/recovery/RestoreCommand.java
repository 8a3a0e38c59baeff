// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.NodeId;
import io.quorate.cli.support.Arguments;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.Backups;
import io.quorate.node.RestorePlan;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate admin restore}: creates a new group from a backup. */
@Command(
    name = "restore",
    description = "Makes a new group of a backup; of any backend, whatever the old one had.",
    footer = {
      "",
      "With raft, vsr and paxos it prepares the data directories of all members that have addresses"
          + " of this machine. Those elsewhere are prepared there, with the number of the restore"
          + " that this command prints; start the group when all are. With s3 the group is in the"
          + " bucket afterwards.",
      "Refuses a folder or a prefix that holds a group already."
    })
public final class RestoreCommand extends Subcommand {
  @Parameters(paramLabel = "<backup>", description = "A file, or s3://bucket/prefix.")
  private String from;

  @Option(
      names = "--config",
      required = true,
      paramLabel = "<file>",
      description = "Configuration of the new group.")
  private Path config;

  @Option(
      names = "--node",
      paramLabel = "<name>",
      description = "Prepare this member only, whatever its address.")
  private @Nullable String node;

  @Option(
      names = "--restore",
      paramLabel = "<number>",
      description = "Number of the restore, as printed where the first member was prepared.")
  private @Nullable Long restore;

  @Option(
      names = "--set",
      paramLabel = "<key=value>",
      description = "Setting that wins over the file, as for serve; repeatable.")
  private Map<String, String> overrides = new LinkedHashMap<>();

  @Option(names = "--dry-run", description = "Only say what would be done.")
  private boolean dryRun;

  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Optional<NodeId> only = Optional.ofNullable(node).map(name -> Arguments.nodeId("--node", name));
    Long number = restore;
    RestorePlan plan =
        Backups.configured(config, overrides)
            .planRestore(
                from,
                config,
                overrides,
                only,
                number == null ? OptionalLong.empty() : OptionalLong.of(number));
    ClockWarning.ifBehind(
        Instant.ofEpochSecond(plan.restore()), plan.manifest().taken(), "the backup", err());
    if (!dryRun) {
      BackupProgressBar bar = new BackupProgressBar(err());
      plan.carryOut(bar);
      bar.end();
    }
    PrintWriter out = out();
    if (json) {
      out.println(json(plan));
    } else {
      print(plan, out);
    }
    return 0;
  }

  private void print(RestorePlan plan, PrintWriter out) {
    out.println(from + " has " + BackupFormats.sentence(plan.manifest()));
    String verb = dryRun ? "would be" : "is";
    if (plan.folders().isEmpty()) {
      out.println("group " + plan.group() + " (" + plan.backend() + ") " + verb + " in its bucket");
    }
    plan.folders()
        .forEach((member, folder) ->
            out.println(
                member
                    + " of group "
                    + plan.group()
                    + " ("
                    + plan.backend()
                    + ") "
                    + verb
                    + " prepared in "
                    + folder));
    out.println(
        "epochs go on above " + plan.epoch() + ", indices of commands above " + plan.index());
    List<NodeId> elsewhere = plan.elsewhere();
    if (!elsewhere.isEmpty()) {
      out.println("prepare the others where they are, before any is started:");
      elsewhere.forEach(member ->
          out.println(
              "  quorate admin restore "
                  + from
                  + " --config "
                  + config
                  + " --node "
                  + member
                  + " --restore "
                  + plan.restore()));
    }
  }

  private ObjectNode json(RestorePlan plan) {
    ObjectNode object = Json.object();
    object.put("dry_run", dryRun);
    object.set("from", BackupFormats.json(from, plan.manifest()));
    object.put("group", plan.group().value());
    object.put("backend", plan.backend());
    object.put("restore", plan.restore());
    object.put("epochs_above", plan.epoch());
    object.put("indices_above", plan.index());
    ObjectNode folders = object.putObject("folders");
    plan.folders().forEach((member, folder) -> folders.put(member.value(), folder));
    ArrayNode elsewhere = object.putArray("to_be_prepared_elsewhere");
    plan.elsewhere().forEach(member -> elsewhere.add(member.value()));
    return object;
  }
}
