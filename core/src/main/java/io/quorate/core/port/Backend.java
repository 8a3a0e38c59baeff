// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.NodeId;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import java.time.Duration;

/**
 * A consensus protocol implementation. It creates the protocol state machine of each replica and
 * provides the codec for their messages.
 */
public interface Backend {

  /** Returns the name used in the configuration, such as {@code raft}. */
  String name();

  /**
   * A protocol's requirements on the runtime.
   *
   * @param objects whether the log is kept in an object store
   * @param batchBytesMax the maximum batch size, or 0 for the runtime's limit
   * @param batchCommandsMax the maximum number of commands per batch, or 0 for the runtime's limit
   * @param snapshotEverySlots the maximum number of slots between snapshots, regardless of entry
   *     size. For a large state, {@code snapshot.max-interval-factor} raises it
   * @param checkpointsInLog whether all replicas take snapshots at the same slots, which the leader
   *     marks in the log; otherwise each replica decides by how much it has applied
   */
  record Needs(
      boolean objects,
      int batchBytesMax,
      int batchCommandsMax,
      long snapshotEverySlots,
      boolean checkpointsInLog) {
    /** The requirements of a protocol that uses the runtime's defaults. */
    public static final Needs NONE = new Needs(false, 0, 0, Long.MAX_VALUE, false);

    /**
     * The requirements of a protocol in which the leader logs checkpoints, so that all replicas
     * take snapshots at the same slots.
     */
    public static final Needs CHECKPOINTS = new Needs(false, 0, 0, Long.MAX_VALUE, true);
  }

  /** Returns the protocol's requirements on the runtime. */
  default Needs needs() {
    return Needs.NONE;
  }

  /**
   * Returns true if the protocol repairs damaged entries from other replicas. Otherwise a replica
   * with a damaged entry refuses to start, or halts if it is already running.
   */
  default boolean repairs() {
    return false;
  }

  /**
   * Returns how many of the given number of voters must be running to elect a leader and commit
   * commands. The default is a majority, or one if the log is in an object store.
   */
  default int votersNeeded(int voters) {
    return needs().objects() ? 1 : voters / 2 + 1;
  }

  /** Returns how far a wall clock may be off, in either direction, and still count as correct. */
  default Duration clockTolerance() {
    return Duration.ofMillis(500);
  }

  /** Thrown if the protocol cannot perform the requested recovery. */
  final class CannotRecover extends Exception {
    private static final long serialVersionUID = 1L;

    /** Returns the exception for a surviving replica whose log may be incomplete or outdated. */
    public static CannotRecover whileRecovering(NodeId self) {
      return new CannotRecover(
          self
              + " has lost data and has not finished recovering it, so its log cannot be"
              + " trusted. Choose another surviving replica, or restore a backup");
    }

    /** Returns the exception for a group that is too small to recover a lost disk. */
    public static CannotRecover tooFewPeers(int needed, int members) {
      return new CannotRecover(
          "recovering a lost disk requires "
              + needed
              + " other healthy replicas, but a group of size "
              + members
              + " has only "
              + (members - 1)
              + ". If the group has more voters, list them in quorate.members. Otherwise see"
              + " 'Lost majority' in docs/operating/recovery.md");
    }

    /**
     * Creates an exception. The message should explain why recovery is impossible and what the
     * operator can do instead.
     */
    public CannotRecover(String message) {
      super(message);
    }
  }

  /**
   * Returns the initial hard state for a replica whose disk was lost. It distinguishes the replica
   * from a new one, because the replica may have cast votes or acknowledged entries that it no
   * longer remembers.
   *
   * @param members the number of members in the group
   * @throws CannotRecover if the protocol cannot recover such a replica
   */
  default byte[] afterLostDisk(int members) throws CannotRecover {
    throw new CannotRecover(
        "the " + name() + " backend does not support recovery from a lost disk");
  }

  /**
   * Returns the initial hard state for a replica restored from a backup. Its log starts after the
   * backup's snapshot and continues in epochs above {@code epoch}.
   *
   * @param base the last position that the snapshot covers, which is the same for all members
   * @throws CannotRecover if the protocol keeps no such state on the replica's disk
   */
  default byte[] afterRestore(LogBase base, long epoch) throws CannotRecover {
    throw new CannotRecover("the " + name() + " backend does not support restoring a backup");
  }

  /**
   * The state with which a replica restarts as the only member of its group after a forced
   * recovery.
   *
   * @param configuration the entry to append, which makes the replica the only member
   * @param hardState the hard state to write with that entry
   */
  record Alone(Entry configuration, byte[] hardState) {}

  /**
   * Turns a surviving replica into a single-member group that keeps the replica's whole log,
   * committed or not.
   *
   * @param found the state recovered from the replica's disk
   * @param epoch the highest epoch that the lost members may have used. The group must use only
   *     higher ones, so that epochs remain valid fencing tokens
   * @throws CannotRecover if the protocol needs no forced recovery, or the log is incomplete
   */
  default Alone alone(NodeId self, DurableState found, long epoch) throws CannotRecover {
    throw new CannotRecover(
        "the "
            + name()
            + " backend does not need forced recovery, because it does not depend on a majority"
            + " of replicas. Start any replica instead");
  }

  /**
   * Returns the epoch by which the logs of surviving replicas are compared before a forced
   * recovery. The stored entries must include everything that was committed in earlier epochs.
   *
   * <p>The default is the epoch in which the last entry was created. Do not return an epoch that
   * the replica has only voted in, or whose log it is still fetching: unlike an election, a forced
   * recovery cannot get the missing entries from another replica.
   */
  default long logEpoch(DurableState found) {
    return found.head().epoch();
  }

  /** Creates the protocol state machine for one replica. */
  ReplicaCore core(Seat seat);

  /** Returns the thread-safe codec for the protocol's messages. */
  MessageCodec codec();
}
