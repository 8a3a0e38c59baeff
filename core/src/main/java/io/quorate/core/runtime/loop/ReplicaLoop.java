// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.core.batch.Admission;
import io.quorate.core.batch.Batch;
import io.quorate.core.batch.Batcher;
import io.quorate.core.log.DurableState;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Actor;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.apply.ApplyGuard;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.DiskMonitor;
import io.quorate.core.runtime.shared.HaltSwitch;
import io.quorate.core.runtime.shared.IdentityTracker;
import io.quorate.core.runtime.shared.LoopQueue;
import io.quorate.core.runtime.shared.LoopQueue.AdminCall;
import io.quorate.core.runtime.shared.OnReply;
import io.quorate.core.runtime.shared.ReadCall;
import io.quorate.core.time.GroupTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where everything about a replica is decided. A turn takes what has gathered, lets the core react,
 * and carries the effects out once: one write, one frame for each peer. Nothing reacts outside of a
 * turn, so batches grow with load by themselves. Knows no protocol.
 */
public final class ReplicaLoop implements Actor {
  private static final int MESSAGES_A_TURN_MAX = 256;
  private static final int READS_A_TURN_MAX = 4096;
  private static final long STATUS_EVERY_NANOS = 20_000_000;

  /** Limits the changes of leader if all replicas are suspended. */
  private static final long RESIGN_EVERY_NANOS = 10_000_000_000L;

  private final ReplicaCore core;
  private final LoopQueue queue;
  private final TurnEffects effects;
  private final WaitingCalls calls;
  private final ApplyQueue apply;
  private final ApplyProgress progress;
  private final RuntimeLimits limits;
  private final HaltSwitch halt;
  private final ConsensusMetrics metrics;
  private final Batcher batcher;
  private final Admission admission;
  private final PendingReplies pending;
  private final DiskMonitor disk;
  private final SessionExpirer sessions;
  private final VersionManager versions;
  private final ApplyGuard guard;
  private final CheckpointProposer checkpoints;
  private final IdentityTracker identity;
  private final LeaderWait leaderWait = new LeaderWait();

  /** Reads that only a leader can answer, while there is none. */
  private final List<ReadCall> heldReads = new ArrayList<>();

  private long appliedSeen;
  private boolean refused;

  // What had arrived before the clock was read: a turn takes no more than that, since its time
  // would be too early for the rest. A proof would seem younger than it is, a promise would end
  // too soon.
  private int reportsGathered;
  private int messagesGathered;
  private int adminsGathered;
  private int readsGathered;
  private long statusDueNanos = Long.MIN_VALUE;
  private long dueNanos = Long.MAX_VALUE;
  private long aheadNanos;
  private long resignNanos = Long.MIN_VALUE;

  private volatile ReplicaStatus status;
  private volatile long aheadSeenNanos;
  private final GroupTime time;

  public ReplicaLoop(
      ReplicaCore core,
      LoopQueue queue,
      TurnEffects effects,
      WaitingCalls calls,
      ApplyQueue apply,
      ApplyProgress progress,
      RuntimeLimits limits,
      HaltSwitch halt,
      ConsensusMetrics metrics,
      Batcher batcher,
      Admission admission,
      PendingReplies pending,
      DiskMonitor disk,
      GroupTime time,
      IdentityTracker identity,
      VersionManager versions,
      ApplyGuard guard) {
    this.core = core;
    this.queue = queue;
    this.effects = effects;
    this.calls = calls;
    this.apply = apply;
    this.progress = progress;
    this.limits = limits;
    this.halt = halt;
    this.metrics = metrics;
    this.batcher = batcher;
    this.admission = admission;
    this.pending = pending;
    this.disk = disk;
    this.time = time;
    this.identity = identity;
    this.sessions = new SessionExpirer(progress, batcher, admission);
    this.versions = versions;
    this.guard = guard;
    this.checkpoints = new CheckpointProposer(progress, batcher, admission);
    this.status = core.status();
  }

  /** Lets the core take up what the disk holds; before the first turn. */
  public void restore(DurableState state, Now now) {
    core.restore(state, now, effects);
    effects.flush(core.log());
    status = core.status();
  }

  /** The core's picture of itself, a few milliseconds old at most. Any thread. */
  public ReplicaStatus status() {
    return status;
  }

  /** Whether commands may come and wait though nobody leads. Any thread. */
  public boolean awaitsLeader() {
    return leaderWait.isOpen();
  }

  /**
   * By how much time as this replica counts it is ahead of its machine's wall clock. Any thread.
   */
  public long aheadNanos() {
    return aheadSeenNanos;
  }

  @Override
  public void gather() {
    reportsGathered = queue.reports.size();
    messagesGathered = queue.messages.size();
    adminsGathered = queue.admins.size();
    readsGathered = queue.reads.size();
  }

  @Override
  public long turn(Now read) {
    if (halt.halted()) {
      refuseEverything();
      return Long.MAX_VALUE;
    }
    long nowNanos = read.monotonicNanos();
    long lateNanos = nowNanos > dueNanos ? nowNanos - dueNanos : 0;
    dueNanos = Math.max(turnAt(steady(read), lateNanos), nowNanos);
    return dueNanos;
  }

  /** What cores are told of the wall clock. */
  private Now steady(Now read) {
    Now steady = time.at(read, progress.timeFloorNanos());
    aheadNanos = steady.wallNanos() - read.wallNanos();
    return steady;
  }

  private long turnAt(Now now, long lateNanos) {
    TurnEffects out = effects;
    stepReports(now, out);
    boolean more = stepMessages(now, out);
    long applied = progress.appliedSlot();
    if (applied > appliedSeen) {
      appliedSeen = applied;
      core.step(new Event.Applied(applied), now, out);
    }
    stepAdmin(now, out);
    long watchdogDue = guard.watchdog().turn(now.monotonicNanos());
    long resignDue = resignIfSuspended(now, out);
    boolean held = leaderWait.holds(out.role(), now.monotonicNanos());
    more |= stepReads(held, now, out);
    refuseGathered(out);
    if (held) {
      sendToCandidate(out);
    }
    // Messages of this turn may have emptied the pipeline: propose after them.
    boolean leads = out.role().role() == Role.LEADER;
    boolean backlogged = leads && apply.backlogBytes() > limits.applyBacklogBytesMax();
    long versionDue = versions.turn(now.monotonicNanos(), out.role(), core.log());
    core.gathered(batcher.commands());
    while (!held && !backlogged && !core.saturated(batcher.hasFull(), now)) {
      Batch batch = batcher.cut();
      if (batch == null) {
        break;
      }
      batch.propose(now.monotonicNanos());
      metrics.queueTimes().add(batch.proposedNanos() - batch.openedNanos(), batch.count());
      core.step(new Event.Submitted(batch), now, out);
    }
    if (core.deadlineNanos() <= now.monotonicNanos()) {
      core.step(Event.Tick.INSTANCE, now, out);
    }
    RoleChange role = out.role();
    boolean needsIdentity = role.role() == Role.LEADER && identity.isMissing();
    long identityDue = Long.MAX_VALUE;
    if (disk.isNone()) {
      sessions.rest();
    } else {
      boolean leader = role.role() == Role.LEADER;
      sessions.turn(now, lateNanos, role);
      checkpoints.turn(leader);
      if (needsIdentity && progress.appliedEpoch() == role.epoch()) {
        identityDue = identity.turn(now.monotonicNanos());
      }
    }
    out.flush(core.log());
    boolean wantsApplied = backlogged || out.feedPending() || needsIdentity;
    queue.wantApplied(wantsApplied);
    if (out.takeRoleChanged() || now.monotonicNanos() >= statusDueNanos) {
      status = core.status();
      aheadSeenNanos = aheadNanos;
      statusDueNanos = now.monotonicNanos() + STATUS_EVERY_NANOS;
    }
    boolean free = !leaderWait.holds(out.role(), now.monotonicNanos()) && held;
    if (more || free || (wantsApplied && progress.appliedSlot() > appliedSeen)) {
      return now.monotonicNanos();
    }
    long due = Math.min(core.deadlineNanos(), leaderWait.deadlineNanos());
    due = Math.min(due, Math.min(watchdogDue, resignDue));
    due = Math.min(due, Math.min(identityDue, versionDue));
    return Math.min(due, calls.expireReads(now));
  }

  /** Hands leadership over if this replica cannot serve. Returns the time of the next attempt. */
  private long resignIfSuspended(Now now, TurnEffects out) {
    if (out.role().role() != Role.LEADER || guard.suspension() == null) {
      return Long.MAX_VALUE;
    }
    if (now.monotonicNanos() >= resignNanos) {
      resignNanos = now.monotonicNanos() + RESIGN_EVERY_NANOS;
      AdminCommand transfer = new AdminCommand.TransferLeadership(null);
      core.step(
          new Event.Admin(calls.add(new AdminCall(transfer, new OnReply(() -> {}), 0)), transfer),
          now,
          out);
    }
    return resignNanos;
  }

  private void stepReports(Now now, TurnEffects out) {
    for (int left = reportsGathered; left > 0; left--) {
      core.step(gathered(queue.reports.poll()), now, out);
    }
  }

  private boolean stepMessages(Now now, TurnEffects out) {
    for (int left = Math.min(messagesGathered, MESSAGES_A_TURN_MAX); left > 0; left--) {
      Event message = gathered(queue.messages.poll());
      leaderWait.see(message, out.role());
      if (disk.isNone()
          && message instanceof Event.Received received
          && received.message().bringsEntries()) {
        metrics.messagesDropped().increment(); // the last of the reserve is for votes
      } else {
        core.step(message, now, out);
      }
    }
    return messagesGathered > MESSAGES_A_TURN_MAX;
  }

  /**
   * Once the disks are full, what was gathered before is refused like what comes after; from then
   * on the door lets in only what may be logged.
   */
  private void refuseGathered(TurnEffects out) {
    disk.others(core.withoutRoom());
    Refusal full = disk.refusal();
    if (full != null && !refused) {
      rejectBatches(full, out);
    }
    refused = full != null;
  }

  /** Commands go on to the likely winner while the votes are on their way, not after them. */
  private void sendToCandidate(TurnEffects out) {
    NodeId candidate = out.expectedLeader();
    if (candidate != null) {
      String text = "no leader is known at the moment, " + candidate + " is likely to be elected";
      rejectBatches(new Refusal(RefusalCode.NOT_LEADER, candidate, text), out);
    }
  }

  private void rejectBatches(Refusal why, TurnEffects out) {
    for (Batch batch = batcher.cut(); batch != null; batch = batcher.cut()) {
      out.reject(batch, why);
    }
  }

  private void stepAdmin(Now now, TurnEffects out) {
    for (int left = adminsGathered; left > 0; left--) {
      AdminCall call = gathered(queue.admins.poll());
      core.step(new Event.Admin(calls.add(call), call.command()), now, out);
    }
  }

  private boolean stepReads(boolean held, Now now, TurnEffects out) {
    if (readsGathered == 0 && heldReads.isEmpty()) {
      return false;
    }
    Map<ReadConsistency, List<ReadCall>> groups = new LinkedHashMap<>();
    if (!held && !heldReads.isEmpty()) {
      heldReads.forEach(call -> add(call, groups));
      heldReads.clear();
    }
    for (int left = Math.min(readsGathered, READS_A_TURN_MAX); left > 0; left--) {
      ReadCall call = gathered(queue.reads.poll());
      if (held && !(call.consistency() instanceof ReadConsistency.Bounded)) {
        heldReads.add(call);
      } else {
        add(call, groups);
      }
    }
    groups.forEach((consistency, group) -> {
      metrics.readRounds().increment();
      core.step(new Event.ReadRequested(calls.add(group), consistency), now, out);
    });
    return readsGathered > READS_A_TURN_MAX;
  }

  private static void add(ReadCall call, Map<ReadConsistency, List<ReadCall>> groups) {
    groups.computeIfAbsent(call.consistency(), mode -> new ArrayList<>()).add(call);
  }

  /** Answers everything that still waits on the loop; again and again, as callers may be late. */
  public void refuseEverything() {
    Refusal halted = Refusal.of(RefusalCode.HALTED, halt.sentence());
    pending.refuseAll(Refusal.of(RefusalCode.INDETERMINATE, halt.sentence()));
    for (Batch batch = batcher.cut(); batch != null; batch = batcher.cut()) {
      batch.refuseAll(halted);
      admission.release(batch.sizeBytes());
    }
    WaitingCalls.refuse(heldReads, halted);
    heldReads.clear();
    for (ReadCall call = queue.reads.poll(); call != null; call = queue.reads.poll()) {
      WaitingCalls.refuse(List.of(call), halted);
    }
    for (AdminCall call = queue.admins.poll(); call != null; call = queue.admins.poll()) {
      WaitingCalls.refuse(call, halted);
    }
    calls.refuseAll(halted);
    queue.messages.clear();
    queue.reports.clear();
  }

  private static <T> T gathered(@Nullable T event) {
    if (event == null) {
      throw new IllegalStateException("a queue holds less than it did");
    }
    return event;
  }
}
