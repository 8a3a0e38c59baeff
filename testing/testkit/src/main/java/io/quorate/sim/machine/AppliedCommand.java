// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.io.Serializable;
import java.util.List;

/**
 * A command or version activation that a replica applied.
 *
 * @param index the position in the log
 * @param epoch the epoch of its log entry
 * @param timeNanos the consensus time
 * @param version the active version
 * @param fromVersion the previous version if this is a call of {@code upgrade}; otherwise 0
 * @param command the encoded command
 * @param outcome the observed outcome
 * @param cancelled the return values of its {@code cancel} calls
 */
record AppliedCommand(
    long index,
    long epoch,
    long timeNanos,
    int version,
    int fromVersion,
    byte[] command,
    CommandOutcome outcome,
    List<Boolean> cancelled)
    implements Serializable {

  boolean isUpgrade() {
    return fromVersion > 0;
  }

  /** Formats this command for a report. */
  String format(ValueFormatters formatters) {
    String what =
        isUpgrade()
            ? "the upgrade from version " + fromVersion + " to " + version
            : formatters.command().apply(command);
    return "command " + index + ", " + what;
  }

  /** Replays this command on the given state machine. */
  CommandOutcome replayOn(StateMachine machine) {
    ReplayContext context = new ReplayContext(this);
    return isUpgrade()
        ? context.upgrade(machine, fromVersion)
        : context.apply(machine, command.clone());
  }
}
