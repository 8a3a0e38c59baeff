// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.ConfigFileOptions;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateStorage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate init}: creates a group explicitly. */
@Command(
    name = "init",
    description = "Creates a new group, as 'bootstrap = never' requires.",
    footer = {
      "",
      "With raft, vsr or paxos, run this command once for each member, on that member's machine."
          + " With s3, run it once for the whole group.",
      "Do not run it from a startup script, because it could create a second group after a disk was"
          + " lost. Use 'quorate recover --lost-disk' in that case."
    })
public final class InitCommand extends Subcommand {
  @Mixin private ConfigFileOptions config;

  @Option(
      names = "--node",
      paramLabel = "<name>",
      description = "The member whose data directory is created. Not needed with s3.")
  private @Nullable String node;

  @Override
  public Integer call() {
    String created = "the group's log";
    if (node == null) {
      QuorateStorage.initializeLog(config.file(), config.overrides());
    } else {
      QuorateConfig member = config.load(ArgumentUtils.parseNodeId("--node", node));
      QuorateStorage.initialize(member);
      if (!QuorateStorage.hasSharedLog(member)) {
        created =
            member.dataDirectory() + " for a group with the members " + member.members().keySet();
      }
    }
    out().println("created " + created);
    return 0;
  }
}
