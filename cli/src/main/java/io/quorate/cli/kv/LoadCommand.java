// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.error.CommandTooLarge;
import io.quorate.cli.kv.BulkLoadSource.GeneratedSource;
import io.quorate.cli.kv.BulkLoadSource.LargestItem;
import io.quorate.cli.kv.FileSource.ParseOptions;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.GroupConnectionOptions;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.ProgressBar;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.DataSize;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvCommand;
import io.quorate.samples.kv.KvCommand.EndLoad;
import io.quorate.samples.kv.KvCommand.LoadLine;
import io.quorate.samples.kv.KvResult.Item;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate kv load}: bulk-loads keys, applying each exactly once.
 *
 * <p>The progress of a load is part of the replicated state: each line is applied atomically with
 * its line number (see {@link LoadLine}). A load can therefore be stopped or killed at any point
 * and resumed from any machine at any later time, without applying a line twice.
 */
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

  /** Commands up to this size are accepted under any valid {@code limits.command} setting. */
  private static final int SMALL_BYTES = 1000;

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

  /** Tracks the outcomes of the submitted lines. */
  private static final class LoadProgress {
    private final Semaphore permits;
    private final AtomicLong applied;
    private final AtomicLong repeated = new AtomicLong();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    LoadProgress(int outstanding, long resumedAfter) {
      permits = new Semaphore(outstanding);
      applied = new AtomicLong(resumedAfter);
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (outstanding < 1 || outstanding > OUTSTANDING_MAX) {
      throw CommandException.usageError(
          "--outstanding must be between 1 and " + OUTSTANDING_MAX + ", was " + outstanding);
    }
    InputOptions given = input;
    if (given != null && given.generate != null) {
      if (given.generate < 1) {
        throw CommandException.usageError("--generate must be positive, was " + given.generate);
      }
      if (valueSize.bytes() > BulkLoadSource.VALUE_LENGTH_MAX) {
        throw CommandException.usageError("--value-size must be at most 16 MiB, was " + valueSize);
      }
      warnIfGiven("with --generate", "--encoding", "--ignore");
      return load(new GeneratedSource(given.generate, valueSize.toIntBytes(), keyPrefix));
    }
    if (given == null || given.file == null) {
      throw new IllegalStateException("either a file or --generate is required");
    }
    warnIfGiven("without --generate", "--value-size", "--key-prefix");
    Path file = given.file;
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
      if (spec().commandLine().getParseResult().hasMatchedOption(option)) {
        warn(option + " has no effect " + condition);
      }
    }
  }

  private int load(BulkLoadSource source) throws IOException, InterruptedException {
    if (dryRun) {
      print(source);
      return 0;
    }
    try (QuorateClient client = group.connect();
        KvClient store = KvClient.open(client.log()).join()) {
      return load(source, store);
    }
  }

  private void print(BulkLoadSource source) throws IOException {
    try (BulkLoadSource.ItemReader lines = source.open()) {
      for (Item item = lines.next(); item != null; item = lines.next()) {
        out().println(Json.object().put("key", item.key()).put("value", item.value()));
        stopIfOutputLost();
      }
    }
  }

  private int load(BulkLoadSource source, KvClient store) throws IOException, InterruptedException {
    PrintWriter err = err();
    long before = store.loadedLines(source.id()).join();
    if (before > 0) {
      err.println("resuming after the first " + FormatUtils.formatCount(before) + " keys");
    } else {
      checkCommandSize(source.largest(), store);
    }
    LoadProgress progress = new LoadProgress(outstanding, before);
    ProgressBar bar = new ProgressBar(err, source.count(), before);
    send(source, store, before, progress, bar);
    while (!progress.permits.tryAcquire(outstanding, 100, TimeUnit.MILLISECONDS)) {
      bar.update(progress.applied.get());
    }
    bar.finish(progress.applied.get());
    Throwable failure = progress.failure.get();
    if (failure != null) {
      throw CommandException.failed(
          "stopped after "
              + FormatUtils.formatCount(progress.applied.get())
              + " of "
              + FormatUtils.formatCount(source.count())
              + " keys: "
              + ErrorHandler.describe(ErrorHandler.unwrap(failure))
              + ". Run the same command to resume");
    }
    store.endLoad(source.id()).join();
    printSummary(source.count(), before, progress, bar.elapsedSeconds());
    return 0;
  }

  /**
   * Checks that the largest command is within the group's size limit. Only the replicas know the
   * limit, so this method submits a test command of the same size. The test command ends a
   * nonexistent bulk load and therefore has no effect.
   */
  private static void checkCommandSize(LargestItem largest, KvClient store) {
    if (largest.bytes() <= SMALL_BYTES) {
      return;
    }
    String name = " ".repeat(largest.bytes());
    int overheadBytes = KvCommand.encode(new EndLoad(name)).length - largest.bytes();
    try {
      store.endLoad(name.substring(overheadBytes)).join();
    } catch (CompletionException e) {
      if (ErrorHandler.unwrap(e) instanceof CommandTooLarge known) {
        throw CommandException.usageError(largest.location() + ": " + ErrorHandler.describe(known));
      }
      throw e;
    }
  }

  private void send(
      BulkLoadSource source, KvClient store, long skip, LoadProgress progress, ProgressBar bar)
      throws IOException, InterruptedException {
    try (BulkLoadSource.ItemReader lines = source.open()) {
      long line = 0;
      Item item = lines.next();
      while (item != null && progress.failure.get() == null) {
        line++;
        if (line > skip) {
          while (!progress.permits.tryAcquire(100, TimeUnit.MILLISECONDS)) {
            bar.update(progress.applied.get());
          }
          bar.update(progress.applied.get());
          sendOne(store, new LoadLine(source.id(), line, item.key(), item.value()), progress);
        }
        item = lines.next();
      }
    }
  }

  private static void sendOne(KvClient store, LoadLine line, LoadProgress progress) {
    var _ =
        store
            .loadLine(line)
            .whenComplete((loaded, failure) -> {
              if (failure != null) {
                progress.failure.compareAndSet(null, failure);
              } else {
                progress.applied.incrementAndGet();
                if (loaded.repeated()) {
                  progress.repeated.incrementAndGet();
                }
              }
              progress.permits.release();
            });
  }

  private void printSummary(long count, long resumedAfter, LoadProgress progress, double seconds) {
    PrintWriter out = out();
    long sent = count - resumedAfter;
    if (json) {
      ObjectNode object = Json.object();
      object.put("keys", count);
      object.put("resumed_after", resumedAfter);
      object.put("repeated", progress.repeated.get());
      object.put("seconds", seconds);
      out.println(object);
    } else {
      out.println(
          String.format(
              Locale.ROOT,
              "loaded %s keys in %.1f s (%s/s)",
              FormatUtils.formatCount(sent),
              seconds,
              FormatUtils.formatCount(Math.round(sent / Math.max(seconds, 1e-3)))));
    }
  }
}
