// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bench.compare.BenchmarkRunConfig.Durability;
import io.quorate.bench.compare.BenchmarkRunConfig.Layout;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs whole comparisons against a fake group with injected bugs. */
@Tag("full")
final class ComparisonRunnerTest {
  private static final int CLIENTS = 4;
  private static final int FAULTY_COMMAND = 1000;
  private static final int KEYS = 16;

  private enum InjectedBug {
    NONE,
    LOSE,
    REPEAT,
    ANSWER_STALE,
    DISAGREE,
    LOSE_LEADER,
    HANG
  }

  private final CompareOptions.Builder options = new CompareOptions.Builder("fake");
  private Function<String, FakeGroup> groups = name -> new FakeGroup(InjectedBug.NONE);
  private Consumer<String> onPhase = what -> {};

  /** Receives the contender and the remaining seconds. */
  private BiConsumer<String, Long> onSecond = (contender, seconds) -> {};

  private final ComparisonRunner.Progress progress =
      new ComparisonRunner.Progress() {
        @Override
        public void onPhase(String contender, String what) {
          onPhase.accept(what);
        }

        @Override
        public void onSecond(String contender, String phase, long remainingSeconds, long calls) {
          onSecond.accept(contender, remainingSeconds);
        }
      };

  ComparisonRunnerTest() {
    options.duration = Duration.ofMillis(400);
    options.clients = CLIENTS;
    options.payloadBytes = 16;
    options.readPercent = 30;
    options.keys = KEYS;
    options.fault = CompareOptions.Fault.KILL_LEADER;
  }

  private List<RunResult> run() throws InterruptedException {
    return new ComparisonRunner(options.build(), progress, (name, _) -> groups.apply(name)).run();
  }

  private RunResult measure(InjectedBug bug) throws InterruptedException {
    FakeGroup group = new FakeGroup(bug);
    groups = name -> group;
    // Extend the measurement until enough commands have been applied, so that the test also passes
    // on a slow machine.
    onSecond = (_, _) -> group.awaitCommands(2 * FAULTY_COMMAND);
    RunResult result = assertThat(run()).singleElement().actual();
    assertThat(result.calls().answered()).isGreaterThan(FAULTY_COMMAND);
    return result;
  }

  private void useCallers(BenchmarkRunConfig.CallerMode callers) {
    options.mode =
        new BenchmarkRunConfig(Layout.LOCAL, Durability.FSYNC, "linearizable", callers, 0, 0, "");
  }

  private void useShortRoundsWithWarmUp() {
    options.warmup = Duration.ofMillis(1);
    options.duration = Duration.ofMillis(10);
    options.ratePerSecond = 100;
  }

  @Test
  void discardsWarmUpRoundAndAlternatesOrder() throws InterruptedException {
    useShortRoundsWithWarmUp();
    options.backends = List.of("a", "b");
    options.fault = CompareOptions.Fault.NONE;
    options.repeat = 4;
    StringBuilder started = new StringBuilder();
    groups =
        groups.compose(name -> {
          started.append(name);
          return name;
        });

    assertThat(run()).extracting(RunResult::contender).isEqualTo(List.of("abababab".split("")));
    assertThat(started).hasToString("ba" + "abbaabba");
  }

  @ParameterizedTest
  @EnumSource(BenchmarkRunConfig.CallerMode.class)
  void contendersTakeTurnsExceptForS3(BenchmarkRunConfig.CallerMode callers)
      throws InterruptedException {
    options.backends = List.of("a", "s3", "b");
    options.duration = Duration.ofMillis(500);
    options.fault = CompareOptions.Fault.NONE;
    useCallers(callers);
    Map<String, FakeGroup> running = new HashMap<>();
    groups =
        name -> {
          running.values().removeIf(group -> group.thread.isShutdown());
          return running.computeIfAbsent(name, key -> new FakeGroup(InjectedBug.NONE));
        };
    StringBuilder turns = new StringBuilder();
    onSecond =
        (contender, _) -> {
          turns.append(contender);
          running.forEach(
              (name, group) -> assertThat(group.waiting).isEqualTo(!name.equals(contender)));
        };

    assertThat(run())
        .allMatch(result -> result.verdict().passed() && result.calls().firstError().isEmpty())
        .extracting(RunResult::contender)
        .isEqualTo(options.backends);
    assertThat(turns).matches("(ab|ba){2,}(s3)+");
  }

  @Test
  void responsesThatAreAlreadyCompleteDoNotOverflowTheStack() throws InterruptedException {
    FakeGroup group = new FakeGroup(InjectedBug.NONE);
    group.respondsAtOnce = true;
    groups = name -> group;
    options.readPercent = 0;

    assertThat(run()).singleElement().matches(result -> result.verdict().passed());
  }

  @Test
  void warmUpContinuesWhileLongCompilationsEnd() throws InterruptedException {
    FakeGroup group = new FakeGroup(InjectedBug.NONE);
    AtomicInteger periods = new AtomicInteger();
    onSecond = (_, _) -> group.compileMillis += periods.incrementAndGet() % 3 == 0 ? 1000 : 0;
    BenchmarkRun run = new BenchmarkRun("fake", options.build(), group, progress);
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
    groups = name -> new FakeGroup(bugs.next());
    useShortRoundsWithWarmUp();

    assertThat(run()).extracting(result -> result.verdict().passed()).containsExactly(false, true);
  }

  @Test
  void blockingCallersRunOnVirtualThreads() throws InterruptedException {
    FakeGroup group = new FakeGroup(InjectedBug.NONE);
    options.ratePerSecond = 500;
    useCallers(BenchmarkRunConfig.CallerMode.BLOCKING);
    LoadGenerator workload =
        new LoadGenerator(options.build(), group, group.driver(options.build()));
    try (group) {
      workload.resume();
      group.awaitCommands(20);
      workload.stop(LoadGenerator.DRAIN_TIMEOUT);
      assertThat(workload.verify(group).passed()).isTrue();
    }
    assertThat(group.callers).hasSizeBetween(1, CLIENTS).allMatch(Thread::isVirtual);
  }

  @Test
  void fixedRateLimitsCalls() throws InterruptedException {
    options.ratePerSecond = 2_000;
    long start = System.nanoTime();
    RunResult measured = run().getFirst();

    assertThat(measured.verdict().passed()).isTrue();
    assertThat(measured.calls().total())
        .isBetween(1L, 1 + options.ratePerSecond * (System.nanoTime() - start) / 1_000_000_000);
  }

  @Test
  void remainingTimeCoversWholeMeasurement() throws InterruptedException {
    options.ratePerSecond = 500;
    options.duration = Duration.ofSeconds(2);
    options.fault = CompareOptions.Fault.NONE;
    List<Long> left = new ArrayList<>();
    onSecond = (_, seconds) -> left.add(seconds);

    assertThat(run().getFirst().verdict().passed()).isTrue();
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
    groups =
        groups.compose(name -> {
          gone.add(garbage.refersTo(null));
          return name;
        });
    run();
    assertThat(gone).containsExactly(true);
  }

  /** A larger pool would change the throughput of Ratis, so it must not outlast the fault. */
  @Test
  @ResourceLock(Resources.GLOBAL)
  void clientsCanBlockTheCommonPoolOnlyDuringTheFault() throws InterruptedException {
    int parallelism = ForkJoinPool.getCommonPoolParallelism();
    List<Integer> duringMeasurement = new ArrayList<>();
    AtomicBoolean faulty = new AtomicBoolean();
    onPhase =
        what -> {
          if (what.startsWith("killed")) {
            faulty.set(true);
            blockCommonPool(parallelism + 16);
          }
        };
    onSecond =
        (_, _) -> {
          if (!faulty.get()) {
            duringMeasurement.add(ForkJoinPool.getCommonPoolParallelism());
          }
        };

    run();

    assertThat(faulty).isTrue();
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
  void checkFailsIfGroupHangs() {
    assertThatThrownBy(() -> measure(InjectedBug.HANG)).hasCauseInstanceOf(TimeoutException.class);
  }

  /** A lost or repeated write may or may not be observed by a later call. */
  @ParameterizedTest
  @CsvSource({
    "NONE, 0, 0, true, true, true",
    "LOSE_LEADER, 0, 0, true, true, true",
    "LOSE, 1, 0, , true, false",
    "REPEAT, 0, 1, , true, false",
    "ANSWER_STALE, 0, 0, false, true, false",
    "DISAGREE, 0, 0, true, false, false"
  })
  void checkFindsTheInjectedBug(
      InjectedBug bug,
      long lost,
      long duplicates,
      Boolean linearizable,
      boolean agree,
      boolean passed)
      throws InterruptedException {
    RunResult measured = measure(bug);

    assertThat(measured.leaderChanges()).hasValue(1);
    assertThat(measured.verdict())
        .returns(lost, HistoryValidationResult::lost)
        .returns(duplicates, HistoryValidationResult::duplicates)
        .returns(agree, HistoryValidationResult::statesAgree)
        .returns(passed, HistoryValidationResult::passed)
        .matches(verdict -> linearizable == null || linearizable == verdict.linearizable())
        .matches(verdict -> verdict.checked() > FAULTY_COMMAND);
  }

  /**
   * A fake group that runs a single state machine on one thread and triggers the injected bug once.
   */
  private static final class FakeGroup implements ClusterUnderTest, LoadClient {
    private final InjectedBug bug;
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final BenchmarkStateMachine machine = new BenchmarkStateMachine(KEYS, CLIENTS, 0);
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
}
