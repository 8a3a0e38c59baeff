// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.Applier;
import io.quorate.core.apply.LoggedCommand;
import io.quorate.core.log.Entry;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.verify.Divergence;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Counts and logs results that differed although the states were equal. It keeps the latest
 * unverified entries to name the command, because an S3 replica has no local log. Thread-safe.
 */
final class MismatchReporter {
  private static final Logger LOG = ReplicaLogger.of(MismatchReporter.class);
  private static final long BYTES_MAX = 1 << 20;
  private static final long WARN_EVERY_NANOS = 60_000_000_000L;

  private record Warning(Divergence difference, @Nullable LoggedCommand command) {}

  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private final AtomicReference<@Nullable Warning> warning = new AtomicReference<>();
  private final AtomicInteger unreported = new AtomicInteger();
  private long bytes;
  private long warnNanos = Long.MIN_VALUE;

  synchronized void remember(Entry entry) {
    while (bytes > BYTES_MAX) {
      bytes -= entries.removeFirst().sizeBytes();
    }
    entries.addLast(entry);
    bytes += entry.sizeBytes();
  }

  synchronized void forgetThrough(long index) {
    while (!entries.isEmpty() && entries.getFirst().lastIndex() <= index) {
      bytes -= entries.removeFirst().sizeBytes();
    }
  }

  synchronized void add(Divergence difference, long nowNanos) {
    if (nowNanos >= warnNanos) {
      warnNanos = nowNanos + WARN_EVERY_NANOS;
      long index = difference.through();
      LoggedCommand command = null;
      for (Entry entry : entries) {
        if (difference.after() + 1 == index
            && entry.firstIndex() <= index
            && index <= entry.lastIndex()) {
          command = LoggedCommand.in(entry, index);
        }
      }
      warning.set(new Warning(difference, command));
    }
    unreported.incrementAndGet();
  }

  /** Reports new mismatches. Called by the apply loop, because it uses the user's codec. */
  void report(Applier applier, ConsensusMetrics metrics) {
    if (unreported.get() == 0) {
      return;
    }
    metrics.resultMismatches().add(unreported.getAndSet(0));
    Warning due = warning.getAndSet(null);
    if (due != null) {
      LOG.warn(
          "{} differs between replicas or runs, but the states are equal, so this replica keeps"
              + " serving. See 'Results differ, but states are equal' in"
              + " docs/using/changing-your-state-machine.md",
          due.command == null
              ? due.difference.describe()
              : "the result of " + applier.describe(due.command));
    }
  }
}
