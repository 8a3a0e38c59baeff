// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import java.util.Arrays;
import java.util.regex.Pattern;

/** The properties that the exercise checks, and the failure messages that belong to each. */
enum Property {
  DETERMINISM(
      "Determinism: use host.random(), and no clocks, threads or static state.",
      "gave different runs"),
  TERMINATION("Termination: every handler returns without waiting.", "does not return"),
  BOUNDED_TRAFFIC(
      "Bounded Traffic: replies and timers do not cause requests without end.",
      "message storm|busy-looping|did not finish within"),
  LOG_MATCHING(
      "Log Matching: logs that share an entry also share all earlier ones (§5.3).",
      "does not continue a log"),
  NO_EXCEPTIONS("No Exceptions: a handler that throws halts its server.", "failed: |halted|threw"),
  ELECTION_SAFETY("Election Safety: a term has at most one leader (§5.2).", "two leaders"),
  MONOTONIC_TERMS(
      "Monotonic Terms: a server's term never decreases (§5.1).",
      "decreased its epoch|lower epoch"),
  STABLE_LEADER("Stable Leadership: heartbeats prevent new elections (§5.2).", "healthy leader"),
  PERSISTENCE("Persistence: currentTerm and votedFor survive a restart (Figure 2).", "forgot its"),
  LEADER_COMPLETENESS(
      "Leader Completeness: a leader has every entry committed in earlier terms (§5.4).",
      "without the committed|does not hold that entry"),
  DURABILITY(
      "Durability: a committed entry is on a majority, and is never removed (§5.3).",
      "is durable on|discards the committed|truncated its log"),
  LIVENESS(
      "Liveness: a connected majority elects a leader and commits entries.",
      " within |never responded|not advancing|no command was committed"),
  STATE_MACHINE_SAFETY(
      "State Machine Safety: servers and clients see the same entry at each index (§5.4.3).", "");

  private final String statement;
  private final Pattern messages;

  Property(String statement, String messages) {
    this.statement = statement;
    this.messages = Pattern.compile(messages);
  }

  /** Returns the first matching property. The remaining checks compare logs, states and results. */
  static Property of(String failure) {
    return Arrays.stream(values())
        .filter(property -> property.messages.matcher(failure).find())
        .findFirst()
        .orElseThrow();
  }

  @Override
  public String toString() {
    return statement;
  }
}
