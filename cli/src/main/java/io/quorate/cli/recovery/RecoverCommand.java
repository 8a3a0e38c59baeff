// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.NodeId;
import io.quorate.cli.support.Arguments;
import io.quorate.cli.support.CommandFailure;
import io.quorate.cli.support.Confirmation;
import io.quorate.cli.support.Formats;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.LastSurvivor;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateStorage;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate recover}: recovers from a lost disk or a lost majority. */
@Command(
    name = "recover",
    description = "Brings back a replica whose disk is lost, or a group that has lost a majority.",
    footer = {
      "",
      "--amnesia: a replica that came back without its memory would deny what it has acknowledged,"
          + " so the others refuse it. After this command its next start recovers instead: it takes"
          + " part in nothing until enough healthy replicas have told it where the group is, and it"
          + " has their log. Never do this for more replicas than the group may lose.",
      "--force-members: when a majority is lost for good, one survivor becomes a group of its own"
          + " with all that it has; what only the others had is lost. Take the survivor with the"
          + " longest log. A backup may be newer: see quorate admin restore.",
      "With backend = s3 nothing is to be recovered."
    })
public final class RecoverCommand extends Subcommand {
  @Option(
      names = "--amnesia",
      description = "Confirms that everything this replica had on its disk is lost for good.")
  private boolean amnesia;

  @Option(
      names = "--config",
      required = true,
      paramLabel = "<file>",
      description = "Configuration of the group (HOCON).")
  private Path config;

  @Option(
      names = "--node",
      paramLabel = "<name>",
      description = "Which of the members has lost its disk.")
  private @Nullable String node;

  @Option(
      names = "--force-members",
      paramLabel = "<name>",
      description = "The survivor that is to go on alone; run this on its machine.")
  private @Nullable String survivor;

  @Option(
      names = "--dry-run",
      description = "With --force-members: only say what the survivor has, and what would be lost.")
  private boolean dryRun;

  @Option(
      names = "--yes",
      description = "With --force-members: the answer to its question, for scripts.")
  private boolean yes;

  @Option(names = "--json", description = "With --force-members: one JSON object.")
  private boolean json;

  @Option(
      names = "--set",
      paramLabel = "<key=value>",
      description = "Setting that wins over the file, as for serve; repeatable.")
  private Map<String, String> overrides = new LinkedHashMap<>();

  @Override
  public Integer call() throws IOException {
    if (survivor != null && (amnesia || node != null)) {
      throw CommandFailure.wrongUse(
          "--force-members names the survivor itself, and goes with neither --amnesia nor --node");
    }
    return survivor == null
        ? recoverDisk()
        : goOnAlone(Arguments.nodeId("--force-members", survivor));
  }

  private int goOnAlone(NodeId self) throws IOException {
    QuorateConfig effective = QuorateConfig.load(config, self, overrides);
    PrintWriter out = out();
    PrintWriter talk = json ? err() : out;
    try (LastSurvivor last = LastSurvivor.open(effective)) {
      Instant written = last.lastWritten().truncatedTo(ChronoUnit.SECONDS);
      talk.println(
          self
              + " of group "
              + effective.group()
              + " has "
              + last.lastSlot()
              + " log entries, the last written at "
              + written);
      talk.println(
          "it would be the only member, instead of "
              + last.members()
              + ": what the others acknowledged and it never got is lost for good");
      talk.println("epochs and indexes would continue above " + last.continuesAbove());
      ClockWarning.ifBehind(Instant.now(), written, "the last log entry", err());
      if (!dryRun && !yes) {
        Confirmation.require("write yes to go on: ", talk);
      }
      if (json) {
        ObjectNode object = Json.object();
        object.put("dry_run", dryRun);
        object.put("group", effective.group().value());
        object.put("survivor", self.value());
        object.put("log_entries", last.lastSlot());
        object.put("last_written", written.toString());
        object.put("instead_of", last.members().toString());
        object.put("epochs_above", last.continuesAbove());
        object.put("indices_above", last.continuesAbove());
        out.println(object);
      }
      if (!dryRun) {
        last.goOnAlone();
      }
    }
    talk.println(
        dryRun
            ? "nothing was changed"
            : "start it with: "
                + serve(self)
                + "\n"
                + "then add members: start each with quorate serve --join and an empty data"
                + " directory, and run quorate admin add. The old directories of former members are"
                + " refused");
    return 0;
  }

  /** Returns the shell command that starts the replica with the same overrides. */
  private String serve(NodeId replica) {
    StringBuilder command =
        new StringBuilder("quorate serve --config " + config + " --node " + replica);
    overrides.forEach(
        (key, value) -> command.append(" --set ").append(Formats.shellWord(key + "=" + value)));
    return command.toString();
  }

  private int recoverDisk() {
    if (!amnesia) {
      throw CommandFailure.wrongUse(
          "recover wants --amnesia, which says that the disk of this replica is lost for good; if"
              + " its newest files are left, put them in place instead");
    }
    String name = node;
    if (name == null) {
      throw CommandFailure.wrongUse("Missing required option: '--node=<name>'");
    }
    NodeId lost = Arguments.nodeId("--node", name);
    QuorateConfig effective = QuorateConfig.load(config, lost, overrides);
    Path directory = QuorateStorage.recover(effective);
    PrintWriter out = out();
    out.println(lost + " of group " + effective.group() + " is prepared in " + directory + ":");
    out.println(
        "its next start takes part in nothing until enough healthy replicas, the leader among them,"
            + " have answered, and it has their log");
    out.println("start it with: " + serve(lost));
    return 0;
  }
}
