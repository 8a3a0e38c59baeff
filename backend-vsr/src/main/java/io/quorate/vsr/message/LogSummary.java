// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.message;

import io.quorate.core.check.Check;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A run-length summary of a log: the view in which each op was first prepared, called its view of
 * origin. A primary prepares only one entry per op-number, and never rewrites its log. Two logs
 * with the same view of origin at an op are therefore identical up to that op. Replicas can thus
 * compare their logs without exchanging the header of every op.
 *
 * @param base the op before the first one described; all ops up to it are committed
 * @param baseView the view of origin of the op at {@code base}
 * @param runs ranges of ops with the same view of origin, in ascending order from {@code base + 1}
 * @param op the last op, or {@code base} if there are no runs
 * @param hash the chain hash of the last op, or null if unknown
 */
public record LogSummary(
    long base, long baseView, List<Run> runs, long op, @Nullable ChainHash hash) {

  /**
   * A range of ops that were first prepared in {@code view}. It extends from {@code firstOp} to the
   * next run or to the end of the log.
   */
  public record Run(long firstOp, long view) {}

  /** Validates that the arguments describe a possible log. */
  public LogSummary {
    String error = validate(base, baseView, runs, op);
    Check.that(error == null, "invalid log summary: %s (runs: %s)", "" + error, "" + runs);
  }

  /** Returns why the arguments do not form a valid summary, or null if they do. */
  public static @Nullable String validate(long base, long baseView, List<Run> runs, long op) {
    if (base < 0 || baseView < 0 || op < base) {
      return "expected 0 <= base <= op and baseView >= 0, but got base="
          + base
          + ", op="
          + op
          + ", baseView="
          + baseView;
    }
    if (runs.isEmpty() != (op == base)) {
      return "the number of runs ("
          + runs.size()
          + ") is inconsistent with the op range "
          + (base + 1)
          + ".."
          + op;
    }
    long firstOp = base;
    long view = baseView;
    for (int i = 0; i < runs.size(); i++) {
      Run run = runs.get(i);
      boolean follows = i == 0 ? run.firstOp == base + 1 : run.firstOp > firstOp;
      boolean later = i == 0 ? run.view >= view : run.view > view;
      if (!follows || !later || run.firstOp > op) {
        return "the run for view "
            + run.view
            + " starting at op "
            + run.firstOp
            + " is out of order or out of range";
      }
      firstOp = run.firstOp;
      view = run.view;
    }
    return null;
  }

  /** Returns true if op {@code at} is within the range that this summary covers. */
  public boolean covers(long at) {
    return at >= base && at <= op;
  }

  /**
   * Returns the view in which an op was first prepared. {@link #covers} must be true for the op.
   */
  public long viewAt(long at) {
    Check.that(covers(at), "op %s is outside the log summary's range %s..%s", at, base, op);
    int run = runIndexOf(at);
    return run < 0 ? baseView : runs.get(run).view;
  }

  /** Returns the view in which the last op was first prepared. */
  public long lastView() {
    return viewAt(op);
  }

  private int runIndexOf(long at) {
    int found = -1;
    while (found + 1 < runs.size() && runs.get(found + 1).firstOp <= at) {
      found++;
    }
    return found;
  }

  private long firstOpOfRun(long at) {
    int run = runIndexOf(at);
    return run < 0 ? base : runs.get(run).firstOp;
  }

  /**
   * Returns the last op that was first prepared in the same view in both logs, or −1 if there is
   * none. The logs are identical up to that op.
   */
  public long lastCommonOp(LogSummary other) {
    long floor = Math.max(base, other.base);
    long at = Math.min(op, other.op);
    while (at >= floor) {
      long mine = viewAt(at);
      long theirs = other.viewAt(at);
      if (mine == theirs) {
        return at;
      }
      // Skip the entire run that has the higher view. None of its ops can match the other log,
      // because view-numbers never decrease within a log.
      at = (mine > theirs ? firstOpOfRun(at) : other.firstOpOfRun(at)) - 1;
    }
    return -1;
  }

  /** Returns a copy of this summary without the ops after {@code last}. */
  public LogSummary truncateAfter(long last) {
    Check.that(covers(last), "op %s is outside the log summary's range %s..%s", last, base, op);
    if (last == op) {
      return this;
    }
    List<Run> kept = new ArrayList<>();
    for (Run run : runs) {
      if (run.firstOp <= last) {
        kept.add(run);
      }
    }
    return new LogSummary(base, baseView, kept, last, null);
  }

  /** Returns the suffix of this summary after {@code newBase}. */
  public LogSummary suffixAfter(long newBase) {
    Check.that(
        covers(newBase), "op %s is outside the log summary's range %s..%s", newBase, base, op);
    List<Run> kept = new ArrayList<>();
    for (int i = 0; i < runs.size(); i++) {
      Run run = runs.get(i);
      boolean reaches = i + 1 == runs.size() || runs.get(i + 1).firstOp > newBase + 1;
      if (run.firstOp > newBase) {
        kept.add(run);
      } else if (reaches && newBase < op) {
        kept.add(new Run(newBase + 1, run.view));
      }
    }
    return new LogSummary(newBase, viewAt(newBase), kept, op, hash);
  }

  /**
   * Returns a summary of the ops after {@code entry}, or null if {@code entry} is the last op. The
   * entry must belong to the summarized log.
   */
  public @Nullable LogSummary remainingAfter(Entry entry) {
    long at = entry.slot();
    Check.that(
        viewAt(at) == entry.epoch(),
        "op %s has view %s, which conflicts with the log of the current view",
        at,
        entry.epoch());
    if (at < op) {
      return suffixAfter(at);
    }
    Check.that(
        hash == null || hash.equals(entry.hash()),
        "the hash of last op %s does not match the current view's log",
        at);
    return null;
  }
}
