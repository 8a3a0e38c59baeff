// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.model;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.fixture.LogRefinementChecker;
import io.quorate.sim.refinement.ImmutableLog;
import io.quorate.sim.refinement.StepOutputRecorder;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.model.VsrSpecification.Replica;
import io.quorate.vsr.protocol.log.Superblock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maps each step of a simulated replica to actions of the specification. */
final class VsrRefinementMapping extends LogRefinementChecker<VsrSpecification> {

  VsrRefinementMapping() {
    super(empty -> new VsrSpecification(empty, empty.members().voters().size()));
  }

  @Override
  protected void restart(NodeId node, DurableState found) {
    ImmutableLog durable = disk(node).durable();
    byte[] bytes = found.hardState();
    Superblock block = bytes == null ? Superblock.NONE : Superblock.decode(bytes);
    ImmutableLog named = fullLog(block.target(), durable);
    specification.restart(node, block.view(), block.lastNormalView(), named, durable);
    SnapshotRef snapshot = found.snapshot();
    if (snapshot != null) {
      specification.installSnapshot(node, logs.of(snapshot.hash()));
    }
  }

  /**
   * Returns the log that the replica is still fetching ({@code target}) if it extends past the
   * stored log, and the stored log otherwise.
   */
  private ImmutableLog fullLog(@Nullable LogSummary target, ImmutableLog here) {
    return target == null || target.op() <= here.slot()
        ? here
        : logs.endingAt(target.op(), target.lastView());
  }

  @Override
  public void onStep(
      NodeId node, @Nullable Event event, StepOutputRecorder outputs, ReplicaStatus after) {
    Replica replica = specification.replica(node);
    if (event instanceof Event.Persisted persisted) {
      disk(node).onPersisted(persisted.token());
      specification.onPersisted(node, disk(node).durable());
    }
    for (DurableWrite write : outputs.writes()) {
      changeView(node, write);
    }
    // A DoViewChange describes the log as it was when the replica entered the view, so check it
    // before applying this step's other changes.
    outputs.sent().forEach(each -> offer(node, each.message(), disk(node).durable()));
    outputs.released().forEach(each -> offer(node, each.message(), replica.here));
    if (event instanceof Event.Received received) {
      onReceive(node, received.from(), received.message());
    }
    for (DurableWrite write : outputs.writes()) {
      install(node, write);
    }
    if (outputs.leaderEpoch() > 0 && outputs.leaderEpoch() == replica.view && !replica.isLeader) {
      specification.lead(node);
    }
    if (replica.isLeader && outputs.committed() > replica.commit) {
      // Advance the commit-number first, because ops prepared in the same step may depend on it.
      specification.advanceCommit(node, outputs.committed());
    }
    outputs.writes().forEach(write -> mapWrite(node, write));
    if (outputs.committed() > replica.commit) {
      specification.onCommit(node, outputs.committed());
    }
    if (after.role() != Role.LEADER) {
      specification.stepDown(node);
    }
    outputs.sent().forEach(each -> onSend(node, each.message(), disk(node).durable()));
    outputs.released().forEach(each -> onSend(node, each.message(), disk(node).last()));
    compare(after, replica.view, replica.here, replica.commit, replica.isLeader);
  }

  private void onReceive(NodeId node, NodeId from, ProtocolMessage message) {
    switch (message) {
      case DoViewChange offer -> specification.receiveDoViewChange(node, from, offer);
      case PrepareOk ok -> specification.receiveAck(node, from, ok.view(), ok.op());
      case CommitOk ok -> specification.receiveAck(node, from, ok.view(), ok.op());
      default -> {}
    }
  }

  private void changeView(NodeId node, DurableWrite write) {
    byte[] bytes = write.hardState();
    if (bytes != null && Superblock.decode(bytes).view() > specification.replica(node).view) {
      specification.enter(node, Superblock.decode(bytes).view());
    }
  }

  /** Installs the view's log in the model if this write advances the last normal view. */
  private void install(NodeId node, DurableWrite write) {
    Replica replica = specification.replica(node);
    byte[] bytes = write.hardState();
    Superblock block = bytes == null ? Superblock.NONE : Superblock.decode(bytes);
    if (block.lastNormalView() <= replica.lastNormal) {
      return;
    }
    mapSnapshotInstall(node, write);
    ImmutableLog named = fullLog(block.target(), logs.applyWrite(replica.here, write));
    if (specification.ledger(replica.view) == null) {
      specification.choose(node, named, offer(replica));
    } else {
      specification.onStartView(node, named);
    }
  }

  /** Returns the DoViewChange message that describes the replica's own log. */
  private static DoViewChange offer(Replica replica) {
    ImmutableLog log = replica.log;
    List<LogSummary.Run> runs = new ArrayList<>();
    for (ImmutableLog at = log; at != null && at.slot() > 0; at = at.parent()) {
      if (!runs.isEmpty() && runs.getFirst().view() == at.epoch()) {
        runs.removeFirst();
      }
      runs.addFirst(new LogSummary.Run(at.slot(), at.epoch()));
    }
    return new DoViewChange(
        replica.view,
        replica.lastNormal,
        replica.commit,
        new LogSummary(0, 0, runs, log.slot(), log.hash()),
        replica.here.slot(),
        List.of(),
        List.of());
  }

  private void mapSnapshotInstall(NodeId node, DurableWrite write) {
    LogBase base = write.base();
    if (base != null && base.slot() > specification.replica(node).commit) {
      specification.installSnapshot(node, logs.of(base.hash()));
    }
  }

  private void mapWrite(NodeId node, DurableWrite write) {
    Replica replica = specification.replica(node);
    mapSnapshotInstall(node, write);
    ImmutableLog here = logs.applyWrite(replica.here, write);
    if (!here.equals(replica.here) && replica.isLeader) {
      specification.onSubmitted(node, here);
    } else if (!here.equals(replica.here) && replica.completingLog) {
      specification.fetch(node, here);
    } else if (!here.equals(replica.here)) {
      specification.onPrepare(node, here);
    }
    disk(node).write(write, here);
  }

  private void offer(NodeId node, ProtocolMessage message, ImmutableLog onDisk) {
    if (message instanceof DoViewChange offer) {
      specification.offer(node, offer, onDisk);
    }
  }

  private void onSend(NodeId node, ProtocolMessage message, ImmutableLog onDisk) {
    switch (message) {
      case PrepareOk ok -> specification.acknowledge(node, ok.op(), onDisk);
      case CommitOk ok -> specification.acknowledge(node, ok.op(), onDisk);
      default -> {}
    }
  }
}
