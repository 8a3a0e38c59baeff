// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.support.Formats;
import io.quorate.cli.support.GroupOptions;
import io.quorate.cli.support.Json;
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
    description = "Copies the state of a running group into a file or a bucket.",
    footer = {
      "",
      "Everything that was acknowledged before is in it: state, sessions, timers and effects."
          + " Taken from a follower if there is one; the group goes on meanwhile.",
      "A bucket is reached as the section backup.s3 of --config says, or else its section s3:"
          + " region, endpoint, credentials."
    })
public final class BackupCommand extends Subcommand {
  @Mixin private GroupOptions group;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "<backup>",
      description = "A file, or s3://bucket/prefix; there must be none yet.")
  private String to;

  @Option(names = "--dry-run", description = "Only say what would be done.")
  private boolean dryRun;

  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Backups backups = group.backups();
    PrintWriter out = out();
    try (QuorateClient client = group.connect()) {
      if (dryRun) {
        print(backups.intend(client, to), out);
      } else {
        BackupProgressBar bar = new BackupProgressBar(err());
        BackupManifest taken = backups.take(client, to, bar);
        bar.end();
        out.println(
            json
                ? BackupFormats.json(to, taken).toString()
                : to + " has " + BackupFormats.sentence(taken));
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
        "would copy group "
            + intent.from().group()
            + " from "
            + node
            + " ("
            + Formats.role(intent.from().protocol().role())
            + ") to "
            + intent.to()
            + (intent.aboutBytes() == 0
                ? ""
                : ", about " + Formats.bytes(intent.aboutBytes()) + " going by its last snapshot"));
  }
}
