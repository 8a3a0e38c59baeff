// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.backend;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.Memory;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.codec.PaxosCodec;
import io.quorate.paxos.protocol.PaxosReplica;
import io.quorate.paxos.protocol.log.HardState;
import java.util.List;

/** The Paxos backend. All replicas that it creates share one {@code PaxosConfig}. Thread-safe. */
public final class PaxosBackend implements Backend {
  private final PaxosConfig config;
  private final MessageCodec codec = new PaxosCodec();

  /** Creates a backend whose replicas use the given settings. */
  public PaxosBackend(PaxosConfig config) {
    this.config = config;
  }

  @Override
  public String name() {
    return "paxos";
  }

  @Override
  public Needs needs() {
    return Needs.CHECKPOINTS;
  }

  @Override
  public ReplicaCore core(Seat seat) {
    return new PaxosReplica(seat, config);
  }

  @Override
  public boolean repairs() {
    return true;
  }

  /**
   * Returns the hard state for a replica that has lost its disk. The other replicas must form a
   * quorum for both phases, because the recovering replica does not count toward any quorum until
   * it has recovered.
   */
  @Override
  public byte[] afterLostDisk(int members) throws CannotRecover {
    int needed = votersNeeded(members);
    if (needed > members - 1) {
      throw CannotRecover.tooFewPeers(needed, members);
    }
    return HardState.LOST.encode();
  }

  @Override
  public int votersNeeded(int voters) {
    int majority = voters / 2 + 1;
    int phase2Size =
        config.acceptQuorum() == 0 ? majority : Math.min(config.acceptQuorum(), voters);
    return Math.max(phase2Size, Math.max(majority, voters - phase2Size + 1));
  }

  @Override
  public byte[] afterRestore(LogBase base, long epoch) {
    return new HardState(epoch, null, Memory.WHOLE, List.of(), List.of()).encode();
  }

  /**
   * Returns the state that makes this replica the only member of its group, as if it had won a new
   * ballot with only its own promise.
   */
  @Override
  public Alone alone(NodeId self, DurableState durable, long epoch) throws CannotRecover {
    byte[] hardState = durable.hardState();
    if (hardState != null && !HardState.decode(hardState).dataLossState().isWhole()) {
      throw CannotRecover.whileRecovering(self);
    }
    long promised = hardState == null ? 0 : HardState.decode(hardState).promised();
    long ballot = Math.max(epoch, Math.max(promised, durable.head().epoch())) + 1;
    Configuration singleVoter = Configuration.ofVoters(List.of(self));
    return new Alone(
        durable.head().configure(ballot, singleVoter.encode()),
        new HardState(ballot, self, Memory.WHOLE, List.of(), List.of()).encode());
  }

  @Override
  public MessageCodec codec() {
    return codec;
  }
}
