// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.batch.Batch;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogView;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.protocol.Trace;
import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.core.runtime.shared.PeerSender;
import io.quorate.core.runtime.shared.PendingReadRequest;
import io.quorate.core.runtime.shared.SharedState;
import io.quorate.core.runtime.storage.LogReader;
import io.quorate.core.runtime.storage.LogWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Routes protocol outputs to the components that execute them. Confined to the replica loop. */
public final class OutputDispatcher implements Effects {
  private final SharedState shared;
  final PendingRequests calls;
  final CommitPipeline commits;
  private final LogWriter writer;
  private final LogReader reader;
  private final PeerSender sender;
  private final Runnable onRole;

  private boolean written;
  private boolean read;
  private boolean roleChanged;
  private @Nullable NodeId expected;
  private volatile RoleChange role = new RoleChange(Role.FOLLOWER, 0, null, "starting");
  private volatile long lostEpoch = -1;

  public OutputDispatcher(SharedState shared, LogWriter writer, LogReader reader, Runnable onRole) {
    this.shared = shared;
    this.writer = writer;
    this.reader = reader;
    this.onRole = onRole;
    calls =
        new PendingRequests(
            shared.queue, shared.tasks, shared.limits.readTimeout(), shared.metrics);
    commits = new CommitPipeline(shared);
    sender = new PeerSender(shared);
  }

  /** Returns the last role change. Thread-safe. */
  public RoleChange role() {
    return role;
  }

  /**
   * Returns the last epoch in which this replica lost its leadership, or -1. An S3 leader may
   * resume that epoch after an outage, but its leader tasks must not. Thread-safe.
   */
  public long lostEpoch() {
    return lostEpoch;
  }

  /**
   * Returns the likely next leader, or null if the protocol has reported none since the last role
   * change.
   */
  @Nullable NodeId expectedLeader() {
    return expected;
  }

  boolean takeRoleChanged() {
    boolean changed = roleChanged;
    roleChanged = false;
    return changed;
  }

  /**
   * Flushes the messages, log writes and committed entries that were buffered during this iteration
   * of the replica loop.
   */
  public void flush(LogView log) {
    if (shared.halt.isHalted()) {
      return;
    }
    sender.flush();
    if (written) {
      written = false;
      writer.waker.wake();
    }
    if (read) {
      read = false;
      reader.waker.wake();
    }
    commits.enqueueCommitted(log);
  }

  @Override
  public void send(Outgoing message) {
    sender.enqueue(message);
  }

  @Override
  public void persist(DurableWrite write, List<Outgoing> releases) {
    writer.offer(write, releases);
    written = true;
  }

  @Override
  public void load(long loadId, long fromSlot, long throughSlot, int bytesMax) {
    reader.load(loadId, fromSlot, throughSlot, bytesMax);
    read = true;
  }

  @Override
  public void commit(long slot) {
    commits.commit(slot);
    shared.components.observer().onCommit(slot);
  }

  @Override
  public void proposed(Proposal proposal, Entry entry) {
    commits.onProposed(entry.slot(), (Batch) proposal);
  }

  @Override
  public void notCommitted(long fromSlot, Refusal refusal) {
    commits.onNotCommitted(fromSlot, refusal);
  }

  @Override
  public void object(long requestId, ObjectRequest request, long timeoutNanos) {
    shared
        .storage
        .objects()
        .submit(
            request,
            timeoutNanos,
            result -> shared.queue.report(new Event.ObjectDone(requestId, result)));
  }

  @Override
  public void reject(Proposal proposal, Refusal refusal) {
    commits.reject((Batch) proposal, refusal);
  }

  @Override
  public void answer(long readId, long slot) {
    answer(readId, slot, PendingReadRequest.NO_EXPIRY);
  }

  @Override
  public void answer(long readId, long slot, long freshUntilNanos) {
    long maxEpoch = role.role() == Role.LEADER ? role.epoch() : PendingReadRequest.ANY_EPOCH;
    calls.answerReads(readId, slot, freshUntilNanos, maxEpoch);
  }

  @Override
  public void rejectRead(long readId, Refusal refusal) {
    calls.rejectReads(readId, refusal);
  }

  @Override
  public void role(RoleChange change) {
    boolean deposed =
        role.role() == Role.LEADER
            && (change.role() != Role.LEADER || change.epoch() != role.epoch());
    if (deposed) {
      lostEpoch = role.epoch();
    }
    commits.resetDuplicateDetection();
    role = change;
    expected = null;
    roleChanged = true;
    shared.components.observer().onRole(change);
    onRole.run();
    if (deposed) {
      commits.abandonProposed(
          change.leader(), "leadership was lost while waiting for the command to be committed");
    }
  }

  @Override
  public void expectLeader(NodeId candidate) {
    expected = candidate;
  }

  @Override
  public void readSnapshot(NodeId to, SnapshotRef snapshot, long offset, int bytesMax) {
    reader.readChunk(to, snapshot, offset, bytesMax);
    read = true;
  }

  @Override
  public void writeSnapshot(SnapshotRef snapshot, long offset, byte[] bytes) {
    reader.writeChunk(snapshot, offset, bytes);
    read = true;
  }

  @Override
  public void install(SnapshotRef snapshot) {
    commits.install(snapshot);
  }

  @Override
  public void adminDone(long requestId, @Nullable Refusal refusal) {
    calls.completeAdmin(requestId, role.epoch(), refusal);
  }

  @Override
  public void members(Configuration inForce) {
    shared.group.setLatestConfiguration(inForce);
  }

  /**
   * Returns the core's deadline, unless its timers are {@linkplain MembershipTracker#mustNotTimeOut
   * suspended}.
   */
  long deadlineNanos(ReplicaCore core) {
    return shared.group.mustNotTimeOut(core.log().lastSlot())
        ? Long.MAX_VALUE
        : core.deadlineNanos();
  }

  @Override
  public void halt(String reason) {
    stop(StopReason.UNEXPECTED_ERROR, reason);
  }

  @Override
  public void standAside(String reason) {
    stop(StopReason.LOG_CONFLICT, reason);
  }

  @Override
  public void stop(StopReason reason, String message) {
    shared.halt.stop(reason, message);
  }

  @Override
  public void trace(Trace trace) {
    shared.components.observer().onTrace(trace);
  }

  boolean isWriterBacklogged() {
    return writer.isBacklogged();
  }
}
