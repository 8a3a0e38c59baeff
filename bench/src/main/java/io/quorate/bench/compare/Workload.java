// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.api.error.ConsensusException;
import io.quorate.core.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.jspecify.annotations.Nullable;

/**
 * The load generator. Each client has at most one call outstanding. In a closed loop, it sends the
 * next call when the previous one completes. At a fixed rate, each call has a scheduled time. A
 * late call is sent immediately and its delay counts as latency, which avoids coordinated omission.
 *
 * <p>Calls, times and outcomes are recorded for the history check, for all keys or a sample.
 */
final class Workload {
  private final CompareOptions options;
  private final Target target;
  private final List<Client> clients = new ArrayList<>();
  private final CountDownLatch ended;
  private final @Nullable ScheduledExecutorService timer;
  private final ConcurrentHistogram latencies =
      new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(2), 3);
  private final LongAdder answered = new LongAdder();
  private final LongAdder measured = new LongAdder();
  private final LongAdder indeterminate = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private final AnswerClock clock;
  private final AtomicLong lastAnswerNanos = new AtomicLong();
  private final AtomicLong longestGapNanos = new AtomicLong();
  private long startedNanos;
  private volatile boolean measuring;
  private volatile boolean gapWatched;
  private volatile boolean stopping;
  private volatile long answeredAtFault = -1;

  Workload(CompareOptions options, Target target) {
    this.options = options;
    this.target = target;
    this.ended = new CountDownLatch(options.clients());
    this.clock = new AnswerClock(options.duration());
    this.timer =
        options.ratePerSecond() == 0
            ? null
            : Executors.newSingleThreadScheduledExecutor(
                task -> Thread.ofPlatform().name("load-timer").daemon().unstarted(task));
  }

  /** Opens the target and sends the first call of each client. */
  void start() {
    target.open(options.clients());
    SplittableRandom random = new SplittableRandom(options.seed());
    for (int i = 0; i < options.clients(); i++) {
      clients.add(new Client(i, random.split()));
    }
    startedNanos = System.nanoTime();
    lastAnswerNanos.set(startedNanos);
    for (Client client : clients) {
      client.next();
    }
  }

  /** Starts or stops recording latencies. */
  void measure(boolean on) {
    if (on) {
      clock.begin(System.nanoTime());
    }
    measuring = on;
  }

  /** Starts tracking the longest time without a response. */
  void watchGap() {
    long now = System.nanoTime();
    clock.fault(now);
    lastAnswerNanos.set(now);
    longestGapNanos.set(0);
    gapWatched = true;
    answeredAtFault = answered.sum();
  }

  /**
   * Returns true if no more calls have completed since the fault than could have been in flight.
   */
  boolean unanswered() {
    return gapWatched && answered.sum() <= answeredAtFault + options.clients();
  }

  /**
   * Stops the load and waits for each client's last call. Unanswered calls stay open in the
   * history.
   */
  void stop() throws InterruptedException {
    stopping = true;
    if (!ended.await(60, TimeUnit.SECONDS)) {
      // The history check treats the remaining calls as indeterminate.
      noteAnswer(System.nanoTime());
    }
    ScheduledExecutorService calls = timer;
    if (calls != null) {
      calls.shutdownNow();
    }
  }

  long answered() {
    return answered.sum();
  }

  long measured() {
    return measured.sum();
  }

  /** Returns the responses per interval so far. */
  Timeline timeline() {
    return clock.until(System.nanoTime());
  }

  /** Returns the results of the measured time. Call it after {@link #stop}. */
  CallStatistics statistics(long measuredNanos, Timeline timeline) {
    return new CallStatistics(
        measuredNanos,
        measured.sum(),
        latencies.copy(),
        indeterminate.sum(),
        refused.sum(),
        longestGapNanos.get(),
        timeline);
  }

  List<Client> clients() {
    return clients;
  }

  private void noteAnswer(long now) {
    long before = lastAnswerNanos.getAndSet(now);
    if (gapWatched) {
      longestGapNanos.accumulateAndGet(now - before, Math::max);
    }
  }

  /** One client and its call log. Its calls never overlap. */
  final class Client {
    private final int id;
    private final SplittableRandom random;
    private final CallLog calls;
    private long number;
    private long turns;

    Client(int id, SplittableRandom random) {
      this.id = id;
      this.random = random;
      this.calls = HistoryCheck.log(options);
    }

    int id() {
      return id;
    }

    CallLog calls() {
      return calls;
    }

    void next() {
      if (stopping) {
        ended.countDown();
        return;
      }
      ScheduledExecutorService calls = timer;
      if (calls == null) {
        call(System.nanoTime());
        return;
      }
      long turn = turns++ * options.clients() + id;
      long due = startedNanos + (long) (turn * 1e9 / options.ratePerSecond());
      long wait = due - System.nanoTime();
      if (wait <= 0) {
        call(due);
        return;
      }
      // If the load stops in the meantime, the client notices when this call is due.
      var unused = calls.schedule(() -> dueNow(due), wait, TimeUnit.NANOSECONDS);
    }

    private void dueNow(long due) {
      if (stopping) {
        ended.countDown();
      } else {
        call(due);
      }
    }

    private void call(long due) {
      int key = random.nextInt(options.keys());
      boolean read = options.readPercent() > 0 && random.nextInt(100) < options.readPercent();
      long begun = System.nanoTime();
      CompletableFuture<byte[]> answer;
      if (read) {
        calls.begin(key, true, begun);
        answer = target.read(CounterMachine.valueOf(key));
      } else {
        calls.begin(key, false, begun);
        byte[] command = CounterMachine.command(id, key, ++number, options.payloadBytes());
        answer = target.write(id, command);
      }
      CompletableFuture<Void> unused =
          answer.handle((bytes, failure) -> {
            onEnd(due, bytes, failure);
            return null;
          });
    }

    private void onEnd(long due, byte[] answer, Throwable failure) {
      long now = System.nanoTime();
      if (failure == null) {
        calls.end(now, Bytes.getLong(answer, 0));
        answered.increment();
        noteAnswer(now);
        if (measuring) {
          measured.increment();
          clock.answered(now);
          latencies.recordValue(Math.min(now - due, latencies.getHighestTrackableValue()));
        }
      } else {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        boolean surelyNot =
            cause instanceof ConsensusException refusal
                && refusal.outcome() == ConsensusException.Outcome.NOT_APPLIED;
        calls.fail(now, surelyNot);
        (surelyNot ? refused : indeterminate).increment();
      }
      next();
    }
  }
}
