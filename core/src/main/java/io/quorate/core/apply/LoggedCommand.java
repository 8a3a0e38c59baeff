// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.session.GroupMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A decoded command record from the log, used in error messages and by command-line tools.
 *
 * @param session the session id, or 0 if the command has no session
 * @param payload the command's bytes, which must not be modified
 */
public record LoggedCommand(
    long index, CommandKind kind, long session, long sequence, byte[] payload) {

  /** Decodes the command at the cursor's current position. */
  public static LoggedCommand at(Slab.Cursor cursor, long index) {
    return new LoggedCommand(
        index, cursor.kind(), cursor.session(), cursor.sequence(), cursor.payload());
  }

  /** Returns the command with the given index from an entry. */
  public static LoggedCommand in(Entry entry, long index) {
    return allIn(entry).get((int) (index - entry.firstIndex()));
  }

  /** Returns the commands of an entry, which may have none. */
  public static List<LoggedCommand> allIn(Entry entry) {
    List<LoggedCommand> commands = new ArrayList<>();
    if (entry.kind() == EntryKind.COMMANDS) {
      for (Slab.Cursor cursor = new Slab.Cursor().reset(entry); cursor.advance(); ) {
        commands.add(at(cursor, entry.firstIndex() + commands.size()));
      }
    }
    return commands;
  }

  /** Returns the id with which an operator can skip this command. */
  public CommandId id() {
    return CommandId.of(index, payload);
  }

  /** Returns the kind of the record, in lower case. */
  public String type() {
    if (kind == CommandKind.OPEN_SESSION && GroupMetadata.isProposal(payload, 0, payload.length)) {
      return GroupMetadata.isGroupIdProposal(payload, 0, payload.length)
          ? "group id"
          : "activation";
    }
    return kind.isUserCommand()
        ? "command"
        : kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /**
   * Returns the simple class name of the decoded command, or the record kind if the state machine
   * cannot decode commands.
   */
  public String type(StateMachine machine) {
    StateMachine own = machine instanceof DeterminismAudit audit ? audit.audited() : machine;
    if (!kind.isUserCommand() || !(own instanceof TypedStateMachine<?, ?, ?> typed)) {
      return type();
    }
    try {
      return typed.commands().decode(payload.clone()).getClass().getSimpleName();
    } catch (RuntimeException | Error e) {
      // Ignore the exception, because the decoder itself may have caused the crash that is being
      // reported.
      return "unknown";
    }
  }

  /**
   * Describes the command for error messages, such as "command 4711 (session 12, 38 bytes, type
   * Pay)".
   */
  public String describe(String type) {
    return "command "
        + index
        + (session == 0 ? " (no session, " : " (session " + session + ", ")
        + payload.length
        + " bytes"
        + (type.equals("command") ? ")" : ", type " + type + ")");
  }

  /** Returns operator instructions for skipping this command, for use in error messages. */
  public String skipInstructions() {
    return "To skip the command, run 'quorate admin skip "
        + id()
        + " --config FILE' and restart all replicas";
  }
}
