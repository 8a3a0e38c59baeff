// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.api.Role;
import io.quorate.sim.oracle.RoleChangeEvent;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A failed test, which is presented in the vocabulary of the Raft paper. */
record Failure(Property property, String message, List<TraceLine> trace) {
  private static final int KEY_EVENTS_MAX = 22;
  private static final int MESSAGES_MAX = 6;
  private static final Pattern ENTRY =
      Pattern.compile("[A-Z]+\\(slot (\\d+), epoch (\\d+), \\d+ commands\\)");
  private static final Pattern FAILED_ACTOR =
      Pattern.compile("^\\S*?(n\\d+)-\\S+ failed: (class )?");

  String explanation() {
    return translate(FAILED_ACTOR.matcher(message).replaceFirst("$1 halted: "));
  }

  List<String> fullTrace() {
    return trace.stream().map(line -> translate(line.toString())).toList();
  }

  /** Returns the last faults, elections, commits and received messages before the violation. */
  List<String> shortTrace() {
    List<TraceLine> keyEvents = new ArrayList<>();
    List<TraceLine> messages = new ArrayList<>();
    for (TraceLine line :
        trace.stream().takeWhile(each -> each.kind() != TraceKind.VIOLATION).toList()) {
      if (line.kind() == TraceKind.DELIVER) {
        messages.add(line);
      } else if (isKeyEvent(line)) {
        if (!keyEvents.isEmpty() && supersedes(line, keyEvents.getLast())) {
          keyEvents.removeLast();
        }
        keyEvents.add(line);
      }
    }
    return Stream.concat(last(keyEvents, KEY_EVENTS_MAX), last(messages, MESSAGES_MAX))
        .sorted(Comparator.comparingLong(TraceLine::number))
        .map(line -> translate(line.toString()))
        .toList();
  }

  private static boolean isKeyEvent(TraceLine line) {
    return switch (line.kind()) {
      case COMMIT, LIFE -> true;
      case FAULT -> !line.what().toString().contains("write-to");
      case ROLE ->
          line.what() instanceof RoleChangeEvent event && event.change().role() != Role.FOLLOWER;
      default -> false;
    };
  }

  private static boolean supersedes(TraceLine line, TraceLine previous) {
    return line.kind() == TraceKind.COMMIT && previous.kind() == TraceKind.COMMIT;
  }

  private static Stream<TraceLine> last(List<TraceLine> lines, int count) {
    return lines.stream().skip(Math.max(0, lines.size() - count));
  }

  private static String translate(String text) {
    return ENTRY
        .matcher(text)
        .replaceAll("$1@$2")
        .replace("epoch ", "term ")
        .replace("slot ", "index ")
        .replace("  FAULT  ", "  test  ")
        .replaceFirst(": (teaching|Figure 2)$", "");
  }
}
