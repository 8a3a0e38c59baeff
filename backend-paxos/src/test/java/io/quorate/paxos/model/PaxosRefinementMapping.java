// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.model;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.model.PaxosSpecification.AcceptedValue;
import io.quorate.paxos.model.PaxosSpecification.Replica;
import io.quorate.paxos.protocol.log.HardState;
import io.quorate.sim.fixture.LogRefinementChecker;
import io.quorate.sim.refinement.ImmutableLog;
import io.quorate.sim.refinement.StepOutputRecorder;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Maps each step of a simulated replica to actions of the specification. */
final class PaxosRefinementMapping extends LogRefinementChecker<PaxosSpecification> {
  private final Map<NodeId, HardState> hardStates = new HashMap<>();

  PaxosRefinementMapping() {
    super(PaxosSpecification::new);
  }

  @Override
  protected void restart(NodeId node, DurableState found) {
    byte[] bytes = found.hardState();
    HardState state = bytes == null ? HardState.NONE : HardState.decode(bytes);
    hardStates.put(node, state);
    ImmutableLog log = disk(node).durable();
    SnapshotRef snapshot = found.snapshot();
    long commit = snapshot == null ? 0 : snapshot.slot();
    specification.restart(
        node, state.promised(), state.promisedTo(), log, acceptedValues(state, log, commit));
    if (snapshot != null) {
      specification.learn(node, logs.of(snapshot.hash()));
    }
  }

  @Override
  public void onStep(
      NodeId node, @Nullable Event event, StepOutputRecorder outputs, ReplicaStatus after) {
    if (event != null) {
      onInput(node, event);
    }
    Replica replica = specification.replica(node);
    ImmutableLog log = replica.log;
    HardState state = hardStates.getOrDefault(node, HardState.NONE);
    for (DurableWrite write : outputs.writes()) {
      log = logs.applyWrite(log, write);
      disk(node).write(write, log);
      byte[] bytes = write.hardState();
      state = bytes == null ? state : HardState.decode(bytes);
    }
    hardStates.put(node, state);
    if (after.role() != Role.LEADER) {
      specification.stepDown(node);
    }
    mapBallotChange(node, state, log, after.commitSlot());
    // A new leader may append an entry in the same step.
    if (after.role() == Role.LEADER && !replica.isLeader) {
      specification.lead(node);
    }
    if (replica.isLeader && !log.equals(replica.log)) {
      specification.onSubmitted(node, log);
    }
    specification.accept(
        node, log, acceptedValues(state, log, after.commitSlot()), after.commitSlot());
    if (after.commitSlot() > replica.commit) {
      mapCommit(node, log, after.commitSlot());
    }
    outputs.sent().forEach(message -> onSend(node, message, disk(node).durable()));
    outputs.released().forEach(message -> onSend(node, message, disk(node).last()));
    compare(after, replica.promised, replica.log, replica.commit, replica.isLeader);
  }

  private void onInput(NodeId node, Event event) {
    if (event instanceof Event.Received received) {
      if (received.message() instanceof Promise promise) {
        specification.receivePromise(node, received.from(), promise);
      } else if (received.message() instanceof Accepted response) {
        specification.receiveAccepted(node, received.from(), response);
      }
    } else if (event instanceof Event.Persisted persisted) {
      disk(node).onPersisted(persisted.token());
    }
  }

  private void mapBallotChange(NodeId node, HardState state, ImmutableLog log, long commit) {
    Replica replica = specification.replica(node);
    NodeId to = state.promisedTo();
    if (state.promised() > replica.promised && node.equals(to)) {
      specification.take(node, state.promised(), log, commit);
    } else if (state.promised() != replica.promised || (to != null && !to.equals(replica.to))) {
      specification.promise(node, state.promised(), to);
    }
  }

  private void mapCommit(NodeId node, ImmutableLog log, long commit) {
    Replica replica = specification.replica(node);
    if (replica.isLeader) {
      specification.count(node, commit, disk(node).durable());
    } else {
      specification.learn(node, log.upTo(commit));
    }
  }

  /** Returns an acceptor's votes after {@code commit}, including those buffered after a gap. */
  private SortedMap<Long, AcceptedValue> acceptedValues(
      HardState state, ImmutableLog log, long commit) {
    TreeMap<Long, AcceptedValue> accepted = new TreeMap<>();
    for (ImmutableLog entry = log; entry != null && entry.slot() > commit; entry = entry.parent()) {
      long in = log.epoch();
      for (HardState.AcceptedPrefix renewal : state.acceptedPrefixes()) {
        in = renewal.through() >= entry.slot() ? Math.max(in, renewal.ballot()) : in;
      }
      accepted.put(entry.slot(), new AcceptedValue(in, entry));
    }
    for (HardState.OutOfOrderEntry each : state.outOfOrderEntries()) {
      if (each.entry().slot() > commit) {
        AcceptedValue cast = new AcceptedValue(each.ballot(), logs.of(each.entry().hash()));
        accepted.merge(
            each.entry().slot(), cast, (one, other) -> one.ballot() > other.ballot() ? one : other);
      }
    }
    return accepted;
  }

  private void onSend(NodeId node, Outgoing message, ImmutableLog onDisk) {
    if (message.message() instanceof Prepare request) {
      specification.prepare(node, request);
    } else if (message.message() instanceof Promise promise) {
      specification.sendPromise(node, promise);
    } else if (message.message() instanceof Accepted accepted) {
      specification.acknowledge(node, accepted, onDisk);
    }
  }
}
