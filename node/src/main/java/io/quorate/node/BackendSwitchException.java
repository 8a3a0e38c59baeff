// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import java.util.List;

/** Thrown if a backend switch is rejected or aborted, or does not complete in time. */
public final class BackendSwitchException extends Exception {
  private static final long serialVersionUID = 1L;

  /** The state of the switch when the call failed. */
  public enum Outcome {
    /** The call did not seal the log, so it changed nothing. */
    NOT_STARTED,
    /** The seal was sent but not acknowledged, so it may still be committed. */
    UNKNOWN,
    /** The log is sealed. The replicas complete the switch as soon as they can. */
    IN_PROGRESS
  }

  private final Outcome outcome;

  @SuppressWarnings("serial") // Never serialized.
  private final List<String> problems;

  BackendSwitchException(Outcome outcome, List<String> problems) {
    super(summary(outcome) + ":\n  - " + String.join("\n  - ", problems));
    this.outcome = outcome;
    this.problems = List.copyOf(problems);
  }

  static BackendSwitchException notStarted(String problem) {
    return new BackendSwitchException(Outcome.NOT_STARTED, List.of(problem));
  }

  private static String summary(Outcome outcome) {
    return switch (outcome) {
      case NOT_STARTED -> "the switch was not started, and no changes were made";
      case UNKNOWN -> "the switch may or may not have started. Repeat the request to complete it";
      case IN_PROGRESS ->
          "the switch continues in the background. Repeat the request to follow its progress";
    };
  }

  /** Returns whether the switch has started. The call can safely be repeated in every case. */
  public Outcome outcome() {
    return outcome;
  }

  /** Returns the reasons for the failure. */
  public List<String> problems() {
    return problems;
  }
}
