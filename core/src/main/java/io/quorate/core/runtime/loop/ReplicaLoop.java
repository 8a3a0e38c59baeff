// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import static java.util.Objects.requireNonNull;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.balance.LeaderBalanceMessage;
import io.quorate.core.group.GroupView;
import io.quorate.core.log.DurableState;
import io.quorate.core.port.Actor;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.ServingReport;
import io.quorate.core.protocol.ServingState;
import io.quorate.core.runtime.apply.ApplyWatchdog;
import io.quorate.core.runtime.shared.SharedState;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The event loop that drives the protocol core. Each iteration (turn) passes the queued inputs to
 * the core, and then flushes the outputs as one write and one frame per peer. Inputs accumulate
 * between turns, so batches grow with the load.
 */
public final class ReplicaLoop implements Actor {
  private static final int MESSAGES_PER_TURN_MAX = 256;
  private static final long STATUS_EVERY_NANOS = 20_000_000;

  private final SleepingCore core;
  private final SharedState shared;
  private final OutputDispatcher out;
  private final PendingRequests calls;
  private final CommitPipeline commits;
  private final MaintenanceTasks maintenance;
  private final LeaderBalancer balancer;
  private final ServingMonitor serving;
  private final ClockMonitor clocks;
  private final FirstElectionDelay firstElection;
  private final ElectionCommandBuffer electionBuffer = new ElectionCommandBuffer();
  private final EarlyElectionTrigger earlyElection = new EarlyElectionTrigger();
  private final CommitPoller commitPoller = new CommitPoller();

  private volatile boolean clientCommandSeen;
  private long appliedSeen;
  private boolean refused;
  private int completionsGathered;
  private int messagesGathered;
  private long statusDueNanos = Long.MIN_VALUE;
  private long dueNanos = Long.MAX_VALUE;

  private volatile ReplicaStatus status;

  /**
   * Creates the loop with a new protocol core.
   *
   * @param mayWinElection returns false while no election can succeed before a peer connects
   */
  public ReplicaLoop(
      SharedState shared,
      OutputDispatcher out,
      ApplyWatchdog watchdog,
      Supplier<ServingState> state,
      BooleanSupplier mayWinElection) {
    this.shared = shared;
    this.out = out;
    Backend backend = shared.components.backend();
    var throttle =
        new TickThrottle(
            shared.seat.self(), shared.transport, backend.needs().objects(), mayWinElection);
    core =
        new SleepingCore(
            backend.core(shared.seat),
            shared.seat,
            shared.transport,
            out,
            shared.queue::wake,
            throttle);
    calls = out.calls;
    commits = out.commits;
    maintenance = new MaintenanceTasks(shared, watchdog);
    balancer = new LeaderBalancer(shared, calls, state);
    serving = new ServingMonitor(shared, state);
    clocks = new ClockMonitor(shared.time);
    firstElection = new FirstElectionDelay(shared, mayWinElection);
    status = core.status();
  }

  /** See {@link LeaderBalancer#stop}. */
  public void stopBalancing() {
    balancer.stop();
  }

  /** Restores the protocol state from disk. Must be called before the loop starts. */
  public void restore(DurableState state, GroupView members, Now now) {
    Now steady = shared.time.beginTurn(now, shared.progress.timeFloorNanos(), out.role());
    core.restore(state, steady, out);
    core.restoreMembers(members);
    out.flush(core.log());
    shared.time.endTurn(steady, out.role());
    status = core.status();
  }

  /**
   * Starts an {@link EarlyElectionTrigger}. Call this after {@link #restore}, before the loop
   * starts.
   */
  public void startEarlyElection(Now now) {
    earlyElection.start(status.epoch(), now);
  }

  /** Records that a client's command was queued or redirected to the leader. Thread-safe. */
  public void onClientCommand() {
    if (!clientCommandSeen) {
      clientCommandSeen = true;
    }
  }

  /**
   * Returns the protocol's status, which is refreshed every 20 ms, on role changes and before admin
   * requests. Thread-safe.
   */
  public ReplicaStatus status() {
    return status;
  }

  /** Returns the sleep state of the replica. Thread-safe. */
  public SleepingCore sleep() {
    return core;
  }

  /** Returns the latest role. Thread-safe. */
  public RoleChange role() {
    return out.role();
  }

  /** See {@link OutputDispatcher#lostEpoch}. */
  public long lostEpoch() {
    return out.lostEpoch();
  }

  /**
   * Returns true if this replica is buffering commands until the current election ends.
   * Thread-safe.
   */
  public boolean isAwaitingLeader() {
    return electionBuffer.isBuffering();
  }

  /** Returns the state of the clocks. Thread-safe. */
  public ClockMonitor clocks() {
    return clocks;
  }

  /**
   * Collects the inputs of the next iteration before the clock is read. Otherwise an input could
   * get a timestamp that is earlier than its arrival. A leadership confirmation would then seem
   * more recent than it is, and a follower would stop honoring the leader's lease too soon.
   */
  @Override
  public void gather() {
    completionsGathered = shared.queue.completions.size();
    messagesGathered = shared.queue.messages.size();
    calls.gather();
  }

  @Override
  public Workload workload() {
    return Workload.PROTOCOL;
  }

  @Override
  public long turn(Now read) {
    if (shared.halt.isHalted()) {
      core.onHalted();
      rejectAll();
      return Long.MAX_VALUE;
    }
    long nowNanos = read.monotonicNanos();
    long lateNanos = nowNanos > dueNanos ? nowNanos - dueNanos : 0;
    Now steady = shared.time.beginTurn(read, shared.progress.timeFloorNanos(), out.role());
    clocks.check(read, steady, out.role());
    dueNanos = Math.max(turnAt(steady, lateNanos), nowNanos);
    return dueNanos;
  }

  private long turnAt(Now now, long lateNanos) {
    core.beginTurn(now.monotonicNanos());
    for (int left = completionsGathered; left > 0; left--) {
      Event completion = requireNonNull(shared.queue.completions.poll());
      core.step(completion, now, out);
      if (completion instanceof Event.Persisted) {
        commitPoller.onPersisted();
      }
    }
    boolean more = stepMessages(now);
    long applied = shared.progress.appliedSlot();
    if (applied > appliedSeen) {
      appliedSeen = applied;
      core.step(new Event.Applied(applied), now, out);
    }
    if (calls.hasAdminCalls()) {
      // A report that is fetched after a rejection must include the log that caused it.
      status = core.status();
      calls.stepAdmin(core, now, out);
    }
    long due = maintenance.supervise(core, clocks.isLeaderLagging(), now, out);
    boolean held = electionBuffer.shouldBuffer(out.role(), now.monotonicNanos());
    more |= calls.stepReads(held, core, now, out);
    rejectIfDisksFull();
    if (held) {
      redirectToCandidate();
    }
    // Propose after handling messages, because they may have freed space in the pipeline.
    boolean backlogged = out.role().role() == Role.LEADER && commits.isBacklogged();
    due = Math.min(due, maintenance.beforeProposals(now, out.role(), core.log()));
    commits.propose(held || backlogged, core, now, out);
    due = Math.min(due, earlyElection.turn(core, out.role(), now));
    if (commitPoller.takePoll(awaitedSlot(), now.monotonicNanos())) {
      calls.requestCommitSlot(core, now, out);
    }
    due = Math.min(due, commitPoller.deadlineNanos());
    if (clientCommandSeen) {
      clientCommandSeen = false;
      core.onClientRequest(now);
    }
    if (tickDueNanos(now) <= now.monotonicNanos()) {
      core.step(Event.Tick.INSTANCE, now, out);
    }
    boolean needsIdentity = maintenance.needsIdentity(out.role());
    maintenance.afterProposals(now, lateNanos, out.role());
    due = Math.min(due, balancer.turn(core, out.role(), now.monotonicNanos()));
    shared.time.endTurn(now, out.role()); // A new leader's first messages carry its time.
    out.flush(core.log());
    core.endTurn(now.monotonicNanos());
    boolean leads = out.role().role() == Role.LEADER;
    due = Math.min(due, commits.wakeApplyLoop(leads, now.monotonicNanos()));
    shared.stall.turn(leads, now.monotonicNanos());
    shared.lag.turn(commits.committedSlot(), applied, now.monotonicNanos());
    due = Math.min(due, serving.turn(core, out.role(), now.monotonicNanos()));
    if (core.isAsleep()) {
      due = Math.min(due, Math.min(core.wakeUpNanos(), maintenance.idleDeadlineNanos(now)));
    }
    boolean wantsApplied =
        backlogged
            || core.isAsleep()
            || commits.hasUnqueuedCommits()
            || needsIdentity
            || serving.isJoining();
    shared.queue.setWakeOnApply(wantsApplied);
    boolean changedAsleep = core.takeStatusChanged();
    if (out.takeRoleChanged() || changedAsleep || now.monotonicNanos() >= statusDueNanos) {
      status = core.status();
      statusDueNanos = now.monotonicNanos() + STATUS_EVERY_NANOS;
    }
    boolean free = !electionBuffer.shouldBuffer(out.role(), now.monotonicNanos()) && held;
    if (more || free || (wantsApplied && shared.progress.appliedSlot() > appliedSeen)) {
      return now.monotonicNanos();
    }
    due = Math.min(due, Math.min(tickDueNanos(now), electionBuffer.deadlineNanos()));
    return Math.min(due, calls.expireReads(now));
  }

  private long tickDueNanos(Now now) {
    return Math.max(
        out.deadlineNanos(core), firstElection.notBeforeNanos(out.role(), now.monotonicNanos()));
  }

  /** Returns a follower's last slot if calls wait for its commit, and otherwise 0. */
  private long awaitedSlot() {
    long last = core.log().lastSlot();
    boolean awaited =
        shared.tasks.hasWaitingCalls()
            && last > commits.committedSlot()
            && out.role().role() != Role.LEADER
            && out.role().leader() != null
            && !core.isAsleep()
            // A read would cost a request to the object store.
            && !shared.components.backend().needs().objects();
    return awaited ? last : 0;
  }

  private boolean stepMessages(Now now) {
    for (int left = Math.min(messagesGathered, MESSAGES_PER_TURN_MAX); left > 0; left--) {
      Event message = requireNonNull(shared.queue.messages.poll());
      if (message instanceof Event.Received received
          && received.message() instanceof LeaderBalanceMessage balance) {
        balancer.receive(received.from(), balance, core, now, out);
        continue;
      }
      if (message instanceof Event.Received received
          && received.message() instanceof ServingReport report) {
        serving.receive(received.from(), report, core, now, out);
        continue;
      }
      if (message instanceof Event.Received received) {
        shared.stall.onPeerCommit(
            received.message().committedSlot(), received.from().equals(out.role().leader()));
      }
      electionBuffer.onEvent(message, out.role());
      if ((shared.disk.isExhausted() || out.isWriterBacklogged())
          && message instanceof Event.Received received
          && received.message().bringsEntries()) {
        // Drop messages that carry log entries, to keep the remaining disk space for persisting
        // votes, and so that a hung disk does not fill the heap.
        shared.queue.countDropped();
      } else {
        core.step(message, now, out);
      }
    }
    return messagesGathered > MESSAGES_PER_TURN_MAX;
  }

  /**
   * Rejects the waiting commands when the disks become full. Later commands are checked on arrival.
   */
  private void rejectIfDisksFull() {
    shared.disk.setRemoteFullReason(core.withoutRoom());
    Refusal full = shared.disk.refusal();
    if (full != null && !refused) {
      commits.rejectUnproposed(full);
    }
    refused = full != null;
  }

  /**
   * Redirects the clients of buffered commands to the candidate that is expected to win the
   * election.
   */
  private void redirectToCandidate() {
    NodeId candidate = out.expectedLeader();
    if (candidate != null) {
      String text = "no leader is known at the moment; " + candidate + " is likely to be elected";
      commits.rejectUnproposed(new Refusal(RefusalCode.NOT_LEADER, candidate, text));
    }
  }

  /**
   * Rejects all waiting calls. This runs in every iteration after the replica has halted, because
   * new calls can still arrive.
   */
  public void rejectAll() {
    commits.rejectAll(shared.halt.refusal());
    calls.rejectAll(shared.halt.refusal());
    shared.queue.messages.clear();
    shared.queue.completions.clear();
  }
}
