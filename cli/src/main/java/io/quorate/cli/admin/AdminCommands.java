// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.api.NodeId;
import io.quorate.api.error.NotLeader;
import io.quorate.api.error.Overloaded;
import io.quorate.cli.recovery.AcceptCommand;
import io.quorate.cli.recovery.BackupCommand;
import io.quorate.cli.recovery.DestroyCommand;
import io.quorate.cli.recovery.RebuildCommand;
import io.quorate.cli.recovery.RepairCommand;
import io.quorate.cli.recovery.RestoreCommand;
import io.quorate.cli.recovery.VerifyCommand;
import io.quorate.cli.support.ClientCommand;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.CommandGroup;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.cli.support.LeaderLookup;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.QuorateClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate admin}: operator commands for a running group or its files. */
@Command(
    name = "admin",
    description = "Manages members, leadership, backups and upgrades, and diagnoses problems.",
    subcommands = {
      MemberCommands.ListMembers.class,
      MemberCommands.AddMember.class,
      MemberCommands.ReplaceMember.class,
      MemberCommands.RemoveMember.class,
      MemberCommands.MoveMember.class,
      AdminCommands.TransferCommand.class,
      AdminCommands.SnapshotCommand.class,
      UpgradeCommand.class,
      SwitchBackendCommand.class,
      SkipCommand.class,
      RepairCommand.class,
      AcceptCommand.class,
      BackupCommand.class,
      RestoreCommand.class,
      RebuildCommand.class,
      VerifyCommand.class,
      DestroyCommand.class,
      EffectCommands.class,
      InspectCommand.class,
      CheckCommand.class,
      SupportBundleCommand.class
    })
public final class AdminCommands extends CommandGroup {

  @Command(
      name = "transfer",
      description = "Transfers leadership to another replica without losing commands.")
  static final class TransferCommand extends ClientCommand {
    private static final long RETRY_BACKOFF_MILLIS = 100;

    @Option(
        names = "--to",
        paramLabel = "<node>",
        description = "The new leader; default: the most up-to-date replica.")
    private @Nullable String to;

    @Override
    protected int run(QuorateClient client) throws Exception {
      ReplicaReport leader = LeaderLookup.await(client, group.timeout());
      NodeId from = leader.protocol().self();
      Optional<NodeId> target = Optional.ofNullable(to).map(name -> requireMember(client, name));
      if (target.isPresent() && target.get().equals(from)) {
        throw CommandException.failed(from + " is already the leader");
      }
      ReplicaReport former = transfer(client, leader, target);
      NodeId elected =
          LeaderLookup.awaitAfter(
                  () -> LeaderLookup.status(client, group.timeout()),
                  former.epoch(),
                  group.timeout())
              .node();
      boolean asRequested = target.map(elected::equals).orElse(!elected.equals(former.node()));
      out()
          .println(
              former.node()
                  + " transferred leadership"
                  + (asRequested ? " to " + elected : ", but the leader is now " + elected));
      return 0;
    }

    /**
     * Requests the transfer, and repeats the request if another election or transfer interferes.
     * Returns the report of the leader that was replaced.
     */
    private ReplicaReport transfer(
        QuorateClient client, ReplicaReport first, Optional<NodeId> target)
        throws ExecutionException, InterruptedException, TimeoutException {
      long startNanos = System.nanoTime();
      ReplicaReport leader = first;
      while (true) {
        try {
          client
              .transferLeadership(leader.node(), target)
              .get(group.timeout().toMillis(), TimeUnit.MILLISECONDS);
          return leader;
        } catch (ExecutionException e) {
          boolean retriable =
              e.getCause() instanceof NotLeader || e.getCause() instanceof Overloaded;
          if (!retriable || System.nanoTime() - startNanos >= group.timeout().toNanos()) {
            throw e;
          }
        }
        Thread.sleep(RETRY_BACKOFF_MILLIS);
        ReplicaReport next = LeaderLookup.await(client, group.timeout());
        if (target.equals(Optional.of(next.node()))) {
          return leader;
        }
        leader = next;
      }
    }
  }

  @Command(
      name = "snapshot",
      description = "Takes a snapshot now, so that the log can be truncated.")
  static final class SnapshotCommand extends ClientCommand {

    @Option(
        names = "--node",
        paramLabel = "<node>",
        description = "The replica to snapshot; default: all, one at a time.")
    private @Nullable String node;

    @Override
    protected int run(QuorateClient client) {
      // The file may be outdated, so find the current members and their addresses first.
      LeaderLookup.status(client, group.timeout());
      List<NodeId> nodes = new ArrayList<>();
      if (node == null) {
        nodes.addAll(client.members().keySet());
      } else {
        nodes.add(requireMember(client, node));
      }
      int failures = 0;
      for (NodeId each : nodes) {
        CompletableFuture<String> done =
            client
                .takeSnapshot(each)
                .orTimeout(group.timeout().toMillis(), TimeUnit.MILLISECONDS)
                .handle(
                    (nothing, failure) -> failure == null ? "" : ErrorHandler.describe(failure));
        String failure = done.join();
        failures += failure.isEmpty() ? 0 : 1;
        out().println(each + (failure.isEmpty() ? " took a snapshot" : " failed: " + failure));
      }
      return failures == 0 ? 0 : 1;
    }
  }

  private static NodeId requireMember(QuorateClient client, String name) {
    for (NodeId node : client.members().keySet()) {
      if (node.value().equals(name)) {
        return node;
      }
    }
    List<String> names = client.members().keySet().stream().map(NodeId::value).toList();
    throw CommandException.usageError(
        name + " is not a member of the group. Members: " + String.join(", ", names));
  }
}
