// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the actions that a {@link ReplicaCore} requests, such as sends and writes. Passing them
 * to this interface avoids allocating a list of outputs on the hot path. The runtime executes them
 * only after the step returns.
 *
 * <p>A message passed to {@link #send} may be sent at any time. A message that must wait until a
 * write is durable is passed to {@link #persist} together with that write.
 */
public interface Effects {

  /** Sends a message without waiting for any write. The message may be lost. */
  void send(Outgoing message);

  /**
   * Makes a change durable, then sends the messages in {@code releases} and delivers {@link
   * Event.Persisted}. Writes take effect in order; several may share one sync. A failed write halts
   * the replica.
   */
  void persist(DurableWrite write, List<Outgoing> releases);

  /**
   * Makes one attempt at an object store request. The core receives the result as {@link
   * Event.ObjectDone}.
   *
   * @param timeoutNanos how long to wait for the response
   */
  void object(long requestId, ObjectRequest request, long timeoutNanos);

  /**
   * Reads entries from the log asynchronously. The core receives the result as {@link
   * Event.Loaded}. The entries must be durable on this replica.
   *
   * @param bytesMax the size limit, which only the first entry may exceed
   */
  void load(long loadId, long fromSlot, long throughSlot, int bytesMax);

  /**
   * Reports that all entries up to {@code slot} are committed and can be applied. Successive calls
   * must pass ascending slots.
   */
  void commit(long slot);

  /**
   * Reports that this replica's uncommitted proposals at {@code fromSlot} and later will never be
   * committed. Their callers can safely retry on any replica.
   */
  void notCommitted(long fromSlot, Refusal refusal);

  /**
   * Reports that a proposal was appended to the log as the given entry. The clients that submitted
   * its commands receive their results when the entry is applied.
   */
  void proposed(Proposal proposal, Entry entry);

  /** Rejects a proposal that was definitely not appended to the log. */
  void reject(Proposal proposal, Refusal refusal);

  /**
   * Allows the batch of reads with this id to be served once the state machine has applied {@code
   * slot}.
   */
  void answer(long readId, long slot);

  /**
   * Allows a batch of bounded-staleness reads to be served until the monotonic time {@code
   * freshUntilNanos}. Reads that are still waiting then would exceed their staleness bound, so the
   * runtime must submit them to the protocol again.
   */
  default void answer(long readId, long slot, long freshUntilNanos) {
    answer(readId, slot);
  }

  /** Rejects reads that cannot be served with the requested consistency. */
  void rejectRead(long readId, Refusal refusal);

  /** Reports a change of role, epoch or leader. */
  void role(RoleChange change);

  /**
   * Reports that this replica expects the given candidate to become the leader soon. This is only a
   * routing hint for callers, valid until the next call to {@link #role}. Safety does not depend on
   * it.
   */
  default void expectLeader(NodeId candidate) {}

  /**
   * Reads up to {@code bytesMax} bytes of a snapshot for a peer. The core receives the result as
   * {@link Event.SnapshotChunk}.
   */
  void readSnapshot(NodeId to, SnapshotRef snapshot, long offset, int bytesMax);

  /**
   * Writes a snapshot chunk that was received from a peer. The core receives the result as {@link
   * Event.SnapshotReceived}. Offset 0 restarts the transfer. The last chunk ends at {@link
   * SnapshotRef#sizeBytes()}.
   */
  void writeSnapshot(SnapshotRef snapshot, long offset, byte[] bytes);

  /**
   * Restores the state machine from a fully received snapshot. The core then receives {@link
   * Event.Applied} with the snapshot's slot. All entries up to that slot count as committed.
   */
  void install(SnapshotRef snapshot);

  /** Completes an {@link Event.Admin} request. A null {@code refusal} means success. */
  void adminDone(long requestId, @Nullable Refusal refusal);

  /**
   * Reports the current membership, so that the transport keeps connections to these members. The
   * configuration may be uncommitted, and is reverted if its entry is truncated.
   */
  default void members(Configuration inForce) {}

  /** Halts the replica because of a fault that is unsafe to work around. */
  void halt(String reason);

  /**
   * Excludes the replica from the group, but keeps its process running to report the reason. Use
   * this if the replica's files are intact but unsafe to use in this group, so that a restart would
   * not help. The exclusion is not persisted: the core must decide again after every start.
   *
   * @param reason one sentence with the problem and the fix
   */
  default void standAside(String reason) {
    halt(reason);
  }

  /**
   * Halts or excludes the replica, and shows the reason in its status. In comparison, {@link #halt}
   * reports {@link StopReason#UNEXPECTED_ERROR}, and {@link #standAside} reports {@link
   * StopReason#LOG_CONFLICT}.
   *
   * @param message the problem and the fix
   */
  default void stop(StopReason reason, String message) {
    if (reason.action() == StopReason.Action.EXCLUDE) {
      standAside(message);
    } else {
      halt(message);
    }
  }

  /** Records a diagnostic message. Use it for rare events only. */
  void trace(Trace trace);
}
