// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.MembershipChangeRules;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Implements the leader logic that all quorum protocols share: back-pressure, membership changes
 * and leadership transfer. It also owns the {@link HeartbeatScheduler} and {@link FollowerTracker}.
 * A protocol creates one instance for each epoch that it leads, and is called back through {@link
 * LeaderOperations}.
 *
 * <p>Invariant: no batch or configuration is proposed during a leadership transfer.
 *
 * @param <F> the protocol's record of a follower
 */
public final class LeaderCoordinator<F extends FollowerProgress> {
  /** How long a leader waits for a follower that it needs, plus the time to send at 1 MB/s. */
  private static final long BLOCKED_NANOS_MAX = 10_000_000_000L;

  private static final long BLOCKED_NANOS_PER_BYTE = 1_000;

  private final LeaderOperations protocol;
  private final ReplicaLog log;
  private final NodeId self;
  private final LeaderSettings settings;
  private final FollowerTracker<F> followers;
  private final HeartbeatScheduler heartbeats;
  private final ReadIndexTracker rounds;
  private final LeadershipTransfer transfer;
  private final MembershipChangeDriver members;
  private final ProposalThrottler throttler;
  private final BlockedLeaderDetector detector;
  private final SuccessorProbe probe;
  private long uncommittedBytes;
  private @Nullable String stepDownReason;

  /**
   * Creates an instance without followers. The constructor does not call the protocol.
   *
   * @param transferRule the protocol's name for leadership transfer in traces
   */
  public LeaderCoordinator(
      LeaderOperations protocol,
      String transferRule,
      ReplicaLog log,
      NodeId self,
      AdaptiveTimeout timeout,
      LeaderSettings settings,
      Now now) {
    this.protocol = protocol;
    this.log = log;
    this.self = self;
    this.settings = settings;
    QuiescenceTracker quiescence =
        new QuiescenceTracker(settings.idlePauseNanos(), settings.heartbeatNanos(), now);
    this.followers =
        new FollowerTracker<>(protocol, log, self, settings.timeoutNanos(), quiescence);
    this.heartbeats =
        new HeartbeatScheduler(protocol, followers, quiescence, timeout, settings, now);
    this.rounds = heartbeats.rounds();
    this.transfer = new LeadershipTransfer(transferRule, settings.timeoutNanos());
    this.members = new MembershipChangeDriver(followers, 2L * settings.batchesInFlightMax());
    this.throttler = new ProposalThrottler(followers, settings.timeoutNanos());
    this.detector = new BlockedLeaderDetector(protocol, log, self, followers);
    this.probe = new SuccessorProbe(followers, detector);
    this.uncommittedBytes = uncommittedBytesThrough(log.last());
  }

  /** Returns the leader's follower tracker. */
  public FollowerTracker<F> followers() {
    return followers;
  }

  /** Returns the leader's heartbeat scheduler. */
  public HeartbeatScheduler heartbeats() {
    return heartbeats;
  }

  SuccessorProbe probe() {
    return probe;
  }

  /** Returns true if the leader should apply back-pressure to new proposals. */
  boolean isSaturated(Now now) {
    // Evaluate shouldWait() first. It measures elapsed time, so it must run even when the pipeline
    // is full.
    return throttler.shouldWait(uncommittedBytes, now)
        || transfer.isRunning()
        || !protocol.mayAppend()
        || log.last() - log.commit() >= settings.batchesInFlightMax()
        || uncommittedBytes >= settings.uncommittedBytesMax();
  }

  void onSubmitted(Proposal proposal, Now now, Effects out) {
    Refusal refused = transfer.refusal();
    if (refused != null) {
      out.reject(proposal, refused);
    } else if (!protocol.mayAppend()
        || log.last() - log.commit() >= 2L * settings.batchesInFlightMax()) {
      out.reject(
          proposal,
          Refusal.of(RefusalCode.OVERLOADED, "too many batches are waiting to be committed"));
    } else {
      protocol.propose(proposal, now, out);
    }
  }

  /**
   * Adds the entry's size to the total of uncommitted bytes, which is used for back-pressure. Call
   * this for every entry that the leader appends.
   */
  public void onAppended(Entry entry) {
    uncommittedBytes += entry.sizeBytes();
  }

  /**
   * Advances the commit slot. The protocol must already have verified that the entries up to that
   * slot are committed.
   */
  public void commitTo(long slot, Effects out) {
    long bytes = uncommittedBytesThrough(slot);
    uncommittedBytes -= bytes;
    throttler.onCommitted(slot, bytes);
    log.commitTo(slot);
    out.commit(slot);
  }

  private long uncommittedBytesThrough(long last) {
    long bytes = 0;
    for (long slot = log.commit() + 1; slot <= last; slot++) {
      Entry entry = log.window().get(slot);
      bytes += entry == null ? 0 : entry.sizeBytes();
    }
    return bytes;
  }

  void onChangeMembers(long requestId, ChangeRequest request, Now now, Effects out) {
    Refusal refused = members.refusal(request, isReady(), now);
    if (refused == null) {
      refused = protocol.checkChange(request);
    }
    if (refused != null) {
      out.adminDone(requestId, refused);
    } else {
      protocol.configure(members.begin(requestId, request), now, out);
    }
  }

  private boolean isReady() {
    return !transfer.isRunning() && rounds.readsEnabled() && protocol.mayAppend();
  }

  /** Completes the pending admin request if its membership change has been committed. */
  public void completeMembershipChange(Effects out) {
    members.completeIfCommitted(out);
  }

  /**
   * Appends the next configuration of a pending membership change, if the group is ready for it
   * (Raft dissertation §4.3).
   */
  public void advanceMembershipChange(Now now, Effects out) {
    Configuration next = isReady() ? members.next(now) : null;
    if (next == null) {
      return;
    }
    if (MembershipChangeRules.leaveJoint(next).isVoter(self)) {
      protocol.configure(next, now, out);
      return;
    }
    // This leader is being removed, so the next leader must finish the change.
    NodeId successor = followers.servingSuccessor(now);
    if (successor != null) {
      startTransfer(successor, LeadershipTransfer.LEAVING, now, out);
    }
  }

  /** Transfers leadership to {@code wanted}, or to the best successor if that is null. */
  void onTransfer(long requestId, @Nullable NodeId requestedTarget, Now now, Effects out) {
    if (!transfer.validateRequest(requestId, self, requestedTarget, out)) {
      return;
    }
    NodeId target = requestedTarget == null ? followers.bestSuccessor(now) : requestedTarget;
    if (target == null || !protocol.successors().contains(target)) {
      LeadershipTransfer.reject(requestId, requestedTarget, out);
    } else if (requestedTarget != null && !followers.canServe(target)) {
      out.adminDone(requestId, followers.serving().transferRefusal(target));
    } else {
      startTransfer(target, requestId, now, out);
    }
  }

  /**
   * Transfers leadership because this replica needs a snapshot, and only a follower can receive
   * one.
   */
  public void transferForRepair(NodeId successor, Now now, Effects out) {
    if (!transfer.isRunning() && followers.find(successor) != null) {
      startTransfer(successor, LeadershipTransfer.AUTOMATIC, now, out);
    }
  }

  private void startTransfer(NodeId target, long requestId, Now now, Effects out) {
    transfer.begin(target, requestId, now, out);
    advanceTransfer(out);
  }

  /**
   * Asks the target of a leadership transfer to take over, if its log has caught up with the
   * leader's. Call this after each acknowledgement. Rule: Drop the lease on a leadership transfer.
   */
  public void advanceTransfer(Effects out) {
    NodeId awaited = transfer.pendingTarget();
    F target = awaited == null ? null : followers.find(awaited);
    if (target != null && target.match() == log.last()) {
      transfer.markNotified();
      rounds.disableLease();
      protocol.transferTo(target.node(), out);
    }
  }

  /** Returns the replica that was asked to take over leadership, or null if there is none. */
  public @Nullable NodeId successor() {
    return transfer.successor();
  }

  /**
   * Aborts a leadership transfer that has timed out, and starts a new one if the leader's disk is
   * stalled or full, or if it cannot commit and a successor could. Call this at the start of each
   * tick.
   *
   * @return true if this call aborted a transfer that had been started because the leader's disk is
   *     full, stalled or damaged
   */
  public boolean checkTransfer(boolean diskStalled, boolean diskFull, Now now, Effects out) {
    boolean failed = transfer.abortIfTimedOut(now, out);
    boolean othersHaveSpace = followers.checkDisks(diskFull, now);
    boolean blocked =
        detector.blockedNanos(now) > BLOCKED_NANOS_MAX + BLOCKED_NANOS_PER_BYTE * uncommittedBytes;
    if (!blocked) {
      probe.reset();
    }
    NodeId successor = blocked ? probe.poll(now, out) : null;
    if (successor == null && diskStalled) {
      successor = followers.bestSuccessor(now);
    } else if (successor == null && othersHaveSpace) {
      NodeId best = followers.servingSuccessor(now);
      successor = best == null || followers.fullDisks().isFull(best) ? null : best;
    }
    if (successor != null && !transfer.isRunning()) {
      startTransfer(successor, LeadershipTransfer.AUTOMATIC, now, out);
    }
    return failed;
  }

  /** Returns true if a regular heartbeat is due. A leader that has resigned sends none. */
  public boolean isHeartbeatDue(Now now) {
    return stepDownReason == null && now.monotonicNanos() >= heartbeats.deadlineNanos();
  }

  /**
   * Schedules the next heartbeat. Returns the delay added to the normal interval, which must be
   * announced to the followers, or 0 if the group is not idle.
   */
  public long scheduleHeartbeat(Now now) {
    boolean idle = log.commit() == log.last() && isReady() && members.next(now) == null;
    return heartbeats.schedule(idle, now);
  }

  /** Requests that the leader step down after it has handled the current event. */
  public void requestStepDown(String reason) {
    stepDownReason = reason;
  }

  /** Returns true if this leader has damaged entries, and a successor could commit. */
  public boolean shouldYieldElection() {
    return probe.hasSucceeded() && !log.faulty().isEmpty();
  }

  /** Returns why the replica should step down, or null if it should not. */
  public @Nullable String stepDownReason() {
    return stepDownReason;
  }

  /**
   * Completes or rejects all pending reads and admin requests when the leader steps down. Entries
   * that were already proposed may still be committed by the next leader.
   */
  void onStepDown(Effects out) {
    rounds.rejectAll(Refusal.notLeader(null), out);
    members.onStepDown(out);
    transfer.onStepDown(out);
  }

  /**
   * Returns true if nothing is in progress and the reachable followers complete a quorum. A
   * configured idle heartbeat delay takes the place of sleep.
   */
  boolean isIdle(Predicate<NodeId> reachable) {
    return settings.idlePauseNanos() == 0
        && isReady()
        && !rounds.hasPendingReads()
        && members.isIdle(reachable)
        && followers.all().stream()
            .noneMatch(each -> each.snapshot() != null && reachable.test(each.node()))
        && protocol.quorumReached(voter -> voter.equals(self) || reachable.test(voter) ? 1 : 0)
            == 1;
  }
}
