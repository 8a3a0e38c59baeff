// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.sim.machine.ReplayProcess.Step;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds behavior that is stable within a JVM but differs between JVMs, such as the order of {@code
 * Set.of}. Many seeds are replayed together, because starting a JVM is slow.
 *
 * <p>Only a difference between two child JVMs is a failure. The test's own JVM can also differ
 * because the test has configured it.
 *
 * @hidden
 */
public final class CrossJvmChecker {
  private static final long BATCH_BYTES = 32 << 20;
  private static final int COMMAND_OVERHEAD_BYTES = 256;

  /** The number of JVMs to try while all of them agree, but differ from the test's JVM. */
  private static final int JVMS_IF_SUSPICIOUS = 10;

  private final StateMachineTestConfig<?, ?, ?> config;
  private final int jvms;
  private final Consumer<String> skipped;
  private final Map<Long, List<AppliedCommand>> runsBySeed = new TreeMap<>();
  private long batchBytes;

  /** Creates a checker, which does nothing unless the configuration enables the audit. */
  public CrossJvmChecker(StateMachineTestConfig<?, ?, ?> config, Consumer<String> skipped) {
    this.config = config;
    this.jvms = config.jvms;
    this.skipped = reason -> skipped.accept("the replay in other JVMs: " + reason);
  }

  /** Adds a run that has passed. Returns true if {@link #check} is due, to bound memory use. */
  public boolean add(long seed, StateMachineWorkload<?, ?, ?> run) {
    if (config.audit && jvms == 0) {
      skipped.accept("it is disabled by jvms(0)");
    } else if (config.audit) {
      runsBySeed.put(seed, List.copyOf(run.commands()));
      for (AppliedCommand applied : run.commands()) {
        byte[] result = applied.outcome().result();
        batchBytes +=
            COMMAND_OVERHEAD_BYTES
                + applied.command().length
                + (result == null ? 0 : result.length);
      }
    }
    return batchBytes >= BATCH_BYTES;
  }

  /** Checks the runs added since the last call. Returns the first difference, or null. */
  public @Nullable String check() {
    if (runsBySeed.isEmpty()) {
      return null;
    }
    List<List<AppliedCommand>> runs = List.copyOf(runsBySeed.values());
    String difference = null;
    try (ReplayProcess process = new ReplayProcess(config.latest(), runs)) {
      List<Step> first = process.replayInChild(0);
      boolean suspicious = compare(ReplayProcess.replay(config.latest(), runs), first) != null;
      int count = suspicious ? Math.max(jvms, JVMS_IF_SUSPICIOUS) : jvms;
      for (int number = 1; number < count && difference == null; number++) {
        difference = compare(first, process.replayInChild(number));
      }
      if (suspicious && difference == null) {
        skipped.accept(
            "they agree with each other, but not with this JVM. The factory must capture only"
                + " serializable values, and must not depend on the test's setup methods");
      }
    } catch (IOException e) {
      skipped.accept(String.valueOf(e.getMessage()));
    }
    runsBySeed.clear();
    batchBytes = 0;
    return difference;
  }

  private @Nullable String compare(List<Step> one, List<Step> other) {
    int position = 0;
    for (var run : runsBySeed.entrySet()) {
      for (AppliedCommand applied : run.getValue()) {
        String difference = describe(applied, one.get(position), other.get(position));
        position++;
        if (difference != null) {
          return "seed %1$s: %2$s\n  likely cause: %3$s\n  reproduce with seeds(%1$s, %1$s)"
              .formatted(run.getKey(), difference, DivergenceCause.JVM.text());
        }
      }
    }
    return null;
  }

  private @Nullable String describe(AppliedCommand applied, Step one, Step other) {
    ValueFormatters formatters = config.formatters;
    String part = one.outcome().findDifference(other.outcome());
    if (part == null) {
      return one.stateHash() == other.stateHash()
          ? null
          : "the snapshot or digest differs between JVMs at or before "
              + applied.format(formatters);
    }
    return "the %s differs between JVMs for %s\n  one JVM:     %s\n  another JVM: %s"
        .formatted(
            part,
            applied.format(formatters),
            one.outcome().formatDifference(other.outcome(), formatters),
            other.outcome().formatDifference(one.outcome(), formatters));
  }
}
