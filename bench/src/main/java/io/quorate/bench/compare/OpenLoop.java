// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands on a schedule without waiting for responses. {@link LoadGenerator} cannot overload
 * a group, because each of its clients has at most one call in flight.
 */
final class OpenLoop {
  /** An upper estimate of the heap that a pending call needs besides its payload. */
  private static final int CALL_BYTES = 512;

  private final CompareOptions options;
  private final LoadClient target;
  private final WorkloadDriver driver;
  private final long pendingMax;
  private final Calls total = new Calls();

  OpenLoop(CompareOptions options, LoadClient target, WorkloadDriver driver) {
    this.options = options;
    this.target = target;
    this.driver = driver;
    pendingMax = Runtime.getRuntime().maxMemory() / 4 / (options.payloadBytes() + CALL_BYTES);
  }

  /**
   * Offers load for the given time, and returns the calls, which may still be pending. It sends
   * fewer commands than requested if it cannot keep up, or if pending calls fill a quarter of the
   * heap.
   */
  Calls offer(double perSecond, Duration length) throws InterruptedException {
    Calls calls = new Calls();
    long start = System.nanoTime();
    long end = start + length.toNanos();
    long due = start;
    for (long i = 1; due - end < 0 && System.nanoTime() - end < 0; i++) {
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      if (total.pending() < pendingMax) {
        send(calls, due);
      }
      due = start + (long) (i * 1e9 / perSecond);
    }
    TimeUnit.NANOSECONDS.sleep(end - System.nanoTime());
    return calls;
  }

  private void send(Calls calls, long dueNanos) {
    calls.sent.incrementAndGet();
    long number = total.sent.incrementAndGet();
    int client = (int) (number % options.clients());
    byte[] command = driver.command(client, (int) (number % options.keys()), number);
    var _ =
        target
            .write(client, command)
            .whenComplete((result, failure) -> {
              long latency = System.nanoTime() - dueNanos;
              calls.complete(latency, failure);
              total.complete(latency, failure);
            });
  }

  Calls total() {
    return total;
  }

  /** The outcomes of a set of calls. Thread-safe. */
  static final class Calls {
    private final AtomicLong sent = new AtomicLong();
    private final Histogram latencies = new Histogram(2);
    private long completed;
    private long refused;

    private synchronized void complete(long latencyNanos, @Nullable Throwable failure) {
      completed++;
      if (failure == null || LoadGenerator.isRejection(failure)) {
        latencies.recordValue(Math.max(0, latencyNanos));
      } else if (LoadGenerator.isNotApplied(failure)) {
        refused++;
      }
    }

    long sent() {
      return sent.get();
    }

    synchronized long pending() {
      return sent() - completed;
    }

    synchronized long successful() {
      return latencies.getTotalCount();
    }

    synchronized long refused() {
      return refused;
    }

    synchronized long unknown() {
      return sent() - successful() - refused;
    }

    synchronized Histogram latencies() {
      return latencies.copy();
    }
  }
}
