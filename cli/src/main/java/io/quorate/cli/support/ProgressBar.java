// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.LongFunction;

/**
 * A progress bar that redraws one line on a terminal, and otherwise prints a line every few
 * seconds.
 */
public final class ProgressBar {
  private static final int WIDTH = 30;
  private static final long TERMINAL_NANOS = 100_000_000L;
  private static final long LOG_NANOS = 5_000_000_000L;

  private final PrintWriter err;
  private final boolean terminal = Terminal.isInteractive();
  private final long total;
  private final long first;
  private final LongFunction<String> formatter;
  private final long started = System.nanoTime();
  private long lastPrintedNanos = started;

  public ProgressBar(PrintWriter err, long total, long first) {
    this(err, total, first, FormatUtils::formatCount);
  }

  /**
   * Creates a progress bar with a custom unit, such as bytes.
   *
   * @param formatter formats an amount
   */
  public ProgressBar(PrintWriter err, long total, long first, LongFunction<String> formatter) {
    this.formatter = formatter;
    this.err = EscapingWriter.raw(err);
    this.total = total;
    this.first = first;
  }

  /** Prints the progress if the refresh interval has elapsed. */
  public void update(long done) {
    long now = System.nanoTime();
    if (now - lastPrintedNanos >= (terminal ? TERMINAL_NANOS : LOG_NANOS)) {
      lastPrintedNanos = now;
      show(done, now);
    }
  }

  /** On a terminal, prints the final state and ends the line. */
  public void finish(long done) {
    if (terminal) {
      show(done, System.nanoTime());
      err.println();
    }
  }

  public double elapsedSeconds() {
    return (System.nanoTime() - started) / 1e9;
  }

  private void show(long done, long now) {
    double fraction = total == 0 ? 1 : (double) done / total;
    double seconds = Math.max(1e-3, (now - started) / 1e9);
    int full = (int) (fraction * WIDTH);
    String line =
        String.format(
            Locale.ROOT,
            "[%s%s] %3.0f%% %s of %s, %s/s",
            "#".repeat(full),
            "-".repeat(WIDTH - full),
            fraction * 100,
            formatter.apply(done),
            formatter.apply(total),
            formatter.apply(Math.round((done - first) / seconds)));
    err.print(terminal ? "\r" + line + " " : line + System.lineSeparator());
    err.flush();
  }
}
