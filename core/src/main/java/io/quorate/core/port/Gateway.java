// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * The client interface of one replica, local or remote. Methods are thread-safe and never block.
 * Every call receives exactly one response through its {@link ReplySink}, possibly before the call
 * returns.
 */
public interface Gateway {

  /**
   * Receives responses, each identified by the tag that the caller passed with the request. It runs
   * on replica or transport threads and must not block. The responses of one batch arrive together,
   * followed by {@link #flush}.
   */
  interface ReplySink {
    /**
     * Called with the result of a command or read. For a read, the epoch is 0 and the index is that
     * of the state that was read.
     */
    void done(long tag, long index, long epoch, byte[] result);

    /** Called when the request fails or is rejected. */
    void refused(long tag, Refusal refusal);

    /** Called after the last response of a batch, for a sink that buffers them. */
    default void flush() {}

    /** Identifies the client, so that clients get equal shares under overload. */
    default Object client() {
      return this;
    }

    /** Returns true if reads and watches should wait until earlier responses have been sent. */
    default boolean isBackedUp() {
      return false;
    }
  }

  /**
   * Submits one command and copies its payload. The replica rejects the command as expired if its
   * session was opened in a different group, or with another nonce.
   */
  void submit(SubmitRequest command, ReplySink sink, long tag);

  /** Queries the state machine. */
  void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag);

  /**
   * The types of request that the runtime answers itself instead of passing them to the state
   * machine.
   */
  enum Subject {
    /** Pending side effects; see {@code core.outbox.EffectPage}. */
    EFFECTS(1),
    /** Events published by the state machine; see {@code core.events.EventPage}. */
    EVENTS(2),
    /** The group's membership; see {@code core.group.GroupView}. */
    MEMBERS(3),
    /** The newest snapshot and its bytes; see {@code core.snapshot.SnapshotDownloadInfo}. */
    SNAPSHOTS(4),
    /** Activates a version of the state machine; see {@code core.version.UpgradeRequest}. */
    UPGRADE(5),

    /**
     * Checks, starts or monitors a backend switch; see {@code
     * core.runtime.switching.BackendSwitchRequest}.
     */
    SWITCH(6),

    /** Accepts the state of a suspended replica. The response is its last index (8 bytes). */
    ACCEPT(7),

    /**
     * Deletes the replica if it has the given group id (8 bytes). An empty request only checks that
     * the caller may do so.
     */
    DESTROY(8),
    /**
     * The replica's {@code core.apply.MachineDescription}. If the request is not empty, the replica
     * first applies the whole log, which shows that its code matches the group's.
     */
    MACHINE(9),
    /** An empty result whose index is at least that of any command that a replica has applied. */
    LOG_END(10);

    private final int number;

    Subject(int number) {
      this.number = number;
    }

    /** Returns the number that identifies this subject on the wire. */
    public int number() {
      return number;
    }

    /** Returns the subject with this number, or null if it is unknown to this release. */
    public static @Nullable Subject ofNumber(int number) {
      for (Subject subject : values()) {
        if (subject.number == number) {
          return subject;
        }
      }
      return null;
    }
  }

  /**
   * Sends a request that the runtime answers itself, such as a query for events or for the
   * membership.
   */
  default void ask(Subject subject, byte[] request, ReplySink sink, long tag) {
    sink.refused(
        tag,
        Refusal.of(
            RefusalCode.UNSUPPORTED, "this gateway does not support requests for " + subject));
    sink.flush();
  }

  /** Sends an administrative request. */
  void admin(AdminCommand command, ReplySink sink, long tag);

  /** Lets the next call dial at once if the connection is down, because the replica is now up. */
  default void skipBackoff() {}

  /** Sends all buffered requests. */
  void flush();
}
