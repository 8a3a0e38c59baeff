// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.S3Config;
import io.quorate.s3.protocol.S3TestHarness.TestReplica;
import io.quorate.sim.contract.RecordingProtocolOutput;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.Random;

/**
 * Simulates closed-loop clients, a leader and a store with modeled S3 latencies in virtual time. It
 * measures the protocol's throughput on an otherwise idle machine.
 */
final class ClosedLoopSimulation {
  private static final long MS = 1_000_000;
  private static final int GROUPS = 64;

  /**
   * The simulated duration of a measurement. One minute would be too short: the mean would vary by
   * 2% and be skewed by the initial burst of PUTs.
   */
  private static final Duration LENGTH = Duration.ofMinutes(20);

  private record ScheduledTask(long atNanos, long order, Runnable task) {}

  /** The measured commands and PUTs per second. */
  record Throughput(double commands, double puts) {
    double latencyMs(int callers) {
      return 1_000 * callers / commands;
    }
  }

  private final S3TestHarness harness;
  private final TestReplica leader;
  private final Random random = new Random(1);
  private final PriorityQueue<ScheduledTask> due =
      new PriorityQueue<>((a, b) ->
          a.atNanos != b.atNanos
              ? Long.compare(a.atNanos, b.atNanos)
              : Long.compare(a.order, b.order));
  private final ArrayDeque<Integer> inFlight = new ArrayDeque<>();
  private final long nanosPerCommand;
  private long order;
  private long applied;
  private long freeNanos;
  private int waiting;
  private long answered;
  private long puts;

  /** Creates a single-node group in which each command takes the given CPU time. */
  ClosedLoopSimulation(S3Config config, Duration eachCommand) {
    this.harness = new S3TestHarness(config, S3TestHarness.A);
    this.leader = harness.start(S3TestHarness.A);
    this.nanosPerCommand = eachCommand.toNanos();
    leader.runUntilIdle();
    leader.applyPaused = true;
    leader.core.step(new Event.Applied(1), harness.now(), leader.out);
    applied = 1;
  }

  /** Measures throughput with the given number of callers, after a 10 s warm-up. */
  Throughput run(int callers) {
    waiting = callers;
    runEventLoopOnce();
    runFor(Duration.ofSeconds(10));
    long answeredBefore = answered;
    long putsBefore = puts;
    runFor(LENGTH);
    double seconds = (double) LENGTH.toSeconds();
    return new Throughput((answered - answeredBefore) / seconds, (puts - putsBefore) / seconds);
  }

  private long nowNanos() {
    return harness.now().monotonicNanos();
  }

  private void runFor(Duration duration) {
    long end = nowNanos() + duration.toNanos();
    while (true) {
      ScheduledTask next = due.peek();
      long deadline = leader.core.deadlineNanos();
      long at = Math.min(next == null ? end : next.atNanos, deadline);
      if (at >= end) {
        harness.advance(Duration.ofNanos(end - nowNanos()));
        return;
      }
      harness.advance(Duration.ofNanos(Math.max(0, at - nowNanos())));
      if (next != null && next.atNanos <= nowNanos()) {
        due.remove().task.run();
      }
      runEventLoopOnce();
    }
  }

  private void scheduleAt(long atNanos, Runnable task) {
    due.add(new ScheduledTask(atNanos, order++, task));
  }

  /**
   * Mirrors one iteration of the runtime's event loop: proposes waiting commands, then fires
   * timers.
   */
  private void runEventLoopOnce() {
    leader.core.gathered(waiting);
    while (waiting > 0 && !leader.core.saturated(false, harness.now())) {
      inFlight.add(waiting);
      leader.step(new Event.Submitted(new S3TestHarness.Batch(16, waiting, false)));
      waiting = 0;
    }
    if (leader.core.deadlineNanos() <= nowNanos()) {
      leader.step(Event.Tick.INSTANCE);
    }
    while (!leader.out.storeRequests.isEmpty()) {
      RecordingProtocolOutput.StoreRequest asked = leader.out.storeRequests.removeFirst();
      boolean reads = asked.request() instanceof ObjectRequest.Get;
      puts += reads ? 0 : 1;
      // The write latency is 30 ms at p50 and 160 ms at p99. The read latency is 20 ms at p50 and
      // 120 ms at p99. Processing adds 7 ms to both.
      double sigma = Math.log(reads ? 6 : 160 / 30.0) / 2.326;
      double ms = 7 + (reads ? 20 : 30) * Math.exp(sigma * random.nextGaussian());
      scheduleAt(nowNanos() + (long) (ms * MS), () -> leader.execute(asked));
    }
    while (applied < leader.committed()) {
      applied++;
      applyBatch(applied, inFlight.remove());
    }
  }

  /** Applies a batch. Each caller submits again as soon as it gets its result. */
  private void applyBatch(long slot, int count) {
    long begun = Math.max(nowNanos(), freeNanos);
    freeNanos = begun + count * nanosPerCommand;
    scheduleAt(
        freeNanos, () -> leader.core.step(new Event.Applied(slot), harness.now(), leader.out));
    int left = count;
    for (int i = 1; i <= GROUPS && left > 0; i++) {
      int back = Math.max(1, count / GROUPS);
      back = i == GROUPS ? left : Math.min(left, back);
      left -= back;
      int returning = back;
      // Add a round trip of 0.5 ms and the time to process the result.
      scheduleAt(
          begun + (count - left) * nanosPerCommand * 3 / 2 + MS / 2,
          () -> {
            answered += returning;
            waiting += returning;
          });
    }
  }
}
