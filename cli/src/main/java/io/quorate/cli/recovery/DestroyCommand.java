// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.bench.MachineDirectory;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.ConfigFileOptions;
import io.quorate.cli.support.ConfirmationPrompt;
import io.quorate.cli.support.Subcommand;
import io.quorate.core.group.GroupIdentity;
import io.quorate.node.GroupDestruction;
import io.quorate.node.QuorateConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate admin destroy}: permanently deletes a group. */
@Command(
    name = "destroy",
    description = "Permanently deletes a group: the files of its members and its log in a bucket.",
    footer = {
      "",
      "The running members delete their files and stop. For a member that is down, run this command"
          + " later on its machine with --node. Exits with status 1 if a member may still have"
          + " files. Backups are kept. See docs/operating/many-groups.md."
    })
public final class DestroyCommand extends Subcommand {
  @Mixin private ConfigFileOptions config;

  @Option(
      names = "--node",
      paramLabel = "<name>",
      description =
          "Destroy the whole group to which this stopped replica belongs, but not a later group"
              + " with the same name.")
  private @Nullable String node;

  @Option(
      names = "--group-id",
      paramLabel = "<id>",
      description = "Destroy only the group with this id. Needed if most members are down.")
  private @Nullable String groupId;

  @Mixin private ConfirmationPrompt confirmation;

  @Override
  public Integer call() throws IOException {
    Map<String, String> overrides = new TreeMap<>(config.overrides());
    if (groupId != null) {
      overrides.put("group-id", groupId);
    }
    QuorateConfig settings =
        GroupDestruction.load(
            config.file(),
            node == null ? null : ArgumentUtils.parseNodeId("--node", node),
            overrides);
    settings.warnings().forEach(this::warn);
    GroupId group = settings.group();
    PrintWriter out = out();
    GroupDestruction result =
        node == null
            ? GroupDestruction.ofGroup(settings, id -> confirm(group, id))
            : GroupDestruction.ofReplica(settings, id -> confirm(group, id));
    result
        .destroyed()
        .forEach(member -> out.println(member + " has deleted its files and stopped"));
    result
        .remaining()
        .forEach((member, reason) ->
            warn(
                member
                    + " may still have the group's files ("
                    + reason
                    + "). Unless it is already deleted or has joined a new group, stop it and run"
                    + " this command on its machine with --node "
                    + member));
    // This can fail, and a second run no longer knows the remaining members.
    if (node != null) {
      MachineDirectory.delete(settings);
      out.println("the files of " + node + " are deleted");
    }
    if (!result.remaining().isEmpty()) {
      throw new IOException(
          "group %s is not completely deleted: %s did not confirm it"
              .formatted(
                  group,
                  result.remaining().keySet().stream()
                      .map(NodeId::value)
                      .collect(Collectors.joining(", "))));
    }
    if (node == null) {
      out.println("group " + group + " is destroyed");
    }
    out.println(
        "yours to delete, if any: backups, old object versions, an embedded state machine's files,"
            + " and the data directories of former members, such as S3 replicas that were stopped");
    return 0;
  }

  private void confirm(GroupId group, GroupIdentity id) throws IOException {
    out()
        .println(
            "All data of group %s%s will be permanently deleted, on every member."
                .formatted(group, id.isKnown() ? " with id " + id : ""));
    confirmation.require(out());
  }
}
