// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.compare.ComparisonRunner;
import io.quorate.bench.compare.ParameterSweep;
import io.quorate.cli.support.ProgressBar;
import io.quorate.node.config.Quantities;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntConsumer;

/** Shows a progress bar. It is redrawn on a terminal, and otherwise printed once per quarter. */
final class CompareProgressBar implements ComparisonRunner.Progress, AutoCloseable {

  private static final long UPDATE_NANOS_MIN = 900_000_000;

  private final PrintWriter err;
  private final boolean redraw;
  private final boolean verbose;

  private final int totalRuns;
  private final IntConsumer beforeRound;
  private int finishedRuns;
  private int startedRuns;
  private int printedQuarter = -1;
  private final Map<String, Long> shownNanos = new HashMap<>();
  private String point = "";
  private String label = "";

  /** Prints the header. */
  CompareProgressBar(
      PrintWriter err, boolean verbose, ParameterSweep sweep, IntConsumer beforeRound) {
    this.beforeRound = beforeRound;
    this.err = err;
    this.redraw = ProgressBar.canRedraw() && !verbose;
    this.verbose = verbose;
    CompareOptions options = sweep.points().getFirst();
    totalRuns = sweep.runs() + (options.hasWarmUpRound() ? sweep.runs() / options.repeat() : 0);

    err.printf(
        Locale.ROOT,
        "Measuring %s: %s of %s, fault: %s%n",
        String.join(", ", options.backends()),
        options.repeat() == 1 ? "1 round" : options.repeat() + " rounds",
        Quantities.format(options.duration()),
        options.fault().optionValue());
  }

  @Override
  public void onSweepPoint(String option, String value) {
    point = option.isEmpty() ? "" : " " + option + "=" + value;
  }

  @Override
  public void run(List<String> contenders, int round, int rounds) {
    beforeRound.accept(round);
    finishedRuns = startedRuns;
    startedRuns += contenders.size();
    label = (round == 0 ? "warm-up" : "round " + round + "/" + rounds) + point;
    int quarter = 4 * finishedRuns / totalRuns;
    if (verbose || (!redraw && quarter > printedQuarter)) {
      printedQuarter = quarter;
      err.println(renderBar());
    }
  }

  @Override
  public void onPhase(String contender, String description) {
    if (redraw) {
      ProgressBar.redraw(err, renderBar() + " " + contender + ": " + description);
    } else if (verbose) {
      err.println("  " + contender + ": " + description);
    }
  }

  @Override
  public void onSecond(String contender, String phase, long remainingSeconds, long callsPerSecond) {
    Long shown = shownNanos.get(contender);
    if (shown != null && System.nanoTime() - shown < UPDATE_NANOS_MIN) {
      return;
    }
    shownNanos.put(contender, System.nanoTime());
    onPhase(
        contender,
        String.format(Locale.ROOT, "%s, %,d/s", phase, callsPerSecond)
            + (verbose ? ", up to " + remainingSeconds + " s left" : ""));
  }

  private String renderBar() {
    return ProgressBar.render(finishedRuns, totalRuns) + " " + label;
  }

  @Override
  public void close() {
    if (redraw) {
      ProgressBar.redraw(err, "");
    }
    err.println();
  }
}
