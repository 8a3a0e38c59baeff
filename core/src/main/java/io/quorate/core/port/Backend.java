// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.NodeId;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import java.util.List;

/** One consensus protocol: makes its cores, and knows its messages as bytes. */
public interface Backend {

  /** Name in the configuration, such as {@code raft}. */
  String name();

  /**
   * What a protocol needs of the runtime around its cores.
   *
   * @param objects whether they keep their log in an object store
   * @param batchBytesMax largest slab that suits it; 0: the runtime's own
   * @param batchCommandsMax most commands in a slab that suit it; 0: the runtime's own
   * @param snapshotEverySlots slots of log between two snapshots at most, however small they are
   * @param checkpointsInLog whether all replicas take their snapshots at the same slots, which the
   *     leader names through the log; otherwise each takes its own when it has applied enough
   */
  record Needs(
      boolean objects,
      int batchBytesMax,
      int batchCommandsMax,
      long snapshotEverySlots,
      boolean checkpointsInLog) {
    /** Nothing in particular. */
    public static final Needs NONE = new Needs(false, 0, 0, Long.MAX_VALUE, false);

    /** Checkpoints through the log, and nothing else in particular. */
    public static final Needs CHECKPOINTS = new Needs(false, 0, 0, Long.MAX_VALUE, true);
  }

  /** What the protocol needs of the runtime. */
  default Needs needs() {
    return Needs.NONE;
  }

  /**
   * Whether its cores mend damaged entries from other replicas. If not, a replica whose log has any
   * does not start, and one that meets any halts.
   */
  default boolean repairs() {
    return false;
  }

  /** A replica of this protocol cannot recover without its disk; says why, and what to do. */
  final class CannotRecover extends Exception {
    private static final long serialVersionUID = 1L;

    /** Returns the refusal for a survivor whose log may be incomplete or outdated. */
    public static CannotRecover whileRecovering(NodeId self) {
      return new CannotRecover(
          self
              + " has lost data and has not finished recovering it, so its log cannot be trusted:"
              + " choose another survivor, or restore a backup");
    }

    /** Says in one sentence why not, and what to do instead. */
    public CannotRecover(String message) {
      super(message);
    }
  }

  /**
   * What a replica must find as its hard state on an empty disk so that it does not pass for a new
   * one: its disk was lost, and it may have promised what it no longer knows.
   *
   * @param members how many the group has
   * @throws CannotRecover if the protocol has no way back for such a replica
   */
  default byte[] afterLostDisk(int members) throws CannotRecover {
    throw new CannotRecover(
        "backend = " + name() + " cannot bring back a replica whose disk is lost");
  }

  /**
   * What a replica must find as its hard state on a disk that was made from a backup: its log
   * begins behind the snapshot there, and goes on in epochs above {@code epoch}.
   *
   * @param base the end of what the snapshot includes; the same for all members
   * @throws CannotRecover if the protocol keeps nothing of the kind on a replica's disk
   */
  default byte[] afterRestore(LogBase base, long epoch) throws CannotRecover {
    throw new CannotRecover("backend = " + name() + " cannot begin with a backup");
  }

  /**
   * How the log of a replica goes on when all others are given up.
   *
   * @param configuration the entry after the last one: from there on it is the only member
   * @param hardState what it must find with it
   */
  record Alone(Entry configuration, byte[] hardState) {}

  /**
   * Makes a group of one of what a replica has, whatever of it is known to be committed.
   *
   * @param found all that is on its disk
   * @throws CannotRecover if the protocol needs no such thing, or the log is not whole
   */
  default Alone alone(NodeId self, DurableState found) throws CannotRecover {
    throw new CannotRecover(
        "backend = " + name() + " needs no majority of replicas: start any of them");
  }

  /**
   * Like {@link #alone(NodeId, DurableState)}, but the group continues in epochs above {@code
   * epoch}, which the lost members may have reached. The default ignores {@code epoch}: override it
   * if epochs are to be fencing tokens across a forced recovery.
   */
  default Alone alone(NodeId self, DurableState found, long epoch) throws CannotRecover {
    return alone(self, found);
  }

  /**
   * The members of the group, ascending, as the log names them.
   *
   * @param configuration body of the last configuration entry; empty if there is none
   * @return empty if that does not say
   */
  default List<NodeId> members(byte[] configuration) {
    return List.of();
  }

  /** Makes the core of one replica. */
  ReplicaCore core(Seat seat);

  /** The protocol's messages as bytes; safe for use by several threads. */
  MessageCodec codec();
}
