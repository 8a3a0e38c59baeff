// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.bench.UserMachines;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.Replay;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate replay}: runs new code on stored data. */
@Command(
    name = "replay",
    description = "Tests new code on a backup or a copy of a data directory.",
    footer = {"", "Prints the first difference and exits with status 1. The data is not changed."})
public final class ReplayCommand extends Subcommand {
  @Parameters(
      paramLabel = "<data>",
      description = "A backup, or a data directory that is not in use.")
  private String source;

  @Mixin private MachineOptions machine;

  @Option(
      names = "--old-jars",
      paramLabel = "<path>",
      description = "Class path of the deployed code, to compare every result with it.")
  private @Nullable String oldJars;

  @Option(
      names = "--old-machine",
      paramLabel = "<class>",
      description = "The class of the deployed code, if it differs from --machine.")
  private @Nullable String oldMachine;

  @Option(
      names = "--config",
      paramLabel = "<file>",
      description = "The group's configuration file, for its bucket and skipped commands.")
  private @Nullable Path config;

  @Option(names = "--from-latest-snapshot", description = "Ignore older data, as a restart does.")
  private boolean fromLatestSnapshot;

  @Option(
      names = "--ignore-results",
      description = "Compare only states, if a result changes on purpose.")
  private boolean ignoreResults;

  @Override
  public Integer call() throws IOException {
    Replay replay = Replay.of(source);
    if (config != null) {
      replay = replay.config(config);
    }
    if (fromLatestSnapshot) {
      replay = replay.fromLatestSnapshot();
    }
    if (ignoreResults) {
      replay = replay.ignoringResults();
    }
    Replay.Report report;
    try (UserMachines newCode = machine.load();
        UserMachines oldCode =
            oldJars == null && oldMachine == null ? null : withOldOptions(this::loadOldCode)) {
      if (oldCode != null) {
        replay = replay.comparedWith(() -> withOldOptions(oldCode::createTemporary));
      }
      report = replay.run(ArgumentUtils.parse("", newCode::createTemporary));
    }
    PrintWriter out = out();
    if (machine.isBuiltIn() && report.difference().isPresent()) {
      out.println("ran the built-in key-value store. To run your own code, pass --machine");
    }
    report
        .difference()
        .orElse("no difference found; commands replayed: " + report.commands())
        .lines()
        .forEach(line -> out.println(FormatUtils.escapeMessage(line)));
    report.skipped().forEach(check -> out.println("skipped " + check));
    return report.difference().isPresent() ? 1 : 0;
  }

  private UserMachines loadOldCode() {
    return MachineOptions.load(
        oldMachine == null ? machine.machine() : oldMachine,
        oldJars == null ? machine.jars() : oldJars);
  }

  /** Runs a step, and names the options of the deployed code in its error. */
  private static <T> T withOldOptions(Supplier<T> step) {
    try {
      return step.get();
    } catch (CommandException | IllegalArgumentException e) {
      throw CommandException.usageError(
          String.valueOf(e.getMessage()).replaceAll("--(jars|machine)", "--old-$1"));
    }
  }
}
