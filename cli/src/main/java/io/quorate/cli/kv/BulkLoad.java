// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import io.quorate.api.error.CommandTooLarge;
import io.quorate.cli.kv.BulkLoadSource.LargestItem;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.ProgressBar;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvCommand;
import io.quorate.samples.kv.KvCommand.LoadLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Sends the items of a source to the store. The progress of a load is part of the replicated state:
 * each line is applied atomically with its line number (see {@link LoadLine}). A load can therefore
 * be stopped or killed at any point and resumed from any machine at any later time, without
 * applying a line twice.
 */
final class BulkLoad {
  /** Commands up to this size are accepted under any valid {@code limits.command} setting. */
  private static final int SMALL_BYTES = 1000;

  record Result(long keys, long resumedAfter, long repeated, double seconds) {}

  private final BulkLoadSource source;
  private final KvClient store;
  private final int outstanding;
  private final Semaphore permits;
  private final AtomicLong applied = new AtomicLong();
  private final AtomicLong repeated = new AtomicLong();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  BulkLoad(BulkLoadSource source, KvClient store, int outstanding) {
    this.source = source;
    this.store = store;
    this.outstanding = outstanding;
    permits = new Semaphore(outstanding);
  }

  /** Loads the items that the group does not have yet, and prints the progress. */
  Result run(PrintWriter err) throws IOException, InterruptedException {
    long before = store.loadedLines(source.id()).join();
    if (before > 0) {
      err.println("resuming after the first " + FormatUtils.formatCount(before) + " keys");
    } else {
      checkCommandSize(source.largest());
    }
    applied.set(before);
    ProgressBar bar = new ProgressBar(err, source.count(), before);
    source.read((line, item) -> {
      if (line > before) {
        acquire(1, bar);
        send(new LoadLine(source.id(), line, item.key(), item.value()));
      }
      return failure.get() == null;
    });
    acquire(outstanding, bar);
    bar.finish();
    Throwable cause = failure.get();
    if (cause != null) {
      throw CommandException.failed(
          String.format(
              Locale.ROOT,
              "stopped after %,d of %,d keys: %s. Run the same command to resume",
              applied.get(),
              source.count(),
              ErrorHandler.describe(cause)));
    }
    store.endLoad(source.id()).join();
    return new Result(source.count(), before, repeated.get(), bar.elapsedSeconds());
  }

  private void acquire(int count, ProgressBar bar) throws InterruptedException {
    while (!permits.tryAcquire(count, 100, TimeUnit.MILLISECONDS)) {
      bar.update(applied.get());
    }
    bar.update(applied.get());
  }

  private void send(LoadLine line) {
    var _ =
        store
            .loadLine(line)
            .whenComplete((loaded, problem) -> {
              if (problem != null) {
                failure.compareAndSet(null, problem);
              } else {
                applied.incrementAndGet();
                repeated.addAndGet(loaded.repeated() ? 1 : 0);
              }
              permits.release();
            });
  }

  /**
   * Checks that the largest command is within the group's size limit. Only the replicas know the
   * limit, so this method submits a test command of the same size. The test command ends a
   * nonexistent bulk load and therefore has no effect.
   */
  private void checkCommandSize(LargestItem largest) {
    if (largest.bytes() <= SMALL_BYTES) {
      return;
    }
    String name = " ".repeat(largest.bytes());
    int overheadBytes = KvCommand.encode(new KvCommand.EndLoad(name)).length - largest.bytes();
    try {
      store.endLoad(name.substring(overheadBytes)).join();
    } catch (CompletionException e) {
      if (ErrorHandler.unwrap(e) instanceof CommandTooLarge known) {
        throw CommandException.usageError(largest.location() + ": " + ErrorHandler.describe(known));
      }
      throw e;
    }
  }
}
