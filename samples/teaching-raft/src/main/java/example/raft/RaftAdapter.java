// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.raft;

import example.host.Environment;
import example.host.MemoryLog;
import example.host.Protocol;
import example.raft.Message.AppendEntries;
import example.raft.Message.AppendReply;
import example.raft.Message.RequestVote;
import example.raft.Message.VoteReply;
import io.quorate.api.NodeId;
import io.quorate.api.statemachine.Codec;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches messages and encodes the persistent state, so that {@link Raft} has only the rules.
 */
final class RaftAdapter implements Protocol, Host {
  private static final Codec<HardState> HARD_STATE = Codec.of(HardState.class);

  record HardState(long term, @Nullable NodeId vote) {}

  private final Environment environment;
  private final Raft raft;

  RaftAdapter(Environment environment, MemoryLog log) {
    this.environment = environment;
    this.raft = new Raft(this, new Log(log));
  }

  @Override
  public void onStart(byte @Nullable [] saved) {
    HardState state = saved == null ? new HardState(0, null) : HARD_STATE.decode(saved);
    raft.onStart(state.term(), state.vote());
  }

  @Override
  public void onTimeout() {
    raft.onTimeout();
  }

  @Override
  public void onMessage(NodeId from, ProtocolMessage message) {
    switch ((Message) message) {
      case RequestVote request -> raft.onRequestVote(from, request);
      case VoteReply reply -> raft.onVoteReply(from, reply);
      case AppendEntries request -> raft.onAppendEntries(from, request);
      case AppendReply reply -> raft.onAppendReply(from, reply);
    }
  }

  @Override
  public void onNewEntry() {
    raft.onNewEntry();
  }

  @Override
  public Status status() {
    return new Status(raft.role, raft.currentTerm, raft.leader, raft.commitIndex);
  }

  @Override
  public NodeId self() {
    return environment.self();
  }

  @Override
  public List<NodeId> peers() {
    return environment.peers();
  }

  @Override
  public void send(NodeId to, Message message) {
    environment.send(to, message);
  }

  @Override
  public void persist(long currentTerm, @Nullable NodeId votedFor) {
    environment.persist(HARD_STATE.encode(new HardState(currentTerm, votedFor)));
  }

  @Override
  public void setTimer(long millis) {
    environment.setTimer(millis);
  }

  @Override
  public RandomGenerator random() {
    return environment.random();
  }
}
