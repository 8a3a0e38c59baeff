// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.fault.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks a failing run while preserving the kind of failure. It tries a shorter run, fewer
 * features, fewer fault families, fewer faults, fewer clients and a reliable network.
 */
public final class Minimiser {
  private final Simulation simulation;
  private final int runsMax;
  private final Duration timeMax;
  private long startedNanos;
  private int runs;

  /**
   * Creates a minimizer that tries at most {@code runsMax} smaller runs.
   *
   * @param simulation the simulation that failed
   */
  public Minimiser(Simulation simulation, int runsMax) {
    this(simulation, runsMax, Duration.ofDays(1));
  }

  /**
   * Creates a minimizer that tries at most {@code runsMax} smaller runs, and stops trying after
   * {@code timeMax}.
   *
   * @param simulation the simulation that failed
   */
  public Minimiser(Simulation simulation, int runsMax, Duration timeMax) {
    this.simulation = simulation;
    this.runsMax = runsMax;
    this.timeMax = timeMax;
  }

  /**
   * Returns the smallest run found that has the same kind of failure as {@code failed}, including
   * its full trace.
   */
  public SimResult minimise(SimResult failed) {
    String kind = failureKind(failed);
    if (kind == null) {
      throw new IllegalArgumentException("cannot minimize a run that passed");
    }
    startedNanos = System.nanoTime();
    SimPlan best = shorten(failed, kind);
    best = removeUnneededFeatures(best, kind);
    best = removeUnneededFamilies(best, kind);
    best = removeUnneededFaults(best, kind);
    for (int clients = 1; clients < best.workload().clients(); clients++) {
      SimPlan fewer = withClients(best, clients);
      if (fails(fewer, kind)) {
        best = fewer;
      }
    }
    best = removeUnneededFeatures(best, kind);
    best = keepIfFailing(best, best.withCalmNetwork(), kind);
    best = removeUnneededFaults(best, kind);
    return simulation.capture().run(best);
  }

  /** Returns the number of runs tried so far. */
  public int runs() {
    return runs;
  }

  /**
   * Shortens the plan so that it ends just after the failure. If the failure occurred after fault
   * injection had ended, halves the duration repeatedly for as long as the run still fails.
   */
  private SimPlan shorten(SimResult failed, String kind) {
    SimPlan best = failed.plan();
    if (failed.failedAtNanos() < best.timeNanos()) {
      return keepIfFailing(best, best.truncateAt(failed.failedAtNanos() + 1_000_000), kind);
    }
    SimPlan half = best.truncateAt(best.timeNanos() / 2);
    while (half.timeNanos() > 1_000_000 && fails(half, kind)) {
      best = half;
      half = best.truncateAt(best.timeNanos() / 2);
    }
    return best;
  }

  private static SimPlan withClients(SimPlan plan, int clients) {
    List<Fault> rest = new ArrayList<>(plan.faults());
    rest.removeIf(fault ->
        isRemovedClient(fault.place(), clients) || isRemovedClient(fault.other(), clients));
    return plan.withWorkload(plan.workload().withClients(clients)).withFaults(rest);
  }

  private static boolean isRemovedClient(String target, int clients) {
    return target.matches("c[0-9]+") && Integer.parseInt(target.substring(1)) > clients;
  }

  private SimPlan removeUnneededFeatures(SimPlan plan, String kind) {
    SimPlan best = plan;
    for (String feature : plan.features()) {
      best = keepIfFailing(best, best.with(SimFeature.named(feature), false), kind);
    }
    return best;
  }

  private SimPlan removeUnneededFamilies(SimPlan plan, String kind) {
    SimPlan best = plan;
    Set<String> families = new LinkedHashSet<>();
    plan.faults().forEach(fault -> families.add(fault.kind().family()));
    for (String family : families) {
      List<Fault> rest = new ArrayList<>(best.faults());
      rest.removeIf(fault -> fault.kind().family().equals(family));
      best = keepIfFailing(best, best.withFaults(rest), kind);
    }
    return best;
  }

  /** Removes the faults that are not needed to reproduce the failure, using delta debugging. */
  private SimPlan removeUnneededFaults(SimPlan plan, String kind) {
    SimPlan best = plan;
    int chunk = Math.max(1, best.faults().size() / 2);
    while (chunk >= 1 && !isBudgetExhausted()) {
      boolean smaller = false;
      for (int from = 0; from < best.faults().size() && !isBudgetExhausted(); ) {
        List<Fault> rest = new ArrayList<>(best.faults());
        rest.subList(from, Math.min(rest.size(), from + chunk)).clear();
        SimPlan candidate = best.withFaults(rest);
        if (fails(candidate, kind)) {
          best = candidate;
          smaller = true;
        } else {
          from += chunk;
        }
      }
      if (!smaller || chunk > best.faults().size()) {
        chunk /= 2;
      }
    }
    return best;
  }

  private SimPlan keepIfFailing(SimPlan best, SimPlan candidate, String kind) {
    return fails(candidate, kind) ? candidate : best;
  }

  private boolean fails(SimPlan candidate, String kind) {
    if (isBudgetExhausted()) {
      return false;
    }
    runs++;
    return kind.equals(failureKind(simulation.run(candidate)));
  }

  private boolean isBudgetExhausted() {
    return runs >= runsMax || System.nanoTime() - startedNanos >= timeMax.toNanos();
  }

  /** Classifies a failure by the start of its message, ignoring numbers and node names. */
  private static @Nullable String failureKind(SimResult result) {
    String failure = result.failure();
    if (failure == null) {
      return null;
    }
    String text = failure.replaceAll("[nck]?[0-9]+", "#");
    return text.substring(0, Math.min(50, text.length()));
  }
}
