// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.backend;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.LogBase;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.codec.RaftCodec;
import io.quorate.raft.protocol.RaftReplica;
import io.quorate.raft.protocol.log.HardState;
import java.util.List;

/** The Raft backend. All replicas that it creates share one {@code RaftConfig}. Thread-safe. */
public final class RaftBackend implements Backend {
  private final RaftConfig config;
  private final MessageCodec codec = new RaftCodec();

  /** Creates a backend whose replicas use the given settings. */
  public RaftBackend(RaftConfig config) {
    this.config = config;
  }

  @Override
  public String name() {
    return "raft";
  }

  @Override
  public Needs needs() {
    return Needs.CHECKPOINTS;
  }

  @Override
  public boolean repairs() {
    return true;
  }

  @Override
  public ReplicaCore core(Seat seat) {
    return new RaftReplica(seat, config);
  }

  @Override
  public byte[] afterLostDisk(int members) throws CannotRecover {
    if (members < 3) {
      throw new CannotRecover(
          "recovering a lost disk requires the other replicas to form a majority, which"
              + " is impossible in a group of size "
              + members
              + ". If the group has more voters, list them in quorate.members. Otherwise see"
              + " 'Lost majority' in docs/operating/recovery.md");
    }
    return HardState.LOST.encode();
  }

  @Override
  public byte[] afterRestore(LogBase base, long epoch) {
    return new HardState(epoch, null).encode();
  }

  /**
   * Returns the state that makes this replica the only member of its group, as if it had elected
   * itself in a new term.
   */
  @Override
  public Alone alone(NodeId self, DurableState durable, long epoch) throws CannotRecover {
    byte[] hardState = durable.hardState();
    if (hardState != null && !HardState.decode(hardState).dataLossState().isWhole()) {
      throw CannotRecover.whileRecovering(self);
    }
    long storedTerm = hardState == null ? 0 : HardState.decode(hardState).term();
    long term = Math.max(epoch, Math.max(storedTerm, durable.head().epoch())) + 1;
    Configuration singleVoter = Configuration.ofVoters(List.of(self));
    return new Alone(
        durable.head().configure(term, singleVoter.encode()), new HardState(term, self).encode());
  }

  @Override
  public MessageCodec codec() {
    return codec;
  }
}
