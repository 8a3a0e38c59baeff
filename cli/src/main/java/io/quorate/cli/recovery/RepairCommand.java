// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import io.quorate.api.NodeId;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ConfigFileOptions;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.QuorateConfig;
import io.quorate.node.ReplicaRepair;
import io.quorate.node.backup.BackupProgress;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate admin repair}: replaces a diverged replica's state with that of a healthy peer.
 */
@Command(
    name = "repair",
    description = "Replaces the state of a stopped, diverged replica with that of a healthy peer.",
    footer = {
      "",
      "Run this command on the replica's machine. The replica's log and election"
          + " state are preserved. If the command is interrupted, run it again. See"
          + " docs/using/changing-your-state-machine.md."
    })
public final class RepairCommand extends Subcommand {
  @Mixin private ConfigFileOptions config;

  @Option(
      names = "--node",
      required = true,
      paramLabel = "<name>",
      description = "The replica to repair.")
  private String node;

  @Option(
      names = "--from",
      paramLabel = "<name>",
      description =
          "The peer to copy the state from; default: any healthy peer, preferably a follower.")
  private @Nullable String from;

  @Override
  public Integer call() throws IOException {
    NodeId self = ArgumentUtils.parseNodeId("--node", node);
    Optional<NodeId> peer =
        Optional.ofNullable(from).map(name -> ArgumentUtils.parseNodeId("--from", name));
    if (peer.equals(Optional.of(self))) {
      throw CommandException.usageError("--from and --node must name different replicas");
    }
    QuorateConfig effective = config.load(self);
    ReplicaRepair.Result result = ReplicaRepair.run(effective, peer, BackupProgress.NONE);
    PrintWriter out = out();
    out.printf(
        Locale.ROOT,
        "%s now has the state of %s up to command %d (%s). You can now restart the replica.%n",
        self,
        result.peer(),
        result.index(),
        FormatUtils.formatBytes(result.sizeBytes()));
    return 0;
  }
}
