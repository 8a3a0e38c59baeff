// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.SnapshotRef;
import java.util.List;

/**
 * An input to a replica's protocol state machine, such as a message, a timeout or the completion of
 * an I/O operation.
 */
public sealed interface Event {

  /** The deadline returned by {@link ReplicaCore#deadlineNanos()} has been reached. */
  record Tick() implements Event {
    /** The shared instance. */
    public static final Tick INSTANCE = new Tick();
  }

  /** A message arrived. It may be delayed, duplicated or from another epoch. */
  record Received(NodeId from, ProtocolMessage message) implements Event {}

  /**
   * The connection to a peer was lost. The kernel reports this immediately if the peer's process
   * dies. The event is only a hint that the peer has failed: connections to healthy peers also
   * break, and a machine that loses power does not close its connections.
   */
  record Disconnected(NodeId peer) implements Event {}

  /**
   * A batch of commands is ready to be proposed. The protocol must respond with {@link
   * Effects#proposed} or {@link Effects#reject}.
   */
  record Submitted(Proposal proposal) implements Event {}

  /**
   * A batch of reads with the same consistency level has arrived. The level is never {@link
   * ReadConsistency.Local}. The core responds with {@link Effects#answer} or {@link
   * Effects#rejectRead}.
   */
  record ReadRequested(long readId, ReadConsistency consistency) implements Event {}

  /** Every {@link Effects#persist} up to and including {@code token} is durable. */
  record Persisted(long token) implements Event {}

  /**
   * The result of {@link Effects#load}: consecutive entries, starting at the requested slot. The
   * list is empty if the entries are no longer in the log or the first one is damaged. In the
   * latter case, {@link Damaged} is delivered first.
   */
  record Loaded(long loadId, List<Entry> entries) implements Event {}

  /**
   * Damaged entries were found after startup, while reading for a peer, applying or scrubbing. The
   * list may repeat earlier reports, and may include slots that have since been truncated, repaired
   * or compacted. If a log read found the damage, this event is delivered before the read's {@link
   * Loaded} result.
   *
   * <p>Only protocols that support repair receive it (see {@code Backend}). With other protocols,
   * the replica halts.
   */
  record Damaged(List<FaultySlot> slots) implements Event {}

  /** The state machine has applied everything up to {@code slot}. */
  record Applied(long slot) implements Event {}

  /** A local snapshot is complete and durable, so the entries that it covers can be compacted. */
  record SnapshotSaved(SnapshotRef snapshot) implements Event {}

  /** A snapshot chunk was read for a peer. It is empty if the snapshot no longer exists. */
  record SnapshotChunk(NodeId to, SnapshotRef snapshot, long offset, byte[] bytes)
      implements Event {}

  /**
   * A snapshot chunk from a peer was written.
   *
   * @param nextOffset the offset of the next chunk, or 0 to restart the transfer
   * @param complete whether the whole snapshot is now verified and durable
   */
  record SnapshotReceived(SnapshotRef snapshot, long nextOffset, boolean complete)
      implements Event {}

  /** A request made with {@link Effects#object} has completed. */
  record ObjectDone(long requestId, ObjectResult result) implements Event {}

  /**
   * Free disk space fell below, or rose above, the amount reserved for the protocol's own writes.
   * While space is low, the runtime rejects commands and the protocol prefers a leader that has
   * space.
   */
  record Room(boolean enough) implements Event {}

  /** An administrative request arrived. The core responds with {@link Effects#adminDone}. */
  record Admin(long requestId, AdminCommand command) implements Event {}
}
