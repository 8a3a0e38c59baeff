// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.model;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.VoteReply;
import io.quorate.raft.model.RaftSpecification.Replica;
import io.quorate.raft.protocol.log.HardState;
import io.quorate.sim.fixture.LogRefinementChecker;
import io.quorate.sim.refinement.ImmutableLog;
import io.quorate.sim.refinement.StepOutputRecorder;
import org.jspecify.annotations.Nullable;

/** Maps each step of a simulated replica to actions of the specification. */
final class RaftRefinementMapping extends LogRefinementChecker<RaftSpecification> {

  RaftRefinementMapping() {
    super(RaftSpecification::new);
  }

  @Override
  protected void restart(NodeId node, DurableState found) {
    byte[] bytes = found.hardState();
    HardState state = bytes == null ? HardState.NONE : HardState.decode(bytes);
    specification.restart(node, state.term(), state.votedFor(), disk(node).durable());
    SnapshotRef snapshot = found.snapshot();
    if (snapshot != null) {
      specification.installSnapshot(node, logs.of(snapshot.hash()));
    }
  }

  @Override
  public void onStep(
      NodeId node, @Nullable Event event, StepOutputRecorder outputs, ReplicaStatus after) {
    if (event != null) {
      onInput(node, event);
    }
    mapElection(node, outputs);
    Replica replica = specification.replica(node);
    if (outputs.leaderEpoch() > 0 && outputs.leaderEpoch() == replica.term && !replica.isLeader) {
      specification.lead(node);
    }
    if (replica.isLeader && outputs.committed() > replica.commit) {
      // Advance the commit slot first, because entries appended in the same step may depend on it.
      specification.advanceCommit(node, outputs.committed());
    }
    outputs.writes().forEach(write -> mapWrite(node, write));
    if (outputs.committed() > replica.commit) {
      specification.learnCommit(node, outputs.committed());
    }
    if (after.role() != Role.LEADER) {
      specification.stepDown(node);
    }
    outputs.sent().forEach(message -> onSend(node, message, disk(node).durable()));
    outputs.released().forEach(message -> onSend(node, message, disk(node).last()));
    compare(after, replica.term, replica.log, replica.commit, replica.isLeader);
  }

  private void onInput(NodeId node, Event event) {
    if (event instanceof Event.Received received) {
      if (received.message() instanceof VoteReply reply && reply.granted()) {
        specification.receiveVote(node, received.from(), reply.term());
      } else if (received.message() instanceof AppendOk ok) {
        specification.receiveAck(node, received.from(), ok.term(), ok.match());
      }
    } else if (event instanceof Event.Persisted persisted) {
      disk(node).onPersisted(persisted.token());
      specification.onPersisted(node, disk(node).durable());
    }
  }

  private void mapElection(NodeId node, StepOutputRecorder outputs) {
    Replica replica = specification.replica(node);
    for (DurableWrite write : outputs.writes()) {
      byte[] bytes = write.hardState();
      HardState state = bytes == null ? null : HardState.decode(bytes);
      if (state == null) {
        continue;
      }
      NodeId vote = state.votedFor();
      if (state.term() > replica.term && node.equals(vote)) {
        specification.startVote(node, state.term());
      } else if (state.term() > replica.term) {
        specification.enterTerm(node, state.term());
      }
      if (vote != null && !vote.equals(replica.vote)) {
        specification.onRequestVote(node, vote);
      }
    }
  }

  private void mapWrite(NodeId node, DurableWrite write) {
    Replica replica = specification.replica(node);
    LogBase base = write.base();
    if (base != null && base.slot() > replica.commit) {
      specification.installSnapshot(node, logs.of(base.hash()));
    }
    ImmutableLog log = logs.applyWrite(replica.log, write);
    if (!log.equals(replica.log) && replica.isLeader) {
      specification.onSubmitted(node, log);
    } else if (!log.equals(replica.log)) {
      specification.onAppend(node, log);
    }
    disk(node).write(write, log);
  }

  private void onSend(NodeId node, Outgoing message, ImmutableLog onDisk) {
    if (message.message() instanceof AppendOk ok) {
      specification.acknowledge(node, ok.match(), onDisk);
    }
  }
}
