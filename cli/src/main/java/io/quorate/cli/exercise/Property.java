// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.sim.trace.TraceLine;
import io.quorate.sim.world.Violation;
import java.util.List;

/** The properties that the exercise checks. */
enum Property {
  DETERMINISM("Determinism: use host.random(), and no clocks, threads or static state."),
  TERMINATION("Termination: every handler returns without waiting."),
  BOUNDED_TRAFFIC("Bounded Traffic: replies and timers do not cause requests without end."),
  LOG_MATCHING("Log Matching: logs that share an entry also share all earlier ones (§5.3)."),
  NO_EXCEPTIONS("No Exceptions: a handler that throws halts its server."),
  ELECTION_SAFETY("Election Safety: a term has at most one leader (§5.2)."),
  MONOTONIC_TERMS(
      "Monotonic Terms: a server never returns to an earlier term, and rejects its requests"
          + " (§5.1)."),
  MONOTONIC_COMMITS("Monotonic Commits: commitIndex never decreases (Figure 2)."),
  HIGHER_TERMS(
      "Higher Terms: a server adopts a higher term in any request or reply, and becomes a follower"
          + " (§5.1)."),
  VOTING("Voting: a server votes for the first candidate of a term, as often as it asks (§5.2)."),
  ELECTION_TIMER(
      "Election Timer: a follower restarts it only for the current leader's AppendEntries, and"
          + " when it grants a vote (§5.2)."),
  CANDIDATES(
      "Candidates: they vote for themselves, ask every peer, and follow a leader of their term"
          + " (§5.2)."),
  LEADERS(
      "Leaders: they send AppendEntries at once, from each follower's nextIndex, and get a reply"
          + " (§5.2, §5.3)."),
  STABLE_LEADER("Stable Leadership: heartbeats prevent new elections (§5.2)."),
  PERSISTENCE("Persistence: currentTerm and votedFor survive a restart (Figure 2)."),
  LEADER_COMPLETENESS(
      "Leader Completeness: a leader has every entry committed in earlier terms (§5.4)."),
  DURABILITY("Durability: a committed entry is on a majority, and is never removed (§5.3)."),
  LIVENESS("Liveness: a connected majority elects a leader and commits entries."),
  STATE_MACHINE_SAFETY(
      "State Machine Safety: servers and clients see the same entry at each index (§5.4.3).");

  private final String statement;

  Property(String statement) {
    this.statement = statement;
  }

  /** Returns the property whose violation the simulator reported in a trace. */
  static Property violatedIn(List<TraceLine> trace) {
    for (TraceLine line : trace) {
      if (line.what() instanceof Violation violation) {
        return switch (violation.kind()) {
          case TWO_LEADERS -> ELECTION_SAFETY;
          case EPOCH_DECREASED -> MONOTONIC_TERMS;
          case INCOMPLETE_LEADER -> LEADER_COMPLETENESS;
          case NOT_DURABLE -> DURABILITY;
          case NO_PROGRESS -> LIVENESS;
          case ENDLESS_ACTIVITY -> BOUNDED_TRAFFIC;
          case HALTED -> violation.cause() == null ? NO_EXCEPTIONS : violatedBy(violation.cause());
          case OTHER -> STATE_MACHINE_SAFETY;
        };
      }
    }
    // Only a storm of events pushes the violation out of a trace.
    return BOUNDED_TRAFFIC;
  }

  /** Compares class names, because each submission compiles its own copies of these exceptions. */
  static Property violatedBy(Throwable thrown) {
    return switch (thrown.getClass().getSimpleName()) {
      case "MismatchException" -> LOG_MATCHING;
      case "MessageStormException" -> BOUNDED_TRAFFIC;
      default -> NO_EXCEPTIONS;
    };
  }

  @Override
  public String toString() {
    return statement;
  }
}
