// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.protocol.Trace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Forwards protocol outputs and reports the relevant ones to the observer. */
final class ProtocolOutputInterceptor implements Effects {
  private final Effects out;
  private final CoreObserver observer;

  ProtocolOutputInterceptor(Effects out, CoreObserver observer) {
    this.out = out;
    this.observer = observer;
  }

  @Override
  public void send(Outgoing message) {
    out.send(message);
  }

  @Override
  public void persist(DurableWrite write, List<Outgoing> releases) {
    observer.onPersist(write);
    out.persist(write, releases);
  }

  @Override
  public void load(long loadId, long fromSlot, long throughSlot, int bytesMax) {
    observer.count("log.read back");
    out.load(loadId, fromSlot, throughSlot, bytesMax);
  }

  @Override
  public void commit(long slot) {
    observer.onCommit(slot);
    out.commit(slot);
  }

  @Override
  public void proposed(Proposal proposal, Entry entry) {
    observer.onPropose(entry);
    out.proposed(proposal, entry);
  }

  @Override
  public void notCommitted(long fromSlot, Refusal reason) {
    observer.count("proposal.not committed");
    observer.onNotCommitted(fromSlot);
    out.notCommitted(fromSlot, reason);
  }

  @Override
  public void object(long requestId, ObjectRequest request, long timeoutNanos) {
    out.object(requestId, request, timeoutNanos);
  }

  @Override
  public void reject(Proposal proposal, Refusal reason) {
    observer.count("proposal.refused " + reason.code());
    out.reject(proposal, reason);
  }

  @Override
  public void answer(long readId, long slot) {
    out.answer(readId, slot);
  }

  @Override
  public void answer(long readId, long slot, long freshUntilNanos) {
    out.answer(readId, slot, freshUntilNanos);
  }

  @Override
  public void rejectRead(long readId, Refusal reason) {
    observer.count("read.refused " + reason.code());
    out.rejectRead(readId, reason);
  }

  @Override
  public void role(RoleChange change) {
    observer.onRoleChange(change);
    out.role(change);
  }

  @Override
  public void expectLeader(NodeId candidate) {
    out.expectLeader(candidate);
  }

  @Override
  public void readSnapshot(NodeId to, SnapshotRef snapshot, long offset, int bytesMax) {
    observer.count("snapshot.chunk read");
    out.readSnapshot(to, snapshot, offset, bytesMax);
  }

  @Override
  public void writeSnapshot(SnapshotRef snapshot, long offset, byte[] bytes) {
    observer.count("snapshot.chunk written");
    out.writeSnapshot(snapshot, offset, bytes);
  }

  @Override
  public void install(SnapshotRef snapshot) {
    observer.onSnapshotInstall(snapshot);
    out.install(snapshot);
  }

  @Override
  public void adminDone(long requestId, @Nullable Refusal reason) {
    observer.count(reason == null ? "admin.done" : "admin.refused " + reason.code());
    out.adminDone(requestId, reason);
  }

  @Override
  public void members(Configuration inForce) {
    observer.onConfiguration(inForce);
    out.members(inForce);
  }

  @Override
  public void halt(String reason) {
    observer.onHalt(reason);
    out.halt(reason);
  }

  @Override
  public void standAside(String reason) {
    observer.onHalt(reason);
    out.standAside(reason);
  }

  @Override
  public void stop(StopReason reason, String message) {
    observer.onHalt(message);
    out.stop(reason, message);
  }

  @Override
  public void trace(Trace trace) {
    observer.onTrace(trace);
    out.trace(trace);
  }
}
