// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.trace;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Compares runs under the same faults, with one column per run. Shows cost statistics, then a
 * timeline of faults, replica starts and stops, role changes and protocol notes.
 */
public final class TraceComparison {
  private static final int LABEL = 34;
  private static final int COLUMN = 56;
  private static final String INDENT = "   ";

  private final List<String> names = new ArrayList<>();
  private final List<List<TraceLine>> runs = new ArrayList<>();

  private record Row(int run, TraceLine line) {}

  /** Creates an empty comparison. */
  public TraceComparison() {}

  /** Adds a run with its whole trace. */
  public void add(String name, List<TraceLine> lines) {
    names.add(name);
    runs.add(lines);
  }

  /** Renders the comparison as text. */
  public String draw() {
    StringBuilder text = new StringBuilder();
    appendStatistics(text);
    text.append("\n        time  ");
    names.forEach(name -> text.append(pad(name, COLUMN)));
    trim(text).append('\n');
    List<Row> rows = new ArrayList<>();
    for (int run = 0; run < runs.size(); run++) {
      for (TraceLine line : runs.get(run)) {
        if (isKeyEvent(line.kind())) {
          rows.add(new Row(run, line));
        }
      }
    }
    rows.sort(Comparator.comparingLong((Row row) -> row.line.nanos()).thenComparingInt(Row::run));
    for (Row row : rows) {
      String time = TraceLine.time(row.line.nanos());
      for (String part : wrap(describe(row.line))) {
        text.append(time).append("  ").append(" ".repeat(row.run * COLUMN)).append(part);
        trim(text).append('\n');
        time = " ".repeat(time.length());
      }
    }
    return text.toString();
  }

  private void appendStatistics(StringBuilder text) {
    text.append(" ".repeat(LABEL));
    names.forEach(name -> text.append(pad(name, 12)));
    trim(text).append('\n');
    appendCountRow(text, "messages between replicas", line -> line.kind() == TraceKind.SEND);
    appendCountRow(text, "durable writes to disks", line -> line.kind() == TraceKind.PERSIST);
    appendCountRow(
        text,
        "requests to the object store",
        line -> line.kind() == TraceKind.STORE && line.peer() == null);
    appendCountRow(text, "responses to clients", line -> line.kind() == TraceKind.REPLY);
    text.append(pad("longest time without a commit", LABEL));
    for (List<TraceLine> lines : runs) {
      text.append(pad(longestGapNanos(lines) / 1_000_000 + " ms", 12));
    }
    trim(text).append('\n');
  }

  private void appendCountRow(StringBuilder text, String label, Predicate<TraceLine> filter) {
    text.append(pad(label, LABEL));
    for (List<TraceLine> lines : runs) {
      text.append(pad(Long.toString(lines.stream().filter(filter).count()), 12));
    }
    trim(text).append('\n');
  }

  /**
   * Returns the longest gap between commits. Ignores the checks at the end of the run, during which
   * the group may be idle.
   */
  private static long longestGapNanos(List<TraceLine> lines) {
    long longest = 0;
    long last = -1;
    for (TraceLine line : lines) {
      if (line.what().equals(TraceLine.END_OF_FAULTS)) {
        break;
      }
      if (line.kind() == TraceKind.COMMIT) {
        longest = last < 0 ? longest : Math.max(longest, line.nanos() - last);
        last = line.nanos();
      }
    }
    return longest;
  }

  private static boolean isKeyEvent(TraceKind kind) {
    return switch (kind) {
      case FAULT, LIFE, ROLE, NOTE, VIOLATION -> true;
      case SEND, DELIVER, DROP, PERSIST, COMMIT, SNAPSHOT, CALL, REPLY, STORE, EFFECT, IGNORED ->
          false;
    };
  }

  private static String describe(TraceLine line) {
    String label = line.kind() == TraceKind.FAULT ? "FAULT" : line.at();
    return label + " " + line.what();
  }

  /** Wraps text to the column width at spaces, splitting words that are too long. */
  private static List<String> wrap(String description) {
    List<String> lines = new ArrayList<>();
    String rest = description;
    while (rest.length() >= COLUMN) {
      int end = rest.lastIndexOf(' ', COLUMN - 1);
      end = end <= INDENT.length() ? COLUMN - 1 : end;
      lines.add(rest.substring(0, end));
      rest = INDENT + rest.substring(end).strip();
    }
    lines.add(rest);
    return lines;
  }

  private static String pad(String text, int width) {
    return text.length() >= width ? text : text + " ".repeat(width - text.length());
  }

  private static StringBuilder trim(StringBuilder text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    text.setLength(end);
    return text;
  }
}
