// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Runs all contenders under the same load and fault. An initial round warms up the JVM, and its
 * results are discarded. Each round starts new groups, so that the rounds are independent samples.
 */
public final class ComparisonRunner {

  /** Receives progress updates for display. */
  public interface Progress {
    /**
     * Called before each value of a parameter sweep is measured. Both arguments are empty if there
     * is no sweep.
     */
    default void onSweepPoint(String option, String value) {}

    /** Called before contenders start together. Round 0 is the discarded warm-up round. */
    default void run(List<String> contenders, int round, int rounds) {}

    /** Called when a run enters a new phase. */
    default void onPhase(String contender, String what) {}

    /** Called after each turn, and at least once per second of load. */
    default void onSecond(
        String contender, String phase, long remainingSeconds, long callsPerSecond) {}
  }

  /** Starts a replica group for the system under test with the given name. */
  interface GroupFactory {
    ClusterUnderTest start(String contender, CompareOptions options);
  }

  private static final int WARM_UP_SECONDS_MAX = 30;

  /**
   * The warm-up time limit for third-party libraries and for replicas that run in newly started
   * JVMs. Apache Ratis needs about a minute.
   */
  private static final int SLOW_WARM_UP_SECONDS_MAX = 90;

  /**
   * The duration of the warm-up round. It is just long enough to load and compile the code that
   * handles the fault.
   */
  private static final Duration DISCARDED_DURATION = Duration.ofMillis(300);

  private final CompareOptions options;
  private final Progress progress;
  private final GroupFactory groups;

  /**
   * The names of the systems under test whose latest automatic warm-up did not reach a steady
   * state.
   */
  private final Set<String> cold = new HashSet<>();

  /** Creates a comparison of real replica groups. */
  public ComparisonRunner(CompareOptions options, Progress progress) {
    this(options, progress, ContenderRegistry::start);
  }

  ComparisonRunner(CompareOptions options, Progress progress, GroupFactory groups) {
    this.options = options;
    this.progress = progress;
    this.groups = groups;
  }

  /** Runs all contenders and returns their results round by round. */
  public List<RunResult> run() throws InterruptedException {
    List<RunResult> results = new ArrayList<>();
    List<List<String>> cohorts = cohorts();
    for (int round = options.hasWarmUpRound() ? 0 : 1; round <= options.repeat(); round++) {
      List<RunResult> ofRound = new ArrayList<>();
      for (List<String> cohort : round % 2 == 0 ? cohorts.reversed() : cohorts) {
        progress.run(cohort, round, options.repeat());
        List<String> order = new ArrayList<>(cohort);
        Collections.rotate(order, 1 - round);
        ofRound.addAll(runTogether(order, round));
      }
      ofRound.sort(
          Comparator.comparingInt(result -> options.backends().indexOf(result.contender())));
      // Report a safety violation even if it occurs in the discarded warm-up round.
      if (round == 0) {
        ofRound.removeIf(result -> result.verdict().passed());
      }
      results.addAll(ofRound);
    }
    return results;
  }

  /**
   * Returns the contenders that take turns with each other. Pauses would distort a load that
   * follows a schedule, and would refill the PUT limit of S3.
   */
  private List<List<String>> cohorts() {
    boolean scheduled = options.ratePerSecond() > 0 || !options.overload().multiples().isEmpty();
    Map<String, List<String>> cohorts = new LinkedHashMap<>();
    for (String name : options.backends()) {
      boolean alone = scheduled || ContenderRegistry.systemOf(name).equals("s3");
      cohorts.computeIfAbsent(alone ? name : "", _ -> new ArrayList<>()).add(name);
    }
    return List.copyOf(cohorts.values());
  }

  private List<RunResult> runTogether(List<String> cohort, int round) throws InterruptedException {
    // Collect the garbage from the previous history check now. Collecting it during the
    // measurement could pause the JVM for longer than a failover takes.
    JvmUtils.collectGarbage();
    boolean discarded = round == 0;
    CompareOptions effective = discarded ? options.forWarmUpRound() : options;
    Duration duration = discarded ? DISCARDED_DURATION : options.duration();
    List<BenchmarkRun> runs = new ArrayList<>();
    List<ShutdownGuard> guards = new ArrayList<>();
    try {
      for (String name : cohort) {
        progress.onPhase(name, "starting");
        guards.add(new ShutdownGuard());
        runs.add(new BenchmarkRun(name, effective, groups.start(name, effective), progress));
        guards.getLast().setCleanup(runs.getLast()::stop);
      }
      runs.forEach(BenchmarkRun::start);
      Rotation rotation = new Rotation(runs, new SplittableRandom(options.seed() + round));
      warmUp(rotation, cohort, discarded);
      runs.forEach(BenchmarkRun::startMeasuring);
      rotation.load("measuring", duration);
      CommonPool.grow();
      try {
        for (BenchmarkRun run : runs) {
          run.finishMeasuring(duration);
        }
      } finally {
        CommonPool.shrink();
      }
      List<RunResult> results = new ArrayList<>();
      for (BenchmarkRun run : runs) {
        results.add(
            run.verify(
                !cold.contains(run.contender()),
                discarded ? OverloadPlan.NONE : options.overload()));
      }
      return results;
    } finally {
      closeAll(guards);
    }
  }

  private static void closeAll(List<ShutdownGuard> guards) {
    if (!guards.isEmpty()) {
      ShutdownGuard first = guards.getFirst();
      try (first) {
        closeAll(guards.subList(1, guards.size()));
      }
    }
  }

  private void warmUp(Rotation rotation, List<String> cohort, boolean discarded)
      throws InterruptedException {
    boolean newProcesses = options.mode().layout() == BenchmarkRunConfig.Layout.PROCESS;
    boolean hasOtherCode = false;
    int secondsMax = 0;
    for (String name : cohort) {
      boolean other =
          ContenderRegistry.PEERS.contains(name) || !options.mode().otherBuild().isEmpty();
      hasOtherCode |= other;
      secondsMax += newProcesses || other ? SLOW_WARM_UP_SECONDS_MAX : WARM_UP_SECONDS_MAX;
    }
    // Under its default limit, S3 waits for the store and not for the compiler.
    boolean paced =
        cohort.equals(List.of("s3"))
            && options.backends().size() > 1
            && options.settings().isEmpty();
    if (!options.autoWarmup()) {
      rotation.load("warming up", options.warmup());
    } else if ((!discarded || paced) && !newProcesses) {
      // The backends share most of their code, so unfinished compilation slows them equally.
      rotation.warmUpUntilCompilerIdle(
          options.warmup(), hasOtherCode ? 3 : 1, hasOtherCode ? 30 : 3);
    } else {
      cold.removeAll(cohort);
      cold.addAll(rotation.warmUpUntilSteady(secondsMax));
    }
  }
}
