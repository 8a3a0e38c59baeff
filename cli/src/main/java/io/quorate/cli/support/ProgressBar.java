// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.node.backup.BackupProgress;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.LongFunction;

/**
 * A progress bar that redraws one line on a terminal, and otherwise prints a line every few
 * seconds.
 */
public final class ProgressBar implements BackupProgress {
  private static final int WIDTH = 20;
  private static final long TERMINAL_NANOS = 100_000_000L;
  private static final long LOG_NANOS = 5_000_000_000L;
  private static final long UNKNOWN = -1;

  /** The maximum line width. A line that wraps cannot be redrawn. */
  private static final int LINE_WIDTH = 79;

  private final PrintWriter err;
  private final boolean terminal = canRedraw();
  private final long first;
  private final LongFunction<String> formatter;
  private long total;
  private long done;
  private long started = System.nanoTime();
  private long lastPrintedNanos = started;

  /** Creates a bar that counts items, of which {@code first} are already done. */
  public ProgressBar(PrintWriter err, long total, long first) {
    this(err, total, first, FormatUtils::formatCount);
  }

  private ProgressBar(PrintWriter err, long total, long first, LongFunction<String> formatter) {
    this.formatter = formatter;
    this.err = err;
    this.total = total;
    this.first = first;
  }

  /** Creates a bar that appears once {@link #at} reports the size of a transfer. */
  public static ProgressBar ofBytes(PrintWriter err) {
    return new ProgressBar(err, UNKNOWN, 0, FormatUtils::formatBytes);
  }

  /** Returns a bar with a percentage, such as {@code [#####---------------] 25%}. */
  public static String render(long done, long total) {
    double fraction = total == 0 ? 1 : (double) done / total;
    int full = (int) (fraction * WIDTH);
    return String.format(
        Locale.ROOT,
        "[%s%s] %3d%%",
        "#".repeat(full),
        "-".repeat(WIDTH - full),
        (int) (fraction * 100));
  }

  /**
   * Returns true if standard error is a terminal. Java cannot detect this, so the launcher sets a
   * system property.
   */
  public static boolean canRedraw() {
    return Boolean.getBoolean("quorate.terminal");
  }

  /** Replaces the current line of a terminal. */
  public static void redraw(PrintWriter terminal, String line) {
    PrintWriter raw = EscapingWriter.raw(terminal);
    raw.print("\r\033[K" + line.substring(0, Math.min(line.length(), LINE_WIDTH)));
    raw.flush();
  }

  @Override
  public void begins(String what) {
    if (terminal) {
      err.println(what);
    }
  }

  @Override
  public void at(long doneBytes, long totalBytes) {
    if (total == UNKNOWN) {
      total = totalBytes;
      started = System.nanoTime();
      lastPrintedNanos = started;
    }
    update(doneBytes);
  }

  /** Prints the progress if the refresh interval has elapsed. */
  public void update(long amount) {
    done = amount;
    long now = System.nanoTime();
    if (now - lastPrintedNanos >= (terminal ? TERMINAL_NANOS : LOG_NANOS)) {
      lastPrintedNanos = now;
      show();
    }
  }

  /** On a terminal, prints the final state and ends the line. */
  public void finish() {
    if (terminal && total != UNKNOWN) {
      show();
      err.println();
    }
  }

  public double elapsedSeconds() {
    return (System.nanoTime() - started) / 1e9;
  }

  private void show() {
    long perSecond = Math.round((done - first) / Math.max(1e-3, elapsedSeconds()));
    String line =
        "%s %s of %s, %s/s"
            .formatted(
                render(done, total),
                formatter.apply(done),
                formatter.apply(total),
                formatter.apply(perSecond));
    if (terminal) {
      redraw(err, line);
    } else {
      err.println(line);
      err.flush();
    }
  }
}
