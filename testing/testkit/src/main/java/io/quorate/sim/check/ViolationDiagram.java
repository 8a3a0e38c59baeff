// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * A text diagram of a violation, with one column per client and time running down.
 *
 * @param placed the last operations of the longest partial linearization
 * @param waiting the operations that could not extend it
 * @param placedCount the length of that linearization
 * @param state the state after it
 * @param last the operation whose completion makes the history non-linearizable
 */
record ViolationDiagram(
    String key,
    List<Operation> placed,
    List<Operation> waiting,
    int placedCount,
    String state,
    Operation last) {
  private static final int COLUMN_MIN = 12;
  private static final int COLUMN_MAX = 28;

  private record TimelineEvent(long at, Operation operation, boolean isEnd) {}

  /** Returns all operations in the diagram, in invocation order. */
  List<Operation> window() {
    List<Operation> all = new ArrayList<>(placed);
    all.addAll(waiting);
    if (!all.contains(last)) {
      all.add(last);
    }
    all.sort(Comparator.comparingInt(Operation::id));
    return all;
  }

  String draw() {
    StringBuilder out = new StringBuilder();
    out.append("not linearizable: key ")
        .append(key)
        .append(", first violation when #")
        .append(last.id());
    out.append(" (").append(last.call().text()).append(" = ").append(formatResponse(last));
    out.append(", client ").append(last.client()).append(") completes\n");
    out.append("the longest valid order has ")
        .append(placedCount)
        .append(" operations and leads to state ");
    out.append(state).append('\n');
    if (!placed.isEmpty()) {
      out.append("  it ends with: ").append(formatOperations(placed)).append('\n');
    }
    out.append("  none of these operations can be linearized next: ")
        .append(formatOperations(waiting))
        .append("\n\n");
    return out + drawTable(window(), last.endedAt(), waiting);
  }

  /**
   * Draws one column per client, with time running down.
   *
   * @param until completions after this event are irrelevant and omitted
   * @param marked the operations to highlight
   */
  static String drawTable(List<Operation> window, long until, List<Operation> marked) {
    StringBuilder out = new StringBuilder();
    Set<Integer> clients = new TreeSet<>();
    window.forEach(operation -> clients.add(operation.client()));
    int width = COLUMN_MIN;
    for (Operation operation : window) {
      width = Math.max(width, Math.min(COLUMN_MAX, callText(operation).length() + 4));
    }
    out.append(pad("time", 16));
    for (int client : clients) {
      out.append(pad("client " + client, width));
    }
    out.append('\n');
    Set<Integer> open = new TreeSet<>();
    for (TimelineEvent mark : timelineEvents(window, until)) {
      Operation operation = mark.operation();
      long nanos = mark.isEnd() ? operation.endedNanos() : operation.calledNanos();
      out.append(pad(String.format(Locale.ROOT, "%.6f s", nanos / 1e9), 16));
      for (int client : clients) {
        String cell = open.contains(client) ? "|" : "";
        if (client == operation.client()) {
          cell = mark.isEnd() ? "` " + formatResponse(operation) : ". " + callText(operation);
        }
        out.append(pad(cell, width));
      }
      out.append(marked.contains(operation) && !mark.isEnd() ? "  <" : "").append('\n');
      if (mark.isEnd()) {
        open.remove(operation.client());
      } else {
        open.add(operation.client());
      }
    }
    return out.toString();
  }

  private static List<TimelineEvent> timelineEvents(List<Operation> window, long until) {
    List<TimelineEvent> marks = new ArrayList<>();
    for (Operation operation : window) {
      marks.add(new TimelineEvent(operation.calledAt(), operation, false));
      if (operation.outcome() == Outcome.OK && operation.endedAt() <= until) {
        marks.add(new TimelineEvent(operation.endedAt(), operation, true));
      }
    }
    marks.sort(Comparator.comparingLong(TimelineEvent::at));
    return marks;
  }

  private static String callText(Operation operation) {
    boolean neverEnds = operation.outcome() != Outcome.OK;
    return "#" + operation.id() + " " + operation.call().text() + (neverEnds ? " ?" : "");
  }

  private String formatOperations(List<Operation> operations) {
    List<String> texts = new ArrayList<>();
    for (Operation operation : operations) {
      texts.add(
          "#" + operation.id() + " " + operation.call().text() + " = " + formatResponse(operation));
    }
    return String.join(", ", texts);
  }

  private static String formatResponse(Operation operation) {
    return operation.answer() == null ? "?" : String.valueOf(operation.answer());
  }

  private static String pad(String text, int width) {
    String cut = text.length() >= width ? text.substring(0, width - 1) : text;
    return cut + " ".repeat(width - cut.length());
  }
}
