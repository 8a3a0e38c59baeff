// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.NodeId;

/**
 * A diagnostic message from the consensus protocol. The runtime logs it, and the simulator records
 * it.
 */
public sealed interface Trace {
  /** The rule of a {@link Noted} message that the runtime logs as a warning. */
  String WARNING = "warning";

  /** Returns a message about a problem that needs an operator's attention. */
  static Trace warning(String text) {
    return new Noted(WARNING, text);
  }

  /**
   * A valid message was ignored because it was late, duplicated, or meant for another epoch or
   * role.
   */
  record Ignored(NodeId from, String message, String why) implements Trace {
    @Override
    public String toString() {
      return "ignored " + message + " from " + from + ": " + why;
    }
  }

  /**
   * A notable protocol step.
   *
   * @param rule the protocol's name for the rule or step, such as {@code "raft §5.3 conflict"}
   */
  record Noted(String rule, String text) implements Trace {
    @Override
    public String toString() {
      return rule + ": " + text;
    }
  }
}
