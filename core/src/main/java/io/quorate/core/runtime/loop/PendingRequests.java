// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import static java.util.Objects.requireNonNull;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.ApplyQueue.Task;
import io.quorate.core.runtime.shared.PendingReadRequest;
import io.quorate.core.runtime.shared.ReplicaEventQueue;
import io.quorate.core.runtime.shared.ReplicaEventQueue.AdminCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Submits reads and admin requests to the protocol, and tracks them until the protocol responds.
 * Confined to the replica loop.
 */
final class PendingRequests {
  private static final int READS_PER_TURN_MAX = 4096;

  private final ReplicaEventQueue queue;
  private final ApplyQueue apply;
  private final Duration readTimeout;
  private final ConsensusMetrics metrics;
  private final Map<Long, List<PendingReadRequest>> reads = new LinkedHashMap<>();
  private final Map<Long, AdminCall> adminCalls = new HashMap<>();

  /** Reads that are waiting for a leader to be elected. */
  private final List<PendingReadRequest> heldReads = new ArrayList<>();

  private long nextId = 1;
  private int adminsGathered;
  private int readsGathered;
  private long lastSlotAtRead;
  private AdminCommand.@Nullable TransferLeadership manualTransfer;

  PendingRequests(
      ReplicaEventQueue queue, ApplyQueue apply, Duration readTimeout, ConsensusMetrics metrics) {
    this.queue = queue;
    this.apply = apply;
    this.readTimeout = readTimeout;
    this.metrics = metrics;
  }

  /** See {@link ReplicaLoop#gather}. */
  void gather() {
    adminsGathered = queue.adminCalls.size();
    readsGathered = queue.reads.size();
  }

  /** Registers an admin request as pending, and returns the event to pass to the protocol. */
  Event add(AdminCall call) {
    long id = nextId++;
    adminCalls.put(id, call);
    return new Event.Admin(id, call.command());
  }

  /** Returns the event for a leadership transfer that no caller waits for. */
  Event transferLeadership(@Nullable NodeId target) {
    return add(new AdminCall(new AdminCommand.TransferLeadership(target), ReplyUtils.IGNORED, 0));
  }

  boolean hasAdminCalls() {
    return adminsGathered > 0;
  }

  void stepAdmin(ReplicaCore core, Now now, Effects out) {
    for (int left = adminsGathered; left > 0; left--) {
      AdminCall call = requireNonNull(queue.adminCalls.poll());
      core.step(add(call), now, out);
    }
  }

  /**
   * Submits the queued reads to the protocol, in one batch per consistency level. Returns true if
   * more reads are queued.
   */
  boolean stepReads(boolean held, ReplicaCore core, Now now, Effects out) {
    if (readsGathered == 0 && heldReads.isEmpty()) {
      return false;
    }
    Map<ReadConsistency, List<PendingReadRequest>> groups = new LinkedHashMap<>();
    if (!held && !heldReads.isEmpty()) {
      heldReads.forEach(call -> addToGroup(call, groups));
      heldReads.clear();
    }
    for (int left = Math.min(readsGathered, READS_PER_TURN_MAX); left > 0; left--) {
      PendingReadRequest call = requireNonNull(queue.reads.poll());
      if (held && !(call.consistency() instanceof ReadConsistency.Bounded)) {
        heldReads.add(call);
      } else {
        addToGroup(call, groups);
      }
    }
    lastSlotAtRead = core.log().lastSlot();
    groups.forEach((consistency, group) -> {
      metrics.readRounds().increment();
      long id = nextId++;
      reads.put(id, group);
      core.step(new Event.ReadRequested(id, consistency), now, out);
    });
    return readsGathered > READS_PER_TURN_MAX;
  }

  /** Starts a read without a caller, for which the leader sends heartbeats with its commit slot. */
  void requestCommitSlot(ReplicaCore core, Now now, Effects out) {
    core.step(new Event.ReadRequested(nextId++, ReadConsistency.LINEARIZABLE), now, out);
  }

  private static void addToGroup(
      PendingReadRequest call, Map<ReadConsistency, List<PendingReadRequest>> groups) {
    groups.computeIfAbsent(call.consistency(), mode -> new ArrayList<>()).add(call);
  }

  /**
   * Allows a batch of reads to be served once {@code slot} is applied, provided that happens before
   * {@code freshUntilNanos}, and before an entry of an epoch after {@code maxEpoch}.
   */
  void answerReads(long readId, long slot, long freshUntilNanos, long maxEpoch) {
    List<PendingReadRequest> group = reads.remove(readId);
    if (group == null) {
      return; // These reads have already timed out, or have no caller.
    }
    boolean leads = maxEpoch != PendingReadRequest.ANY_EPOCH;
    boolean awaitsLog =
        leads
            && slot < lastSlotAtRead
            && group.stream().anyMatch(PendingReadRequest::needsWholeLog);
    long minSlot = awaitsLog ? lastSlotAtRead : slot;
    apply.offer(
        new Task.Reads(
            group, new PendingReadRequest.Preconditions(minSlot, 0, freshUntilNanos, maxEpoch)));
  }

  void rejectReads(long readId, Refusal refusal) {
    List<PendingReadRequest> group = reads.remove(readId);
    if (group != null) {
      reject(group, refusal);
    }
  }

  void completeAdmin(long requestId, long epoch, @Nullable Refusal refusal) {
    AdminCall call = adminCalls.remove(requestId);
    if (call != null
        && call.command() instanceof AdminCommand.TransferLeadership transfer
        && !call.sink().equals(ReplyUtils.IGNORED) // Only internal requests use this sink.
        && (refusal == null || refusal.code() == RefusalCode.INDETERMINATE)) {
      manualTransfer = transfer;
    }
    if (call != null && refusal != null) {
      ReplyUtils.reject(call.sink(), call.tag(), refusal);
    } else if (call != null) {
      ReplyUtils.done(call.sink(), call.tag(), 0, epoch, new byte[0]);
    }
  }

  boolean hasPendingAdmin() {
    return !adminCalls.isEmpty();
  }

  /** Returns and clears the last manual leadership transfer that may have succeeded, if any. */
  AdminCommand.@Nullable TransferLeadership takeManualTransfer() {
    AdminCommand.TransferLeadership transfer = manualTransfer;
    manualTransfer = null;
    return transfer;
  }

  /** Rejects the reads that have timed out, and returns the next read deadline. */
  long expireReads(Now now) {
    while (!reads.isEmpty()) {
      Map.Entry<Long, List<PendingReadRequest>> oldest = reads.entrySet().iterator().next();
      long deadlineNanos = oldest.getValue().get(0).deadlineNanos();
      if (deadlineNanos > now.monotonicNanos()) {
        return deadlineNanos;
      }
      rejectReads(
          oldest.getKey(),
          Refusal.of(
              RefusalCode.NOT_READY,
              "leadership was not confirmed within " + readTimeout.toMillis() + " ms"));
    }
    return Long.MAX_VALUE;
  }

  /**
   * Fails all pending requests because the replica is stopping. Admin requests that were already
   * passed to the protocol fail as indeterminate, because the group may still complete them.
   */
  void rejectAll(Refusal refusal) {
    reject(heldReads, refusal);
    heldReads.clear();
    for (PendingReadRequest call = queue.reads.poll(); call != null; call = queue.reads.poll()) {
      reject(List.of(call), refusal);
    }
    for (AdminCall call = queue.adminCalls.poll(); call != null; call = queue.adminCalls.poll()) {
      ReplyUtils.reject(call.sink(), call.tag(), refusal);
    }
    for (long readId : List.copyOf(reads.keySet())) {
      rejectReads(readId, refusal);
    }
    for (long requestId : List.copyOf(adminCalls.keySet())) {
      completeAdmin(requestId, 0, Refusal.of(RefusalCode.INDETERMINATE, refusal.text()));
    }
  }

  private static void reject(List<PendingReadRequest> calls, Refusal refusal) {
    for (PendingReadRequest call : calls) {
      call.sink().refused(call.tag(), refusal);
    }
    for (PendingReadRequest call : calls) {
      call.sink().flush();
    }
  }
}
