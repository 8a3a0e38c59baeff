// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.Bytes;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs whole comparisons against a fake group with injected bugs. */
@Tag("full")
final class ComparisonRunnerTest {
  private static final int CLIENTS = 4;
  private static final int FAULTY_COMMAND = 1000;
  private static final CompareOptions OPTIONS = builder(0).options();

  private static OptionsBuilder builder(int perSecond) {
    return OptionsBuilder.of("fake")
        .timing(Duration.ZERO, Duration.ofMillis(400))
        .clients(CLIENTS)
        .ratePerSecond(perSecond)
        .payloadBytes(16)
        .readPercent(30)
        .keys(16)
        .fault(CompareOptions.Fault.KILL_LEADER);
  }

  private enum InjectedBug {
    NONE,
    LOSE,
    REPEAT,
    ANSWER_STALE,
    DISAGREE,
    LOSE_LEADER,
    HANG
  }

  private static HistoryValidationResult run(InjectedBug bug) throws InterruptedException {
    return measure(bug).verdict();
  }

  private static RunResult measure(InjectedBug bug) throws InterruptedException {
    FakeGroup group = new FakeGroup(bug);
    // Extend the measurement until enough commands have been applied, so that the test also passes
    // on a slow machine.
    ComparisonRunner.Progress progress =
        new SilentProgress() {
          @Override
          public void onSecond(String contender, String phase, long remainingSeconds, long calls) {
            group.awaitCommands(2 * FAULTY_COMMAND);
          }
        };
    List<RunResult> results =
        new ComparisonRunner(OPTIONS, progress, (name, options) -> group).run();
    assertThat(results).hasSize(1);
    assertThat(results.get(0).calls().answered()).isGreaterThan(FAULTY_COMMAND);
    return results.get(0);
  }

  @Test
  void discardsWarmUpRoundAndAlternatesOrder() throws InterruptedException {
    List<String> started = new ArrayList<>();
    CompareOptions options =
        OptionsBuilder.of("a", "b")
            .timing(Duration.ofMillis(1), Duration.ofMillis(10))
            .clients(CLIENTS)
            .keys(16)
            .ratePerSecond(100)
            .repeat(4)
            .options();
    List<RunResult> results =
        new ComparisonRunner(
                options,
                new SilentProgress(),
                (name, _) -> {
                  started.add(name);
                  return new FakeGroup(InjectedBug.NONE);
                })
            .run();

    assertThat(String.join("", started)).isEqualTo("ba" + "abbaabba");
    assertThat(results).extracting(RunResult::contender).isEqualTo(List.of("abababab".split("")));
  }

  @ParameterizedTest
  @EnumSource(BenchmarkRunConfig.CallerMode.class)
  void contendersTakeTurnsExceptForS3(BenchmarkRunConfig.CallerMode callers)
      throws InterruptedException {

    CompareOptions options =
        OptionsBuilder.of("a", "s3", "b")
            .timing(Duration.ZERO, Duration.ofMillis(500))
            .clients(CLIENTS)
            .keys(16)
            .callers(callers)
            .options();
    Map<String, FakeGroup> groups = new HashMap<>();
    List<String> turns = new ArrayList<>();
    var progress =
        new SilentProgress() {
          @Override
          public void onSecond(String contender, String phase, long remainingSeconds, long calls) {
            turns.add(contender);
            groups.forEach(
                (name, group) -> assertThat(group.waiting).isEqualTo(!name.equals(contender)));
          }
        };

    List<RunResult> results =
        new ComparisonRunner(
                options,
                progress,
                (name, _) -> {
                  groups.values().removeIf(group -> group.thread.isShutdown());
                  return groups.computeIfAbsent(name, key -> new FakeGroup(InjectedBug.NONE));
                })
            .run();

    assertThat(String.join("", turns)).matches("(ab|ba){2,}(s3)+");
    assertThat(results).extracting(RunResult::contender).isEqualTo(options.backends());
    assertThat(results)
        .allMatch(result -> result.verdict().passed() && result.calls().firstError().isEmpty());
  }

  @Test
  void responsesThatAreAlreadyCompleteDoNotOverflowTheStack() throws InterruptedException {
    FakeGroup group = new FakeGroup(InjectedBug.NONE);
    group.respondsAtOnce = true;
    CompareOptions options =
        OptionsBuilder.of("fake")
            .timing(Duration.ZERO, Duration.ofMillis(200))
            .clients(CLIENTS)
            .keys(16)
            .options();

    List<RunResult> results =
        new ComparisonRunner(options, new SilentProgress(), (name, _) -> group).run();

    assertThat(results).singleElement().matches(result -> result.verdict().passed());
  }

  @Test
  void warmUpContinuesWhileLongCompilationsEnd() throws InterruptedException {
    FakeGroup group = new FakeGroup(InjectedBug.NONE);
    AtomicInteger periods = new AtomicInteger();
    var progress =
        new SilentProgress() {
          @Override
          public void onSecond(String contender, String phase, long remainingSeconds, long calls) {
            group.compileMillis += periods.incrementAndGet() % 3 == 0 ? 1000 : 0;
          }
        };
    BenchmarkRun run = new BenchmarkRun("fake", OPTIONS, group, progress);
    try {
      run.start();
      new Rotation(List.of(run), new SplittableRandom(1))
          .warmUpUntilCompilerIdle(Duration.ofMillis(10), 3, 12);
    } finally {
      run.stop();
    }

    assertThat(periods).hasValueGreaterThanOrEqualTo(12);
  }

  @Test
  void reportsViolationInWarmUpRound() throws InterruptedException {
    Iterator<InjectedBug> bugs = List.of(InjectedBug.DISAGREE, InjectedBug.NONE).iterator();
    CompareOptions options =
        builder(100).timing(Duration.ofMillis(1), Duration.ofMillis(10)).options();

    assertThat(
            new ComparisonRunner(
                    options, new SilentProgress(), (name, _) -> new FakeGroup(bugs.next()))
                .run())
        .extracting(result -> result.verdict().passed())
        .containsExactly(false, true);
  }

  @Test
  void blockingCallersRunOnVirtualThreads() throws InterruptedException {
    FakeGroup group = new FakeGroup(InjectedBug.NONE);
    CompareOptions options = builder(500).callers(BenchmarkRunConfig.CallerMode.BLOCKING).options();
    LoadGenerator workload = new LoadGenerator(options, group, new CounterWorkloadDriver(options));
    try (group) {
      workload.open();
      workload.resume();
      group.awaitCommands(20);
      workload.stop(LoadGenerator.DRAIN_TIMEOUT);
      assertThat(workload.verify(group).passed()).isTrue();
    }
    assertThat(group.callers).hasSizeBetween(1, CLIENTS).allMatch(Thread::isVirtual);
  }

  @Test
  void correctGroupPasses() throws InterruptedException {
    RunResult measured = measure(InjectedBug.NONE);
    HistoryValidationResult verdict = measured.verdict();

    assertThat(measured.leaderChanges()).hasValue(1);
    assertThat(verdict.problems()).isEmpty();
    assertThat(verdict.passed()).isTrue();
    assertThat(verdict.checked()).isGreaterThan(FAULTY_COMMAND);
  }

  @Test
  void fixedRateLimitsCalls() throws InterruptedException {
    int perSecond = 2_000;
    long start = System.nanoTime();
    RunResult measured =
        new ComparisonRunner(
                builder(perSecond).options(),
                new SilentProgress(),
                (name, options) -> new FakeGroup(InjectedBug.NONE))
            .run()
            .get(0);

    assertThat(measured.verdict().passed()).isTrue();
    assertThat(measured.calls().total())
        .isBetween(1L, 1 + perSecond * (System.nanoTime() - start) / 1_000_000_000);
  }

  @Test
  void remainingTimeCoversWholeMeasurement() throws InterruptedException {
    CompareOptions options =
        builder(500)
            .timing(Duration.ZERO, Duration.ofSeconds(2))
            .fault(CompareOptions.Fault.NONE)
            .options();
    List<Long> left = new ArrayList<>();
    ComparisonRunner.Progress progress =
        new SilentProgress() {

          @Override
          public void onSecond(String contender, String phase, long remainingSeconds, long calls) {
            left.add(remainingSeconds);
          }
        };

    RunResult measured =
        new ComparisonRunner(options, progress, (name, same) -> new FakeGroup(InjectedBug.NONE))
            .run()
            .get(0);

    assertThat(measured.verdict().passed()).isTrue();
    assertThat(left).isSortedAccordingTo(Comparator.reverseOrder()).startsWith(1L).endsWith(0L);
  }

  /**
   * Garbage must be collected before each run. Otherwise a GC pause during the run could be
   * reported as failover time.
   */
  @Test
  void collectsGarbageBeforeEachRun() throws InterruptedException {
    WeakReference<Object> garbage = new WeakReference<>(new Object());
    List<Boolean> gone = new ArrayList<>();
    ComparisonRunner.GroupFactory groups =
        (name, options) -> {
          gone.add(garbage.refersTo(null));
          return new FakeGroup(InjectedBug.NONE);
        };

    new ComparisonRunner(OPTIONS, new SilentProgress(), groups).run();

    assertThat(gone).containsExactly(true);
  }

  /** A larger pool would change the throughput of Ratis, so it must not outlast the fault. */
  @Test
  @ResourceLock(Resources.GLOBAL)
  void clientsCanBlockTheCommonPoolOnlyDuringTheFault() throws InterruptedException {
    int parallelism = ForkJoinPool.getCommonPoolParallelism();
    List<Integer> duringMeasurement = new ArrayList<>();
    var progress =
        new SilentProgress() {
          private boolean faulty;

          @Override
          public void onPhase(String contender, String what) {
            if (what.startsWith("killed")) {
              faulty = true;
              blockCommonPool(parallelism + 16);
            }
          }

          @Override
          public void onSecond(String contender, String phase, long remainingSeconds, long calls) {
            if (!faulty) {
              duringMeasurement.add(ForkJoinPool.getCommonPoolParallelism());
            }
          }
        };

    new ComparisonRunner(OPTIONS, progress, (name, _) -> new FakeGroup(InjectedBug.NONE)).run();

    assertThat(progress.faulty).isTrue();
    assertThat(duringMeasurement).startsWith(parallelism);
    assertThat(ForkJoinPool.getCommonPoolParallelism()).isEqualTo(parallelism);
  }

  /** Fails unless the given number of blocking tasks can run at the same time. */
  private static void blockCommonPool(int tasks) {
    CompletableFuture<Void> allStarted = new CompletableFuture<>();
    AtomicInteger started = new AtomicInteger();
    Semaphore end = new Semaphore(0);
    for (int i = 0; i < tasks; i++) {
      ForkJoinPool.commonPool()
          .execute(() -> {
            if (started.incrementAndGet() == tasks) {
              allStarted.complete(null);
            }
            end.acquireUninterruptibly();
          });
    }
    try {
      assertThat(allStarted).succeedsWithin(Duration.ofSeconds(30));
    } finally {
      end.release(tasks);
    }
  }

  @Test
  void checkWaitsForLeader() throws InterruptedException {
    assertThat(run(InjectedBug.LOSE_LEADER).passed()).isTrue();
  }

  @Test
  void checkFailsIfGroupHangs() {
    assertThatThrownBy(() -> run(InjectedBug.HANG)).hasCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void detectsLostWrite() throws InterruptedException {
    HistoryValidationResult verdict = run(InjectedBug.LOSE);

    assertThat(verdict.lost()).isEqualTo(1);
    assertThat(verdict.passed()).isFalse();
  }

  @Test
  void detectsDuplicateWrite() throws InterruptedException {
    HistoryValidationResult verdict = run(InjectedBug.REPEAT);

    assertThat(verdict.duplicates()).isEqualTo(1);
    assertThat(verdict.passed()).isFalse();
  }

  @Test
  void detectsStaleResult() throws InterruptedException {
    HistoryValidationResult verdict = run(InjectedBug.ANSWER_STALE);

    assertThat(verdict.linearizable()).isFalse();
    assertThat(verdict.lost()).isZero();
    assertThat(verdict.passed()).isFalse();
  }

  @Test
  void detectsDivergedReplicas() throws InterruptedException {
    HistoryValidationResult verdict = run(InjectedBug.DISAGREE);

    assertThat(verdict.statesAgree()).isFalse();
    assertThat(verdict.passed()).isFalse();
  }

  /**
   * A fake group that runs a single state machine on one thread and triggers the injected bug once.
   */
  private static final class FakeGroup implements ClusterUnderTest, LoadClient {
    private final InjectedBug bug;
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final BenchmarkStateMachine machine =
        new BenchmarkStateMachine(OPTIONS.keys(), CLIENTS, 0);
    private long commands;
    private final Semaphore applied = new Semaphore(0);
    private boolean stale;
    private final Set<Thread> callers = ConcurrentHashMap.newKeySet();
    private long epoch = 7;
    private volatile boolean waiting;
    private volatile boolean leaderless;
    private long compileMillis;
    private boolean respondsAtOnce;

    FakeGroup(InjectedBug bug) {
      this.bug = bug;
    }

    @Override
    public CompletableFuture<byte[]> write(int client, byte[] command) {
      callers.add(Thread.currentThread());
      var response = CompletableFuture.supplyAsync(() -> applyCommand(command), thread);
      return respondsAtOnce ? CompletableFuture.completedFuture(response.join()) : response;
    }

    void awaitCommands(int count) {
      applied.drainPermits();
      applied.acquireUninterruptibly(count);
    }

    @Override
    public void setWaiting(boolean isWaiting) {
      waiting = isWaiting;
    }

    private byte[] applyCommand(byte[] command) {
      assertThat(waiting).as("a call outside the group's turn").isFalse();
      commands++;
      applied.release();
      if (commands == FAULTY_COMMAND && bug == InjectedBug.LOSE) {
        byte[] answer = machine.query(BenchmarkStateMachine.valueOf(Bytes.getInt(command, 4)));
        Bytes.putLong(answer, 0, Bytes.getLong(answer, 0) + 1);
        return answer;
      }
      byte[] answer = machine.apply(command, null);
      if (commands == FAULTY_COMMAND && bug == InjectedBug.REPEAT) {
        return machine.apply(command, null);
      }
      // Return the stale result for key 0, because the history check always includes that key in
      // its sample.
      if (commands >= FAULTY_COMMAND
          && bug == InjectedBug.ANSWER_STALE
          && !stale
          && Bytes.getInt(command, 4) == 0) {
        stale = true;
        Bytes.putLong(answer, 0, Bytes.getLong(answer, 0) - 1);
      }
      return answer;
    }

    @Override
    public CompletableFuture<byte[]> readLinearizable(byte[] query) {
      if (leaderless) {
        return CompletableFuture.failedFuture(
            bug == InjectedBug.HANG ? new TimeoutException() : new IOException("no leader"));
      }
      return CompletableFuture.supplyAsync(() -> machine.query(query), thread);
    }

    @Override
    public LoadClient target() {
      return this;
    }

    @Override
    public ContenderDescription describe() {
      return new ContenderDescription("none", "");
    }

    @Override
    public String awaitLeader() {
      leaderless = false;
      return "n1";
    }

    @Override
    public String injectFault(CompareOptions.Fault fault) {
      epoch++;
      leaderless = bug == InjectedBug.LOSE_LEADER || bug == InjectedBug.HANG;
      return "killed the leader n1";
    }

    @Override
    public long compileMillis() {
      return compileMillis;
    }

    @Override
    public long epoch() {
      return epoch;
    }

    @Override
    public SortedMap<String, Long> counters() {
      return new TreeMap<>();
    }

    @Override
    public boolean statesAgree() {
      return bug != InjectedBug.DISAGREE;
    }

    @Override
    public void close() {
      thread.shutdown();
    }
  }

  static class SilentProgress implements ComparisonRunner.Progress {
    @Override
    public void onPhase(String contender, String what) {}

    @Override
    public void onSecond(
        String contender, String phase, long remainingSeconds, long callsInTheLastSecond) {}
  }
}
