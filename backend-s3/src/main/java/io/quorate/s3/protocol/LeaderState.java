// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.append.AppendPipeline;
import io.quorate.s3.protocol.compaction.SnapshotPublisher;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.members.MembershipView;
import io.quorate.s3.protocol.reads.LeaderReadHandler;
import io.quorate.s3.protocol.replication.EntryPusher;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.TimerQueue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Implements the leader role. It waits for the previous lease to expire, orders proposals, serves
 * reads, pushes entries to followers, publishes snapshots and transfers leadership. When its epoch
 * is sealed or superseded, it determines the exact outcome of every in-flight slot. Each epoch has
 * its own instance.
 *
 * <p>Rule: Wait for the previous lease to expire before writing. Invariants: proposals and reads
 * are accepted only in LEADING; every acknowledged slot is below the end of the epoch, however late
 * it is acknowledged.
 */
final class LeaderState implements AppendPipeline.Listener {
  private final ReplicaContext context;
  private final RootManifestCache view;
  private final RootReader reader;
  private final TimerQueue timers;
  private final S3Log log;
  private final MembershipView memberView;
  private final SoftState state;
  private final RoleTransitions roles;
  private final long epoch;
  private final AppendPipeline pipeline;
  private final EntryPusher pushes;
  private final LeaderReadHandler reads;
  private final SnapshotPublisher publisher;
  private final EpochEndResolver end;
  private final StoreOutageDetector outage;
  private final LeadershipTransfer transfer;
  private final long stepDownNanos;
  private long nextSendNanos = Long.MAX_VALUE;
  private long resolvingSinceNanos;
  private boolean polling;
  private boolean ended;
  private @Nullable SnapshotRef snapshot;

  LeaderState(
      StoreContext store,
      S3Log log,
      MembershipView memberView,
      SoftState state,
      RoleTransitions roles) {
    this.memberView = memberView;
    this.context = store.context();
    this.view = store.view();
    this.reader = store.reader();
    this.timers = store.timers();
    this.log = log;
    this.state = state;
    this.roles = roles;
    RootManifest root = view.known();
    this.epoch = root.epoch();
    Check.that(
        root.leader().incarnation().equals(context.incarnation())
            && log.head().slot() + 1 == root.open().start(),
        "cannot lead epoch %s: the leader (%s) or start slot in the root manifest does not match"
            + " this replica",
        epoch,
        root.leader());
    this.pipeline = new AppendPipeline(store, epoch, this);
    this.pushes = new EntryPusher(memberView, epoch, view, log);
    this.reads =
        new LeaderReadHandler(
            context,
            epoch,
            log,
            reader,
            root.leaseMillis() * 1_000_000L,
            this::sentSlot,
            pipeline::oldestNanos);
    this.publisher = new SnapshotPublisher(store, epoch);
    this.end = new EpochEndResolver(store, log, epoch, pipeline, this::stepDownWhenApplied);
    this.outage = new StoreOutageDetector(store, pipeline);
    this.transfer = new LeadershipTransfer(store, this::onOwnSeal);
    this.stepDownNanos = context.config().timing().stepDownAfter().toNanos();
  }

  /**
   * Starts the epoch that this replica has just won.
   *
   * @param leaseMillis the duration of the lease that the previous leader may still hold
   */
  void begin(long leaseMillis, @Nullable SnapshotRef newest, Now now, Effects out) {
    snapshot = newest;
    pushes.heartbeat(out);
    long wait = context.config().leaseWaitNanos(leaseMillis);
    if (wait == 0) {
      lead(now, out);
      return;
    }
    state.become(
        ReplicaPhase.WAIT_LEASE,
        epoch,
        null,
        "waiting for the previous leader's lease to expire",
        out);
    timers.at(
        now.monotonicNanos() + wait,
        (then, effects) -> {
          if (!ended && state.phase() == ReplicaPhase.WAIT_LEASE) {
            lead(then, effects);
          }
        });
  }

  private void lead(Now now, Effects out) {
    Entry takeover =
        Entry.control(
            EntryKind.TAKEOVER,
            log.head().slot() + 1,
            epoch,
            log.head().nextIndex(),
            consensusTime(now),
            log.head().hash(),
            new byte[0]);
    log.append(takeover);
    pipeline.add(takeover, now, out);
    state.become(ReplicaPhase.LEADING, epoch, context.self(), "won epoch " + epoch, out);
    SnapshotRef newest = snapshot;
    if (newest != null) {
      publisher.offer(newest, out);
    }
  }

  private long consensusTime(Now now) {
    return Math.max(
        Math.max(log.head().timeFloorNanos(), view.known().timeFloorNanos()), now.wallNanos());
  }

  private boolean leading() {
    return state.phase() == ReplicaPhase.LEADING;
  }

  AppendPipeline pipeline() {
    return pipeline;
  }

  /** Returns true if the leader should apply back-pressure. */
  boolean saturated(boolean full, Now now) {
    nextSendNanos = Long.MAX_VALUE;
    if (!leading()) {
      // This replica cannot accept proposals. Report no back-pressure, so that they are rejected
      // immediately instead of waiting.
      return false;
    }
    long at = pipeline.nextSendNanos(full, now);
    if (at <= now.monotonicNanos()) {
      return false;
    }
    nextSendNanos = at;
    return true;
  }

  /** Returns the earliest time at which a waiting batch may be sent. */
  long nextSendNanos() {
    return nextSendNanos;
  }

  /**
   * Clears the back-pressure deadline once it has passed. If a batch is still waiting, the runtime
   * calls {@code saturated} again, which sets a new deadline.
   */
  void onTick(Now now) {
    if (nextSendNanos <= now.monotonicNanos()) {
      nextSendNanos = Long.MAX_VALUE;
    }
  }

  void onSubmitted(Proposal proposal, Now now, Effects out) {
    if (!leading() || pipeline.sealedAt() != Long.MAX_VALUE) {
      out.reject(proposal, Refusal.notLeader(transfer.successor()));
      return;
    }
    Entry entry =
        proposal.seal(
            log.head().slot() + 1,
            epoch,
            log.head().nextIndex(),
            consensusTime(now),
            log.head().hash());
    log.append(entry);
    if (proposal.switchesBackend()) {
      reads.onSwitchProposed(entry.slot());
    }
    out.proposed(proposal, entry);
    pipeline.add(entry, now, out);
  }

  @Override
  public void onStored(long slot, long firstSentNanos, Now now, Effects out) {
    log.commitTo(slot, out);
    reads.confirmLeadership(firstSentNanos);
    pushes.onCommitted(out);
    sealWhenDrained(now, out);
    if (state.phase() == ReplicaPhase.RESOLVING) {
      end.tryResolve(now, out);
    }
  }

  void onRead(long readId, ReadConsistency consistency, Now now, Effects out) {
    if (leading()) {
      reads.onRead(readId, consistency, now, out);
    } else {
      out.rejectRead(readId, Refusal.notLeader(null));
    }
  }

  void onMessage(NodeId from, S3Message message, Now now, Effects out) {
    if (message.epoch() > epoch) {
      pollRoot(now, out);
    }
    switch (message) {
      case S3Message.PushCredit credit -> pushes.onCredit(from, credit, now, out);
      case S3Message.ReadIndex request -> {
        if (leading() && request.epoch() <= epoch) {
          reads.onReadIndex(from, request, now, out);
        }
      }
      case S3Message.Ping ping -> {
        boolean alive =
            state.phase() != ReplicaPhase.STALLED && state.phase() != ReplicaPhase.RESOLVING;
        if (ping.epoch() <= epoch && alive) {
          pushes.heartbeat(from, out);
        }
      }
      case S3Message.Push ignored -> ignore(from, message, out);
      case S3Message.Heartbeat ignored -> ignore(from, message, out);
      case S3Message.ReadIndexReply ignored -> ignore(from, message, out);
      case S3Message.HandOver ignored -> ignore(from, message, out);
      case S3Message.Pong ignored -> ignore(from, message, out);
    }
  }

  private void ignore(NodeId from, S3Message message, Effects out) {
    out.trace(
        new Trace.Ignored(
            from,
            message.name(),
            "the message is from epoch "
                + message.epoch()
                + ", but this replica leads epoch "
                + epoch));
  }

  void onSnapshot(SnapshotRef taken, Effects out) {
    snapshot = taken;
    if (leading()) {
      publisher.offer(taken, out);
    }
  }

  void onChunk(Event.SnapshotChunk chunk, Now now, Effects out) {
    publisher.onChunk(chunk, now, out);
  }

  /** Runs periodic tasks, once per heartbeat interval. */
  void onHeartbeatTick(Now now, Effects out) {
    switch (state.phase()) {
      case WAIT_LEASE -> pushes.heartbeat(out);
      case LEADING, DRAINING -> {
        if (transfer.hasTimedOut(now)) {
          transfer.fail(
              Refusal.of(
                  RefusalCode.OVERLOADED,
                  "leadership transfer timed out waiting for in-flight commands"),
              out);
          state.enter(ReplicaPhase.LEADING, "leadership transfer aborted");
        }
        if (outage.hasTimedOut(now)) {
          stall(now, out);
          return;
        }
        pushes.heartbeat(out);
        publisher.tick(now, out);
      }
      case STALLED -> {
        if (!recover(out)) {
          pollRoot(now, out);
        }
      }
      case RESOLVING -> {
        boolean late = now.monotonicNanos() - resolvingSinceNanos >= stepDownNanos;
        if (late && state.role() == Role.LEADER) {
          state.reportRole(Role.FOLLOWER, epoch, null, state.reason() + outage.errorSuffix(), out);
        }
      }
      default -> {}
    }
    long silent = now.monotonicNanos() - Math.max(reader.answeredNanos(), reads.confirmedNanos());
    if (silent >= context.config().timing().rootPollInterval().toNanos()) {
      pollRoot(now, out);
    }
  }

  private void pollRoot(Now now, Effects out) {
    if (!polling) {
      polling = true;
      reader.read(
          (sentNanos, then, effects) -> {
            polling = false;
            if (!ended && view.known().epoch() == epoch) {
              reads.confirmLeadership(sentNanos);
            }
            if (!ended && state.phase() == ReplicaPhase.STALLED) {
              recover(effects);
            }
          },
          now,
          out);
    }
  }

  /** Returns the last slot that another replica may already have read from the store. */
  private long sentSlot() {
    return pipeline.isDefinitelyUnwritten() ? log.committed().slot() : log.head().slot();
  }

  /** Returns the store's error if it is full, or an empty string otherwise. */
  String storeFullReason() {
    return pipeline.full();
  }

  /**
   * Suspends leadership while the store is unresponsive, so that a replica that can still reach the
   * store can take over.
   */
  private void stall(Now now, Effects out) {
    if (transfer.isSealing()) {
      // A leadership transfer cannot be aborted once it has started to seal the epoch.
      return;
    }
    transfer.fail(
        Refusal.of(RefusalCode.NOT_READY, "the store is not responding" + outage.errorSuffix()),
        out);
    String reason = outage.describe();
    reads.rejectAll(Refusal.of(RefusalCode.NOT_READY, reason), out);
    state.become(ReplicaPhase.STALLED, epoch, null, reason, out);
    pollRoot(now, out);
  }

  private boolean recover(Effects out) {
    if (!outage.hasRecovered()) {
      return false;
    }
    state.become(ReplicaPhase.LEADING, epoch, context.self(), "the store is responding again", out);
    return true;
  }

  /** Handles an admin request to transfer leadership. */
  void onTransfer(long requestId, @Nullable NodeId wanted, Now now, Effects out) {
    if (context.self().equals(wanted)) {
      out.adminDone(requestId, null);
      return;
    }
    if (!leading()) {
      out.adminDone(
          requestId, Refusal.of(RefusalCode.NOT_READY, "this replica is not currently the leader"));
      return;
    }
    long timeoutNanos = context.config().timing().failureTimeout().toNanos();
    NodeId target = wanted == null ? pushes.bestSuccessor(timeoutNanos, now) : wanted;
    if (target == null || !memberView.has(target)) {
      out.adminDone(
          requestId,
          Refusal.of(
              RefusalCode.UNSUPPORTED,
              wanted == null
                  ? "cannot transfer leadership: no other member is available"
                  : "cannot transfer leadership to "
                      + wanted
                      + ": the target must be a member other than the current leader"));
      return;
    }
    transfer.begin(target, requestId, now);
    reads.rejectAll(Refusal.notLeader(target), out);
    state.enter(ReplicaPhase.DRAINING, "transferring leadership to " + target);
    out.trace(new Trace.Noted("s3 leadership transfer", "transferring leadership to " + target));
    sealWhenDrained(now, out);
  }

  private void sealWhenDrained(Now now, Effects out) {
    if (state.phase() == ReplicaPhase.DRAINING && transfer.isWaiting() && pipeline.isEmpty()) {
      reads.end(Refusal.notLeader(transfer.successor()), out);
      publisher.stop();
      transfer.seal(log.head().slot() + 1, now, out);
    }
  }

  /** Called when the leader has sealed its own epoch as part of a leadership transfer. */
  private void onOwnSeal(Now now, Effects out) {
    if (state.phase() == ReplicaPhase.DRAINING) {
      end.sealedAt(log.head().slot() + 1);
      stepDownWhenApplied(now, out);
    }
  }

  @Override
  public void onSeal(Now now, Effects out) {
    beginResolving("epoch " + epoch + " is sealed at slot " + pipeline.sealedAt(), now, out);
  }

  /**
   * Handles a newer root manifest. If it has a later epoch, this leader has been deposed and starts
   * determining which of its in-flight slots were committed.
   */
  void onNewRoot(Now now, Effects out) {
    if (view.known().epoch() > epoch) {
      RootManifest root = view.known();
      beginResolving("epoch " + root.epoch() + " is led by " + root.leader().node(), now, out);
    }
  }

  private void beginResolving(String reason, Now now, Effects out) {
    if (ended || end.isKnown()) {
      return;
    }
    if (state.phase() != ReplicaPhase.RESOLVING) {
      transfer.fail(Refusal.notLeader(null), out);
      reads.end(Refusal.notLeader(null), out);
      publisher.stop();
      resolvingSinceNanos = now.monotonicNanos();
      state.enter(ReplicaPhase.RESOLVING, reason);
      out.trace(
          new Trace.Noted(
              "s3 rule: Reread the root object after finding a seal or a log gap", reason));
    }
    end.tryResolve(now, out);
  }

  /** Called when the state machine has applied more entries. */
  void onApplied(Now now, Effects out) {
    pipeline.onApplied(log.applied(), now);
    if (end.isKnown()) {
      stepDownWhenApplied(now, out);
    }
  }

  /**
   * Steps down once all entries committed in this epoch have been applied. Clients receive their
   * results when their entries are applied, so stepping down earlier would fail commands that have
   * succeeded.
   */
  private void stepDownWhenApplied(Now now, Effects out) {
    boolean answered = log.applied() >= end.slot() - 1 || state.role() != Role.LEADER;
    if (!ended && answered) {
      stepDown(now, out);
    }
  }

  private void stepDown(Now now, Effects out) {
    ended = true;
    end.stop();
    pipeline.close();
    publisher.stop();
    reads.end(Refusal.notLeader(null), out);
    PendingTransfer handover = transfer.handover();
    if (handover != null) {
      pushes.sendToAll(new S3Message.HandOver(epoch, end.slot(), handover.successor()), out);
    }
    roles.onLeadershipOver(handover, state.reason(), now, out);
  }

  long epoch() {
    return epoch;
  }

  List<ReplicaStatus.Peer> peers(long nowNanos) {
    return pushes.peers(nowNanos);
  }
}
