// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.GroupConnectionOptions;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.ProgressBar;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.Backups;
import io.quorate.node.QuorateClient;
import io.quorate.node.backup.BackupManifest;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate admin backup}: copies a running group's state to a file or bucket. */
@Command(
    name = "backup",
    description = "Backs up a running group to a file or a bucket.",
    footer = {
      "",
      "The backup contains the state, sessions, timers and effects, and reflects"
          + " every command that was acknowledged before it started. It is taken from a"
          + " follower if possible, and the group stays available.",
      "The bucket's region, endpoint and credentials are read from the 'backup.s3'"
          + " section of the --config file, falling back to the 's3' section."
    })
public final class BackupCommand extends Subcommand {
  @Mixin private GroupConnectionOptions group;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "<backup>",
      description =
          "The backup destination: a file or s3://bucket/prefix. It must not already exist.")
  private String to;

  @Option(names = "--dry-run", description = "Print the plan without changing anything.")
  private boolean dryRun;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Backups backups = group.backups();
    PrintWriter out = out();
    try (QuorateClient client = group.connect()) {
      if (dryRun) {
        print(backups.intend(client, to), out);
      } else {
        ProgressBar bar = ProgressBar.ofBytes(err());
        BackupManifest manifest = backups.take(client, to, bar);
        bar.finish();
        out.println(
            json
                ? BackupManifestFormatter.toJson(to, manifest).toString()
                : to + " contains " + BackupManifestFormatter.describe(manifest));
      }
    }
    return 0;
  }

  private void print(Backups.Intent intent, PrintWriter out) {
    String node = intent.from().protocol().self().value();
    if (json) {
      ObjectNode object = Json.object();
      object.put("dry_run", true);
      object.put("backup", intent.to());
      object.put("group", intent.from().group().value());
      object.put("from", node);
      object.put("about_bytes", intent.aboutBytes());
      out.println(object);
      return;
    }
    out.println(
        "would back up group "
            + intent.from().group()
            + " from "
            + node
            + " ("
            + FormatUtils.formatRole(intent.from().protocol().role())
            + ") to "
            + intent.to()
            + (intent.aboutBytes() == 0
                ? ""
                : ", about "
                    + FormatUtils.formatBytes(intent.aboutBytes())
                    + " based on its last snapshot"));
  }
}
