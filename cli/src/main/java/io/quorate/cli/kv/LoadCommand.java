// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import io.quorate.cli.kv.BulkLoadSource.GeneratedSource;
import io.quorate.cli.kv.FileSource.ParseOptions;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.GroupConnectionOptions;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.DataSize;
import io.quorate.samples.kv.KvClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv load}: bulk-loads keys, applying each exactly once. */
@Command(
    name = "load",
    description = "Bulk-loads keys and values. An interrupted load can be resumed.",
    footer = {
      "",
      "The file contains JSON objects such as {\"key\":\"a\",\"value\":\"b\"}, or a"
          + " CSV or TSV table with the columns 'key' and 'value'. The whole file is"
          + " validated before anything is sent. If an item cannot be stored exactly as"
          + " written, the command fails and reports its line number.",
      "To resume, run the same command again. The group tracks the progress and applies each line"
          + " exactly once, in file order.",
      "If the previous load completed, rerunning the command reloads all the data."
    })
final class LoadCommand extends Subcommand {
  private static final int OUTSTANDING_MAX = 1024;

  @Mixin private GroupConnectionOptions group;

  @ArgGroup(multiplicity = "1")
  private @Nullable InputOptions input;

  @Option(
      names = "--value-size",
      paramLabel = "<size>",
      defaultValue = "256B",
      description = "Size of each generated value; default ${DEFAULT-VALUE}.")
  private DataSize valueSize;

  @Option(
      names = "--key-prefix",
      paramLabel = "<text>",
      defaultValue = "key-",
      description = "Prefix of the generated keys; default ${DEFAULT-VALUE}")
  private String keyPrefix;

  @Option(
      names = "--outstanding",
      paramLabel = "<n>",
      defaultValue = "256",
      description = "Maximum number of commands in flight, 1 to 1024; default ${DEFAULT-VALUE}.")
  private int outstanding;

  @Option(
      names = "--encoding",
      paramLabel = "<name>",
      description =
          "File encoding, such as windows-1252; default: UTF-8. A byte order mark overrides it.")
  private Charset encoding = StandardCharsets.UTF_8;

  @Option(
      names = "--ignore",
      paramLabel = "<name>",
      split = ",",
      description = "Fields or columns to skip.")
  private Set<String> ignored = new TreeSet<>();

  @Option(
      names = "--dry-run",
      description = "Print the parsed keys and values as JSON instead of loading them.")
  private boolean dryRun;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  /** Mutually exclusive options for the source of the data. */
  static final class InputOptions {
    @Parameters(paramLabel = "<file>", description = "The file to load, or - for standard input.")
    private @Nullable Path file;

    @Option(
        names = "--generate",
        required = true,
        paramLabel = "<n>",
        description = "Generate this many keys and values instead of reading a file.")
    private @Nullable Long generate;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (outstanding < 1 || outstanding > OUTSTANDING_MAX) {
      throw CommandException.usageError(
          "--outstanding must be between 1 and " + OUTSTANDING_MAX + ", was " + outstanding);
    }
    InputOptions given = Objects.requireNonNull(input);
    if (given.generate != null) {
      if (given.generate < 1) {
        throw CommandException.usageError("--generate must be positive, was " + given.generate);
      }
      if (valueSize.bytes() > BulkLoadSource.VALUE_LENGTH_MAX) {
        throw CommandException.usageError("--value-size must be at most 16 MiB, was " + valueSize);
      }
      warnIfGiven("with --generate", "--encoding", "--ignore");
      return load(new GeneratedSource(given.generate, valueSize.toIntBytes(), keyPrefix));
    }
    warnIfGiven("without --generate", "--value-size", "--key-prefix");
    Path file = Objects.requireNonNull(given.file);
    boolean standardInput = file.toString().equals("-");
    ParseOptions form =
        new ParseOptions(standardInput ? "standard input" : file.toString(), encoding, ignored);
    if (!standardInput && (Files.isRegularFile(file) || !Files.isReadable(file))) {
      return load(FileSource.check(file, form));
    }
    if (!standardInput && Files.isDirectory(file)) {
      throw CommandException.usageError(file + " is a directory. Specify a file instead");
    }
    // Copy piped input to a temporary file, because it must be read twice.
    Path copy = Files.createTempFile("quorate-load", ".tmp");
    try (InputStream in = standardInput ? System.in : Files.newInputStream(file);
        OutputStream out = Files.newOutputStream(copy)) {
      in.transferTo(out); // Files.copy would replace the file by one that others can read.
      return load(FileSource.check(copy, form));
    } finally {
      Files.deleteIfExists(copy);
    }
  }

  private void warnIfGiven(String condition, String... options) {
    for (String option : options) {
      if (isGiven(option)) {
        warn(option + " has no effect " + condition);
      }
    }
  }

  private int load(BulkLoadSource source) throws IOException, InterruptedException {
    if (dryRun) {
      source.read((line, item) -> {
        out().println(Json.object().put("key", item.key()).put("value", item.value()));
        stopIfOutputLost();
        return true;
      });
      return 0;
    }
    try (QuorateClient client = group.connect();
        KvClient store = KvClient.open(client.log()).join()) {
      print(new BulkLoad(source, store, outstanding).run(err()));
      return 0;
    }
  }

  private void print(BulkLoad.Result result) {
    long sent = result.keys() - result.resumedAfter();
    if (json) {
      out()
          .println(
              Json.object()
                  .put("keys", result.keys())
                  .put("resumed_after", result.resumedAfter())
                  .put("repeated", result.repeated())
                  .put("seconds", result.seconds()));
    } else {
      out()
          .printf(
              Locale.ROOT,
              "loaded %,d keys in %.1f s (%,.0f/s)%n",
              sent,
              result.seconds(),
              sent / Math.max(result.seconds(), 1e-3));
    }
  }
}
