// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.api.error.CommandRejected;
import io.quorate.api.error.ConsensusException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The load generator. Each client has at most one call outstanding. In a closed loop, it sends the
 * next call when the previous one completes. At a fixed rate, each call has a scheduled time. A
 * late call is sent immediately and its delay counts as latency, which avoids coordinated omission.
 *
 * <p>Calls, times and outcomes are recorded for the history check, for all keys or a sample.
 */
final class LoadGenerator {
  /**
   * The backoff after a failed call. Without it, calls that fail immediately would cause a busy
   * loop or a stack overflow.
   */
  private static final long ERROR_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(60);

  private final CompareOptions options;
  private final LoadClient target;
  private final WorkloadDriver driver;
  private final AtomicReference<String> firstError = new AtomicReference<>("");
  private final List<Client> clients = new ArrayList<>();
  private volatile CountDownLatch clientsStopped = new CountDownLatch(0);
  private final @Nullable ScheduledExecutorService timer;
  private final ConcurrentHistogram latencies =
      new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(2), 3);
  private final LongAdder answered = new LongAdder();
  private final LongAdder measured = new LongAdder();
  private final LongAdder rejected = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private final ThroughputRecorder throughput;
  private final AtomicLong lastResponseNanos = new AtomicLong();
  private final AtomicLong longestGapNanos = new AtomicLong();
  private long startedNanos;
  private Histogram latenciesBeforeFault = new Histogram(3);
  private volatile @Nullable RuntimeException fatalError;
  private volatile boolean measuring;
  private volatile boolean trackingGap;
  private volatile boolean stopping = true;
  private boolean stopped; // Guarded by this.
  private volatile long answeredAtFault = -1;

  /** Whether responses are ignored, because the check may have read the final state before them. */
  private volatile boolean abandoned;

  LoadGenerator(CompareOptions options, LoadClient target, WorkloadDriver driver) {
    this.driver = driver;
    this.options = options;
    this.target = target;
    this.throughput = new ThroughputRecorder(options.duration().multipliedBy(2));
    this.timer =
        options.ratePerSecond() == 0
            ? null
            : Executors.newSingleThreadScheduledExecutor(
                task -> Thread.ofPlatform().name("load-timer").daemon().unstarted(task));
    SplittableRandom random = new SplittableRandom(options.seed());
    for (int i = 0; i < options.clients(); i++) {
      clients.add(new Client(i, random.split()));
    }
    throughput.pause(System.nanoTime());
  }

  boolean isRunning() {
    return !stopping;
  }

  /** Lets each caller send calls until {@link #drain} or {@link #stop}. */
  synchronized void resume() {
    if (stopped) {
      throw new RunFailedException("the comparison was interrupted");
    }
    clientsStopped = new CountDownLatch(options.clients());
    stopping = false;
    startedNanos = System.nanoTime();
    throughput.resume(startedNanos);
    lastResponseNanos.set(startedNanos);
    for (Client client : clients) {
      if (options.mode().callers() == BenchmarkRunConfig.CallerMode.BLOCKING) {
        Thread.startVirtualThread(client::runBlocking);
      } else {
        client.scheduleNextCall();
      }
    }
  }

  /** Waits for the calls in flight, and sends no more. */
  void drain() throws InterruptedException {
    stopping = true;
    if (!clientsStopped.await(DRAIN_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
      throw new RunFailedException(
          "a call got no response within "
              + DRAIN_TIMEOUT.toSeconds()
              + " s, although there was no fault");
    }
  }

  /** Excludes the time from the given instant until {@link #resume} from the measurement. */
  void stopClock(long nanos) {
    throughput.pause(nanos);
  }

  long measuredNanos() {
    return throughput.elapsedNanos(System.nanoTime());
  }

  /** Keeps the latencies so far apart from those during the fault. */
  void endNormalOperation() {
    if (options.fault() != CompareOptions.Fault.NONE) {
      latenciesBeforeFault = latencies.copy();
    }
  }

  void startMeasuring() {
    throughput.start(System.nanoTime());
    measuring = true;
  }

  /** Stops recording latencies and time. */
  void stopMeasuring() {
    measuring = false;
    throughput.pause(System.nanoTime());
  }

  /** Starts tracking the longest time without a response. */
  void startGapTracking() {
    long now = System.nanoTime();
    throughput.recordFault(now);
    lastResponseNanos.set(now);
    longestGapNanos.set(0);
    trackingGap = true;
  }

  /** Records that the fault is in effect. Only later responses count as a recovery. */
  void onFaultInjected() {
    answeredAtFault = answered.sum();
  }

  /**
   * Returns true if the group has not yet recovered from the fault. Each client may have had one
   * call in flight at the time of the fault, so recovery requires more responses than there are
   * clients.
   */
  boolean isAwaitingRecovery() {
    return trackingGap && answered.sum() <= answeredAtFault + options.clients();
  }

  /**
   * Stops the workload and waits for each client's last call. Calls that receive no response in
   * time count as indeterminate.
   */
  void stop(Duration timeout) throws InterruptedException {
    synchronized (this) {
      stopped = true;
      stopping = true;
    }
    if (!clientsStopped.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
      abandoned = true;
      recordResponse(System.nanoTime());
    }
    ScheduledExecutorService calls = timer;
    if (calls != null) {
      calls.shutdownNow();
    }
  }

  /** Checks the recorded history. Must be called after {@link #stop}. */
  HistoryValidationResult verify(ClusterUnderTest group) {
    check();
    if (answered() == 0 && !firstError().isEmpty()) {
      throw new RunFailedException("all calls failed. The first error was: " + firstError());
    }
    return driver.verify(calls(), group);
  }

  /** Rethrows an exception that stopped a client, such as one from a user's generator. */
  void check() {
    RuntimeException error = fatalError;
    if (error != null) {
      throw error;
    }
  }

  /** Returns the recorded calls of each client. */
  List<ClientCallRecorder> calls() {
    return clients.stream().map(client -> client.calls).toList();
  }

  private String firstError() {
    return Objects.requireNonNull(firstError.get());
  }

  long answered() {
    return answered.sum();
  }

  long measured() {
    return measured.sum();
  }

  /** Returns the statistics for the measurement period. Must be called after {@link #stop}. */
  CallStatistics statistics() {
    long total = clients.stream().mapToLong(client -> client.total).sum();
    long indeterminate = total - answered.sum() - refused.sum();
    return new CallStatistics(
        measuredNanos(),
        measured.sum(),
        latencies.copy(),
        latenciesBeforeFault,
        indeterminate,
        refused.sum(),
        rejected.sum(),
        longestGapNanos.get(),
        throughput.timelineUntil(System.nanoTime()),
        total,
        firstError());
  }

  static boolean isNotApplied(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return cause instanceof ConsensusException refusal
        && refusal.outcome() == ConsensusException.Outcome.NOT_APPLIED;
  }

  /** Compares class names, because another build has its own copy of the class. */
  static boolean isRejection(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause != null && cause.getClass().getName().equals(CommandRejected.class.getName());
  }

  private void recordResponse(long now) {
    long before = lastResponseNanos.getAndSet(now);
    if (trackingGap) {
      longestGapNanos.accumulateAndGet(now - before, Math::max);
    }
  }

  /** A benchmark client that sends one call at a time and records its calls. */
  private final class Client {
    private final int id;
    private final SplittableRandom random;
    private final ClientCallRecorder calls;
    private long number;
    private long total;

    // The state of the call that is currently in flight.
    private int key;
    private boolean read;

    Client(int id, SplittableRandom random) {
      this.id = id;
      this.random = random;
      this.calls = RunHistoryValidator.newRecorder(options);
    }

    void scheduleNextCall() {
      if (stopping) {
        clientsStopped.countDown();
        return;
      }
      ScheduledExecutorService calls = timer;
      if (calls == null) {
        call(System.nanoTime());
        return;
      }
      long due = nextDueNanos();
      long wait = due - System.nanoTime();
      if (wait <= 0) {
        call(due);
        return;
      }
      // The task need not be cancelled, because it checks whether the load has stopped when it
      // runs.
      var _ = calls.schedule(() -> onCallDue(due), wait, TimeUnit.NANOSECONDS);
    }

    private void onCallDue(long due) {
      if (stopping) {
        clientsStopped.countDown();
      } else {
        call(due);
      }
    }

    private long nextDueNanos() {
      long sequence = total * options.clients() + id;
      return startedNanos + (long) (sequence * 1e9 / options.ratePerSecond());
    }

    private void runBlocking() {
      try {
        while (!stopping) {
          long due = timer == null ? System.nanoTime() : nextDueNanos();
          TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
          if (!stopping) {
            callAndWait(due);
          }
        }
        clientsStopped.countDown();
      } catch (InterruptedException e) {
        abort(new RunFailedException("a client was interrupted", e));
      } catch (RuntimeException | Error e) {
        abort(e);
      }
    }

    private void callAndWait(long due) {
      byte[] request = startRequest();
      try {
        onSuccess(due, read ? target.read(id, request).join() : target.writeAndWait(id, request));
      } catch (CompletionException e) {
        if (isExpected(e)) {
          onRejection(due);
        } else {
          onFailure(e);
          LockSupport.parkNanos(ERROR_BACKOFF_NANOS);
        }
      }
    }

    private void call(long due) {
      try {
        byte[] request = startRequest();
        CompletableFuture<byte[]> response =
            read ? target.read(id, request) : target.write(id, request);
        BiConsumer<byte[], @Nullable Throwable> next =
            (result, failure) -> onComplete(due, result, failure);
        // A complete response runs its callback on this stack, and a series of them overflows it.
        var _ =
            response.isDone()
                ? response.whenCompleteAsync(next, Thread::startVirtualThread)
                : response.whenComplete(next);
      } catch (RuntimeException | Error e) {
        abort(e);
      }
    }

    /** Generates the next request and records its start. */
    private byte[] startRequest() {
      key = random.nextInt(options.keys());
      read = options.readPercent() > 0 && random.nextInt(100) < options.readPercent();
      byte[] request = read ? driver.query(id, key) : driver.command(id, key, ++number);
      total++;
      calls.begin(key, read, System.nanoTime());
      return request;
    }

    private void onComplete(long due, byte[] result, @Nullable Throwable failure) {
      try {
        if (failure == null) {
          onSuccess(due, result);
          scheduleNextCall();
        } else if (isExpected(failure)) {
          onRejection(due);
          scheduleNextCall();
        } else {
          onFailure(failure);
          CompletableFuture.delayedExecutor(
                  ERROR_BACKOFF_NANOS, TimeUnit.NANOSECONDS, Thread::startVirtualThread)
              .execute(this::scheduleNextCall);
        }
      } catch (RuntimeException | Error e) {
        abort(e);
      }
    }

    private void abort(Throwable error) {
      fatalError =
          error instanceof RuntimeException exception
              ? exception
              : new RunFailedException("a caller failed: " + error, error);
      clientsStopped.countDown();
    }

    private void onSuccess(long due, byte[] result) {
      if (abandoned) {
        return;
      }
      long now = System.nanoTime();
      calls.end(now, driver.onResult(key, read, result));
      recordCompletion(due, now);
    }

    /** The built-in state machines never reject the benchmark's commands. */
    private boolean isExpected(Throwable failure) {
      return options.customMachine() != null && isRejection(failure);
    }

    private void onRejection(long due) {
      if (abandoned) {
        return;
      }
      long now = System.nanoTime();
      calls.fail(now, /* notApplied= */ false); // There is no result for the history check.
      rejected.add(measuring ? 1 : 0);
      recordCompletion(due, now);
    }

    private void recordCompletion(long due, long now) {
      answered.increment();
      recordResponse(now);
      if (measuring) {
        measured.increment();
        throughput.recordResponse(now);
        latencies.recordValue(Math.min(now - due, latencies.getHighestTrackableValue()));
      }
    }

    private void onFailure(Throwable failure) {
      if (abandoned) {
        return;
      }
      Throwable cause = failure.getCause() == null ? failure : failure.getCause();
      boolean notApplied = isNotApplied(failure);
      calls.fail(System.nanoTime(), notApplied);
      refused.add(notApplied ? 1 : 0);
      firstError.compareAndSet(
          "", Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
    }
  }
}
