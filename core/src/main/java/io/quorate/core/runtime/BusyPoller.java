// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Lets a busy thread poll for its next work before it blocks. Waking a thread on an idle processor
 * takes longer than most of the work, especially in a virtual machine. Confined to that thread.
 *
 * <p>A thread polls only while most of its waiting time consists of short waits, so an idle or
 * lightly loaded process never does. It yields between polls, because the thread that has its next
 * work may need the same processor.
 */
public final class BusyPoller {
  /** The system property that turns polling off. */
  public static final String OFF_PROPERTY = "io.quorate.noPolling";

  /** The longest wait that counts as short, and so the longest time for which a thread polls. */
  private static final long SHORT_WAIT_NANOS = 500_000;

  /** The surplus of short over long waits from which a thread polls. One request stays below it. */
  private static final long CREDIT_NANOS = 2_000_000;

  /** A longer yield shows that other work keeps the processor busy. */
  private static final long SLOW_YIELD_NANOS = 1_000_000;

  private static final long PAUSE_FACTOR = 10;
  private static final long PAUSE_MAX_NANOS = 1_000_000_000;

  private static final boolean ALLOWED = !Boolean.getBoolean(OFF_PROPERTY) && hasWholeProcessors();

  private final boolean enabled;
  private final LongSupplier clock;
  private final Runnable yielder;
  private boolean waiting;
  private long waitingSinceNanos;
  private long creditNanos;
  private long pausedUntilNanos = Long.MIN_VALUE;

  /** Creates a poller for a thread of the given owner. */
  public BusyPoller(ProcessResources owner) {
    this(ALLOWED && owner.processors() > 1, System::nanoTime, Thread::yield);
  }

  BusyPoller(boolean enabled, LongSupplier clock, Runnable yielder) {
    this.enabled = enabled;
    this.clock = clock;
    this.yielder = yielder;
  }

  /** Called when the thread has no work. Returns true if it should look again instead of block. */
  public boolean shouldPoll() {
    if (!enabled) {
      return false;
    }
    long nowNanos = clock.getAsLong();
    if (!waiting) {
      waiting = true;
      waitingSinceNanos = nowNanos;
    }
    if (creditNanos < CREDIT_NANOS
        || nowNanos - waitingSinceNanos >= SHORT_WAIT_NANOS
        || nowNanos < pausedUntilNanos) {
      return false;
    }
    yielder.run();
    long yieldNanos = clock.getAsLong() - nowNanos;
    if (yieldNanos >= SLOW_YIELD_NANOS) {
      // The scheduler prefers a woken thread to that work, but not a thread that has yielded.
      pausedUntilNanos = nowNanos + Math.min(PAUSE_FACTOR * yieldNanos, PAUSE_MAX_NANOS);
    }
    return true;
  }

  /** Called when the thread has work, whether it has polled, blocked or not waited at all. */
  public void onWork() {
    if (waiting) {
      waiting = false;
      long waitedNanos = clock.getAsLong() - waitingSinceNanos;
      creditNanos += waitedNanos < SHORT_WAIT_NANOS ? waitedNanos : -waitedNanos;
      creditNanos = Math.clamp(creditNanos, 0, 2 * CREDIT_NANOS);
    }
  }

  /**
   * Returns true on Linux, unless the process has a CPU quota. Polling would use it up, and the
   * kernel would then pause all threads. The JVM finds a quota in any cgroup, but rounds it up.
   */
  private static boolean hasWholeProcessors() {
    Path containerQuota = Path.of("/sys/fs/cgroup/cpu.max");
    try {
      int allowed = processorsIn(Files.readString(Path.of("/proc/self/status")));
      return allowed == Runtime.getRuntime().availableProcessors()
          && (!Files.exists(containerQuota) || Files.readString(containerQuota).startsWith("max"));
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the number of processors on which a process may run, given its status in procfs. */
  static int processorsIn(String status) {
    return status
        .lines()
        .filter(line -> line.startsWith("Cpus_allowed:"))
        .mapToInt(line -> new BigInteger(line.replaceAll(".*:|[\\s,]", ""), 16).bitCount())
        .sum();
  }
}
