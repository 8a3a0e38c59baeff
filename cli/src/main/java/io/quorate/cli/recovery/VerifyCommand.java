// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import io.quorate.cli.support.ProgressBar;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.Backups;
import io.quorate.node.backup.BackupManifest;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate admin verify}: verifies a backup's checksums. */
@Command(
    name = "verify",
    description = "Verifies all checksums of a backup.",
    footer = {"", "If the backup is damaged, prints the reason and exits with status 1."})
public final class VerifyCommand extends Subcommand {
  @Parameters(
      paramLabel = "<backup>",
      description = "The backup to verify: a file or s3://bucket/prefix.")
  private String from;

  @Option(
      names = "--config",
      paramLabel = "<file>",
      description = "Configuration file with the bucket's connection settings.")
  private @Nullable Path config;

  @Option(names = "--dry-run", description = "Read only the backup's manifest.")
  private boolean dryRun;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Path file = config;
    Backups backups = file == null ? Backups.unconfigured() : Backups.configured(file, Map.of());
    BackupManifest manifest;
    if (dryRun) {
      manifest = backups.describe(from);
    } else {
      ProgressBar bar = ProgressBar.ofBytes(err());
      manifest = backups.verify(from, bar);
      bar.finish();
    }
    PrintWriter out = out();
    if (json) {
      out.println(BackupManifestFormatter.toJson(from, manifest).put("verified", !dryRun));
    } else {
      out.println(
          from
              + (dryRun ? " was not verified; its manifest lists " : " is intact: ")
              + BackupManifestFormatter.describe(manifest));
    }
    return 0;
  }
}
