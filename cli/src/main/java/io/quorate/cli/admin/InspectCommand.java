// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.compare.PriceList;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.LongRange;
import io.quorate.cli.support.Subcommand;
import io.quorate.core.apply.LoggedCommand;
import io.quorate.node.OfflineCommandReader;
import io.quorate.node.QuorateStorage;
import io.quorate.node.plugin.SharedLog.Inspection;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate admin inspect}: verifies a stopped replica's files or a group's bucket. */
@Command(
    name = "inspect",
    description = "Describes and verifies the data of a stopped replica, or a log in a bucket.",
    footer = {
      "",
      "With <data-dir>, inspects the files of that replica.",
      "With --config, inspects the root manifest, log objects and snapshots in the"
          + " group's object store.",
      "For an object store, also estimates the cost of the objects written in the" + " last hour.",
      "This command is read-only. It exits with status 1 if any data is damaged."
    })
final class InspectCommand extends Subcommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "<data-dir>",
      description = "The replica's directory: <data-dir>/<group>/<node>.")
  private @Nullable Path directory;

  @Option(
      names = "--config",
      paramLabel = "<file>",
      description = "Configuration file of a group that uses the S3 backend.")
  private @Nullable Path config;

  @Option(names = "--json", description = "Print the result as JSON. Requires --config.")
  private boolean json;

  @Option(
      names = "--commands",
      paramLabel = "<from..to>",
      description =
          "List the logged commands in this index range, such as 4700..4711, instead of"
              + " the summary.")
  private @Nullable String commands;

  @Override
  public Integer call() {
    PrintWriter out = out();
    Path dataDirectory = directory;
    Path file = config;
    if ((dataDirectory == null) == (file == null)) {
      throw CommandException.usageError("pass either <data-dir> or --config <file>");
    }
    if (commands != null) {
      return listCommands(commands, out);
    }
    if (dataDirectory != null && json) {
      throw CommandException.usageError("--json requires --config");
    }
    boolean intact;
    if (file == null) {
      intact = dataDirectory != null && QuorateStorage.inspect(dataDirectory, out);
    } else {
      Inspection inspection = QuorateStorage.inspectLog(file);
      intact = inspection.damage().isEmpty();
      if (json) {
        out.println(toJson(inspection));
      } else {
        print(inspection, out);
      }
    }
    return intact ? 0 : 1;
  }

  private int listCommands(String text, PrintWriter out) {
    LongRange range = LongRange.parse(text).filter(parsed -> parsed.first() >= 0).orElse(null);
    if (range == null) {
      throw CommandException.usageError(
          "--commands must be an index or an ascending range such as 4700..4711, was \"%s\""
              .formatted(text));
    }
    rejectCombination("--commands", "--json");
    Consumer<LoggedCommand> listing =
        new LoggedCommandPrinter(out).andThen(_ -> stopIfOutputLost());
    OfflineCommandReader.Summary log =
        directory != null
            ? OfflineCommandReader.inDirectory(directory, range.first(), range.last(), listing)
            : OfflineCommandReader.inBucket(
                Objects.requireNonNull(config), range.first(), range.last(), listing);
    log.damage().forEach(damage -> printField("damaged", damage, out));
    if (log.matches() == 0) {
      throw CommandException.failed(
          log.lastIndex() == 0
              ? "the log contains no commands"
              : "no commands found in this range; the log contains indexes "
                  + log.firstIndex()
                  + ".."
                  + log.lastIndex());
    }
    return log.damage().isEmpty() ? 0 : 1;
  }

  private static double estimateCost(Inspection inspection) {
    return inspection.createdLastHour() * PriceList.builtIn("standard").perMillionWrites() / 1e6;
  }

  private static void print(Inspection inspection, PrintWriter out) {
    for (Map.Entry<String, String> fact : inspection.facts()) {
      printField(fact.getKey(), fact.getValue(), out);
    }
    out.printf(
        Locale.ROOT,
        "last hour: %d log objects written, $%.4f at %s prices, excluding reads, snapshots and"
            + " retries%n",
        inspection.createdLastHour(),
        estimateCost(inspection),
        PriceList.builtIn("standard").name());
    inspection.notes().forEach(note -> printField("note", note, out));
    inspection.damage().forEach(damage -> printField("damaged", damage, out));
    out.println(
        inspection.damage().isEmpty()
            ? "intact: no damage found"
            : "damaged: restore the objects from the bucket's version history, or run 'quorate"
                + " admin rebuild'");
  }

  private static void printField(String name, String value, PrintWriter out) {
    out.println(FormatUtils.escapeControlCharacters(name + ": " + value));
  }

  private static ObjectNode toJson(Inspection inspection) {
    ObjectNode object = Json.object();
    object.put("whole", inspection.damage().isEmpty());
    ArrayNode facts = object.putArray("facts");
    inspection
        .facts()
        .forEach(
            fact -> facts.addObject().put("name", fact.getKey()).put("value", fact.getValue()));
    object
        .putObject("last_hour")
        .put("objects", inspection.createdLastHour())
        .put("dollars", estimateCost(inspection));
    ArrayNode notes = object.putArray("notes");
    inspection.notes().forEach(notes::add);
    ArrayNode damage = object.putArray("damage");
    inspection.damage().forEach(damage::add);
    return object;
  }
}
