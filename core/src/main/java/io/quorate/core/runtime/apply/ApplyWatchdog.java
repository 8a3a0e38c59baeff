// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.Applier;
import io.quorate.core.apply.LoggedCommand;
import io.quorate.core.log.Entry;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.ApplyQueue;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects a call into the state machine that does not return. The replica loop samples the current
 * call while entries wait to be applied. The watchdog counts samples instead of measuring time, so
 * the apply loop need not read the clock, and pauses of the whole process are ignored.
 */
public final class ApplyWatchdog {
  private static final Logger LOG = ReplicaLogger.of(ApplyWatchdog.class);
  private static final int SAMPLES = 10;

  private record Stall(long call, String reason) {}

  private final Applier applier;
  private final ApplyQueue queue;
  private final Duration timeout;
  private volatile @Nullable Thread thread;
  private volatile @Nullable Entry entry;
  private volatile @Nullable Stall stall;
  private volatile @Nullable SnapshotWatchdog snapshots;
  private volatile @Nullable String viewStall;

  // Confined to the replica's loop.
  private long sampleNanos = Long.MIN_VALUE;
  private long sampledCall;
  private int repeats;

  public ApplyWatchdog(Applier applier, ApplyQueue queue, Duration timeout) {
    this.applier = applier;
    this.queue = queue;
    this.timeout = timeout;
  }

  /**
   * Records the thread that runs the state machine. The apply loop calls this at the start of each
   * iteration.
   */
  void attach() {
    thread = Thread.currentThread();
  }

  /** Records the entry that is about to be applied, so that a stuck command can be identified. */
  void beforeApply(Entry next) {
    entry = next;
  }

  /** Returns why the state machine is considered stuck, or null if it is not. Thread-safe. */
  public @Nullable String stallReason() {
    Stall known = stall;
    if (known != null && known.call == applier.currentCallId()) {
      return known.reason;
    }
    SnapshotWatchdog other = snapshots;
    String snapshotStall = other == null ? null : other.blockingStallReason();
    return snapshotStall == null ? viewStall : snapshotStall;
  }

  /** Sets the reason why no query with a view can run, or clears it. */
  void setViewStall(@Nullable String reason) {
    viewStall = reason;
  }

  /** Makes {@link #stallReason} also report a capture or a restore that hangs. */
  public void include(SnapshotWatchdog snapshots) {
    this.snapshots = snapshots;
  }

  /**
   * Samples the current state machine call if a sample is due. Returns the time of the next sample.
   */
  public long turn(long nowNanos) {
    if (!queue.hasCommands() || stallReason() != null) {
      return Long.MAX_VALUE;
    }
    if (nowNanos >= sampleNanos) {
      sampleNanos = nowNanos + timeout.toNanos() / SAMPLES;
      long call = applier.currentCallId();
      repeats = call != 0 && call == sampledCall ? repeats + 1 : 0;
      sampledCall = call;
      if (repeats == SAMPLES) {
        report(call);
      }
    }
    return sampleNanos;
  }

  private void report(long call) {
    String reason = describe(call);
    Thread stuck = thread;
    LOG.error("{}{}", reason, stuck == null ? "" : format(stuck.getStackTrace()));
    stall = new Stall(call, reason);
  }

  static String format(StackTraceElement[] stack) {
    StringBuilder text = new StringBuilder();
    for (StackTraceElement frame : stack) {
      text.append("\n\tat ").append(frame);
    }
    return text.toString();
  }

  private String describe(long call) {
    String limit =
        " has been running in the state machine for more than "
            + timeout.toMillis()
            + " ms (state-machine.apply-timeout). Fix the code and restart";
    Entry current = entry;
    if (current == null || call < current.firstIndex() || call > current.lastIndex()) {
      return "a query, a digest or the validation of a command" + limit;
    }
    LoggedCommand command = LoggedCommand.in(current, call);
    return switch (command.kind()) {
      case OPEN_SESSION -> "the upgrade at command " + call + limit;
      default -> command.describe(command.type()) + limit + ". " + command.skipInstructions();
    };
  }
}
