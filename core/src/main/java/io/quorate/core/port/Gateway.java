// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.ReadConsistency;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * The clients' door of one replica, in the same process or behind a connection. Never blocks; safe
 * for several threads. Every call is answered exactly once on its sink, possibly before it returns.
 */
public interface Gateway {

  /**
   * Takes answers, each with the tag of its call. Called by threads of the replica or of the
   * transport; must not block. Answers of one batch come together and end with {@link #flush}.
   */
  interface ReplySink {
    /** The command was applied, or the read was served (epoch 0, index of the state it saw). */
    void done(long tag, long index, long epoch, byte[] result);

    /** The call ended without a result. */
    void refused(long tag, Refusal refusal);

    /** No more answers come for the moment. */
    void flush();
  }

  /** Offers one command, see {@link io.quorate.core.log.Slab}; copies the payload. */
  void submit(
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int payloadBytes,
      ReplySink sink,
      long tag);

  /**
   * Offers a command that names a session. A replica of another group than the one that opened the
   * session refuses it as expired. The default implementation does not check the group.
   */
  default void submit(
      GroupIdentity openedIn,
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int payloadBytes,
      ReplySink sink,
      long tag) {
    submit(kind, session, sequence, acknowledgedBelow, payload, offset, payloadBytes, sink, tag);
  }

  /** Asks the state machine. */
  void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag);

  /** What there is to ask about beside the state machine. The numbers are those of the wire. */
  enum Subject {
    /** Effects that are not done; see {@code core.outbox.EffectPage}. */
    EFFECTS(1),
    /** What the state machine published; see {@code core.events.EventPage}. */
    EVENTS(2),
    /** Who belongs to the group; see {@code core.group.GroupView}. */
    MEMBERS(3),
    /** The newest snapshot and its bytes; see {@code core.snapshot.SnapshotLoan}. */
    SNAPSHOTS(4),
    /** Activates a version of the state machine; see {@code core.version.UpgradeRequest}. */
    UPGRADE(5);

    private final int number;

    Subject(int number) {
      this.number = number;
    }

    /** Number on the wire. */
    public int number() {
      return number;
    }

    /** The subject with this number; null if this release knows none. */
    public static @Nullable Subject ofNumber(int number) {
      for (Subject subject : values()) {
        if (subject.number == number) {
          return subject;
        }
      }
      return null;
    }
  }

  /** Asks about something else than the state machine. */
  default void ask(Subject subject, byte[] question, ReplySink sink, long tag) {
    sink.refused(tag, Refusal.of(RefusalCode.UNSUPPORTED, "nothing is known here of " + subject));
    sink.flush();
  }

  /** Asks the protocol or the runtime. */
  void admin(AdminCommand command, ReplySink sink, long tag);

  /** Nothing more is offered for the moment: send what was gathered. */
  void flush();
}
