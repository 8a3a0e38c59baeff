// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.api.error.ConsensusException;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.cli.support.GroupConnectionOptions;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.GroupAdmin;
import io.quorate.node.QuorateClient;
import java.io.PrintWriter;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate admin upgrade}: activates a version of the state machine. */
@Command(
    name = "upgrade",
    description = "Activates a new version of the state machine.",
    footer = {
      "",
      "Use this command if 'state-machine.upgrade' is set to 'manual', or to upgrade while a voter"
          + " is down. Activation cannot be undone: a replica stops if its code does not support"
          + " the active version. See docs/using/changing-your-state-machine.md."
    })
final class UpgradeCommand extends Subcommand {
  @Mixin private GroupConnectionOptions group;

  @Option(
      names = "--to",
      paramLabel = "<version>",
      description =
          "The version to activate; default: the highest that at least one voter supports.")
  private @Nullable Integer to;

  @Option(
      names = "--force",
      description = "Proceed even if a voter's supported version is unknown.")
  private boolean force;

  @Option(names = "--dry-run", description = "Validate the upgrade without applying it.")
  private boolean dryRun;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() {
    if (to != null && to < 1) {
      throw CommandException.usageError("--to must be 1 or higher, was " + to);
    }
    GroupAdmin.VersionChange result = send(to == null ? 0 : to);
    PrintWriter out = out();
    if (json) {
      out.println(
          Json.object().put("dry_run", dryRun).put("from", result.from()).put("to", result.to()));
    } else if (result.from() == result.to()) {
      out.println("version " + result.to() + " is already active");
    } else if (dryRun) {
      out.println(
          "version "
              + result.to()
              + " can replace version "
              + result.from()
              + "; nothing was changed");
    } else {
      out.println("version " + result.to() + " is now active (was " + result.from() + ")");
    }
    return 0;
  }

  private GroupAdmin.VersionChange send(int version) {
    try (QuorateClient client = group.connect()) {
      GroupAdmin admin = force ? client.admin().forced() : client.admin();
      return (dryRun ? admin.checkUpgrade(version) : admin.upgrade(version)).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof ConsensusException failure) {
        throw CommandException.failed(
            ErrorHandler.describe(failure)
                + ". Run 'quorate status' to check the quorum and the versions");
      }
      throw e;
    }
  }
}
