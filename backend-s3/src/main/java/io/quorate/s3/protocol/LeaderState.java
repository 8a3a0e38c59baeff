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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Implements the leader role. It waits for the previous lease to expire, orders proposals, serves
 * reads, pushes entries to followers, publishes snapshots and transfers leadership. When its epoch
 * is fenced or superseded, it determines the exact outcome of every in-flight slot. Each epoch has
 * its own instance.
 *
 * <p>Rule: Wait for the previous lease to expire before writing. Invariants: proposals and reads
 * are accepted only in LEADING; every acknowledged slot is below the end of the epoch, however late
 * it is acknowledged.
 */
final class LeaderState implements AppendPipeline.Listener {
  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final RootReader reader;
  private final TimerQueue timers;
  private final S3Log log;
  private final MembershipView memberView;
  private final SoftState state;
  private final RoleTransitionHandler roles;
  private final long epoch;
  private final AppendPipeline pipeline;
  private final EntryPusher pusher;
  private final LeaderReadHandler reads;
  private final SnapshotPublisher publisher;
  private final EpochEndResolver epochEndResolver;
  private final StoreOutageDetector outage;
  private final LeadershipTransfer transfer;
  private final WriteProbe probe;
  private final BucketHeartbeatWriter bucketHeartbeats;
  private final long stepDownNanos;
  private long nextSendNanos = Long.MAX_VALUE;
  private long resolvingSinceNanos;

  /** When the store first recovered from an outage. From then on, the epoch needs renewal. */
  private long recoveredNanos = Long.MAX_VALUE;

  private boolean polling;
  private boolean ended;

  LeaderState(
      StoreContext store,
      S3Log log,
      MembershipView memberView,
      SoftState state,
      RoleTransitionHandler roles) {
    this.memberView = memberView;
    this.context = store.context();
    this.rootCache = store.rootCache();
    this.reader = store.reader();
    this.timers = store.timers();
    this.log = log;
    this.state = state;
    this.roles = roles;
    RootManifest root = rootCache.requireRoot();
    this.epoch = root.epoch();
    Check.that(
        root.leader().runId().equals(context.runId())
            && log.head().slot() + 1 == root.openSegment().start(),
        "cannot lead epoch %s: the leader (%s) or start slot in the root manifest does not match"
            + " this replica",
        epoch,
        root.leader());
    this.pipeline = new AppendPipeline(store, epoch, this);
    this.pusher = new EntryPusher(memberView, epoch, rootCache, log);
    this.reads =
        new LeaderReadHandler(
            context,
            epoch,
            log,
            reader,
            root.leaseMillis() * 1_000_000L,
            this::sentSlot,
            pipeline::oldestSentNanos);
    this.publisher = new SnapshotPublisher(store, epoch, pusher);
    this.epochEndResolver =
        new EpochEndResolver(store, log, epoch, pipeline, this::stepDownWhenApplied);
    this.outage = new StoreOutageDetector(store, pipeline);
    this.transfer = new LeadershipTransfer(store, this::onOwnFenceMarker);
    this.probe = new WriteProbe(store);
    this.bucketHeartbeats = new BucketHeartbeatWriter(store, epoch, this::pollRoot);
    this.stepDownNanos = context.config().timing().stepDownAfter().toNanos();
  }

  /**
   * Starts the epoch that this replica has just won.
   *
   * @param leaseMillis the duration of the lease that the previous leader may still hold
   */
  void start(long leaseMillis, @Nullable SnapshotRef newest, Now now, Effects out) {
    if (newest != null) {
      publisher.offer(newest);
    }
    pusher.sendHeartbeat(now, out);
    bucketHeartbeats.start(now);
    long wait = context.config().leaseWaitNanos(leaseMillis);
    if (wait == 0) {
      startLeading(now, out);
      return;
    }
    state.transitionTo(
        ReplicaPhase.WAIT_LEASE,
        epoch,
        null,
        "waiting for the previous leader's lease to expire",
        out);
    timers.scheduleAt(
        now.monotonicNanos() + wait,
        (then, effects) -> {
          if (!ended && state.phase() == ReplicaPhase.WAIT_LEASE) {
            startLeading(then, effects);
          }
        });
  }

  private void startLeading(Now now, Effects out) {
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
    state.transitionTo(ReplicaPhase.LEADING, epoch, context.self(), "won epoch " + epoch, out);
    publisher.maybeStartUpload(out);
  }

  private long consensusTime(Now now) {
    return Math.max(
        Math.max(log.head().timeFloorNanos(), rootCache.requireRoot().timeFloorNanos()),
        now.wallNanos());
  }

  private boolean isLeading() {
    return state.phase() == ReplicaPhase.LEADING;
  }

  AppendPipeline pipeline() {
    return pipeline;
  }

  /** Returns true if the leader should apply back-pressure. */
  boolean saturated(boolean full, Now now) {
    nextSendNanos = Long.MAX_VALUE;
    if (!isLeading()) {
      // This replica cannot accept proposals. Report no back-pressure, so that they are rejected
      // immediately instead of waiting.
      return false;
    }
    if (probe.hasPassed(now) && storeFullReason().isEmpty()) {
      return true; // Drain the pipeline, so that the epoch can be renewed.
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
    if (!isLeading() || pipeline.fencedAt() != Long.MAX_VALUE) {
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
    pusher.onCommitted(out);
    fenceWhenDrained(now, out);
    if (state.phase() == ReplicaPhase.RESOLVING) {
      epochEndResolver.tryResolve(now, out);
    }
  }

  void onRead(long readId, ReadConsistency consistency, Now now, Effects out) {
    if (isLeading()) {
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
      case S3Message.PushCredit credit -> pusher.onCredit(from, credit, now, out);
      case S3Message.ReadIndex request -> {
        if (isLeading() && request.epoch() <= epoch) {
          reads.onReadIndex(from, request, now, out);
        }
      }
      case S3Message.Ping ping -> {
        boolean alive =
            state.phase() != ReplicaPhase.STALLED && state.phase() != ReplicaPhase.RESOLVING;
        if (ping.epoch() <= epoch && alive) {
          pusher.sendHeartbeat(from, now, out);
        }
      }
      case S3Message.Push _ -> ignore(from, message, out);
      case S3Message.Heartbeat _ -> ignore(from, message, out);
      case S3Message.ReadIndexReply _ -> ignore(from, message, out);
      case S3Message.HandOver _ -> ignore(from, message, out);
      case S3Message.Pong _ -> ignore(from, message, out);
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

  void onSnapshot(SnapshotRef saved, Effects out) {
    publisher.offer(saved);
    if (isLeading()) {
      publisher.maybeStartUpload(out);
    }
  }

  void onChunk(Event.SnapshotChunk chunk, Now now, Effects out) {
    publisher.onChunk(chunk, now, out);
  }

  /** Runs periodic tasks, once per heartbeat interval. */
  void onHeartbeatTick(Now now, Effects out) {
    outage.probeIfNeeded(now, out);
    switch (state.phase()) {
      case WAIT_LEASE -> sendHeartbeats(now, out);
      case LEADING, DRAINING -> {
        if (transfer.hasTimedOut(now)) {
          transfer.fail(
              Refusal.of(
                  RefusalCode.OVERLOADED,
                  "leadership transfer timed out waiting for in-flight commands"),
              out);
          state.setPhase(ReplicaPhase.LEADING, "leadership transfer aborted");
        }
        if (epochEndResolver.isKnown()
            && transfer.fencingSinceNanos() <= now.monotonicNanos() - stepDownNanos) {
          stepDown(now, out); // The state machine may hang, and the epoch accepts no more writes.
          return;
        }
        if (!epochEndResolver.isKnown() && outage.hasTimedOut(transfer.fencingSinceNanos(), now)) {
          suspendLeadership(now, out);
          return;
        }
        if (isLeading() && recoveredNanos != Long.MAX_VALUE && tryRenewEpoch(now, out)) {
          return;
        }
        sendHeartbeats(now, out);
        publisher.tick(now, out);
      }
      case STALLED -> {
        if (outage.hasRecovered()) {
          onRecovered(now, out);
          return;
        }
        pollRoot(now, out);
      }
      case RESOLVING -> {
        boolean late = now.monotonicNanos() - resolvingSinceNanos >= stepDownNanos;
        if (late && state.role() == Role.LEADER) {
          state.reportRole(Role.FOLLOWER, epoch, null, state.reason() + outage.errorSuffix(), out);
        }
      }
      default -> {}
    }
    // Poll even while writes succeed, because they do not reveal a lost root or a lost fence
    // marker.
    long rootAgeNanos = now.monotonicNanos() - reader.lastSuccessNanos();
    if (rootAgeNanos >= context.config().timing().rootPollInterval().toNanos()) {
      pollRoot(now, out);
    }
  }

  private void sendHeartbeats(Now now, Effects out) {
    pusher.sendHeartbeat(now, out);
    bucketHeartbeats.tick(peers(now.monotonicNanos()), now, out);
  }

  /** Records a client's request that only a leader can serve. */
  void onClientRequest(Now now) {
    outage.onClientRequest(now);
    bucketHeartbeats.onClientRequest();
  }

  private void pollRoot(Now now, Effects out) {
    if (!polling) {
      polling = true;
      reader.read(
          (sentNanos, then, effects) -> {
            polling = false;
            if (!ended && rootCache.requireRoot().epoch() == epoch) {
              reads.confirmLeadership(sentNanos);
            }
            if (!ended && state.phase() == ReplicaPhase.STALLED && outage.hasRecovered()) {
              onRecovered(then, effects);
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
    return pipeline.storeFullReason();
  }

  /**
   * Suspends leadership while the store is unresponsive, so that a replica that can still reach the
   * store can take over.
   */
  private void suspendLeadership(Now now, Effects out) {
    // The fence marker of a transfer may still arrive. That is safe, because this epoch then
    // never resumes.
    transfer.fail(
        Refusal.of(RefusalCode.NOT_READY, "the store is not responding" + outage.errorSuffix()),
        out);
    String reason = outage.describe();
    reads.rejectAll(Refusal.of(RefusalCode.NOT_READY, reason), out);
    state.transitionTo(ReplicaPhase.STALLED, epoch, null, reason, out);
    pollRoot(now, out);
  }

  /**
   * Ends a suspension. If the store is too full or too slow for a new epoch, this one resumes in
   * the meantime, without leader tasks.
   */
  private void onRecovered(Now now, Effects out) {
    recoveredNanos = Math.min(recoveredNanos, now.monotonicNanos());
    long probeWaitNanos = context.config().timing().heartbeatInterval().toNanos();
    if (!tryRenewEpoch(now, out) && now.monotonicNanos() - recoveredNanos >= probeWaitNanos) {
      String reason = "the store is responding again; leader tasks wait for a test write";
      state.transitionTo(ReplicaPhase.LEADING, epoch, context.self(), reason, out);
    }
  }

  /**
   * Claims the next epoch after an outage, once the store accepts writes. The application has seen
   * this leadership end, and may use the epoch as a fencing token against its own earlier tasks.
   */
  private boolean tryRenewEpoch(Now now, Effects out) {
    boolean fenceSent = transfer.fencingSinceNanos() != Long.MAX_VALUE;
    if (fenceSent || (probe.hasPassed(now) && outage.hasRecovered())) {
      close(out);
      roles.onStoreRecovered(now, out);
      return true;
    }
    probe.poll(now, out);
    return false;
  }

  /** Handles an admin request to transfer leadership. */
  void onTransfer(long requestId, @Nullable NodeId requestedTarget, Now now, Effects out) {
    if (context.self().equals(requestedTarget)) {
      out.adminDone(requestId, null);
      return;
    }
    if (!isLeading()) {
      out.adminDone(
          requestId, Refusal.of(RefusalCode.NOT_READY, "this replica is not currently the leader"));
      return;
    }
    long timeoutNanos = context.config().timing().failureTimeout().toNanos();
    NodeId target =
        requestedTarget == null ? pusher.bestSuccessor(timeoutNanos, now) : requestedTarget;
    if (target == null || !memberView.isPeer(target)) {
      out.adminDone(
          requestId,
          Refusal.of(
              RefusalCode.UNSUPPORTED,
              requestedTarget == null
                  ? "cannot transfer leadership: no other member is available"
                  : "cannot transfer leadership to "
                      + requestedTarget
                      + ": the target must be a member other than the current leader"));
      return;
    }
    if (requestedTarget != null && !memberView.serving().canServe(target)) {
      out.adminDone(requestId, memberView.serving().transferRefusal(target));
      return;
    }
    transfer.begin(target, requestId, now);
    reads.rejectAll(Refusal.notLeader(target), out);
    state.setPhase(ReplicaPhase.DRAINING, "transferring leadership to " + target);
    out.trace(new Trace.Noted("s3 leadership transfer", "transferring leadership to " + target));
    fenceWhenDrained(now, out);
  }

  private void fenceWhenDrained(Now now, Effects out) {
    if (state.phase() == ReplicaPhase.DRAINING && transfer.isWaiting() && pipeline.isEmpty()) {
      reads.close(Refusal.notLeader(transfer.successor()), out);
      publisher.stop();
      transfer.fence(log.head().slot() + 1, now, out);
    }
  }

  /** Called when the leader has fenced its own epoch as part of a leadership transfer. */
  private void onOwnFenceMarker(Now now, Effects out) {
    if (state.phase() == ReplicaPhase.DRAINING) {
      epochEndResolver.recordOwnFenceMarker(log.head().slot() + 1);
      stepDownWhenApplied(now, out);
    }
  }

  @Override
  public void onFenceMarker(Now now, Effects out) {
    beginResolving("epoch " + epoch + " is fenced at slot " + pipeline.fencedAt(), now, out);
  }

  /**
   * Handles a newer root manifest. If it has a later epoch, this leader has been deposed and starts
   * determining which of its in-flight slots were committed.
   */
  void onNewRoot(Now now, Effects out) {
    if (rootCache.requireRoot().epoch() > epoch) {
      RootManifest root = rootCache.requireRoot();
      beginResolving("epoch " + root.epoch() + " is led by " + root.leader().node(), now, out);
    }
  }

  private void beginResolving(String reason, Now now, Effects out) {
    if (ended || epochEndResolver.isKnown()) {
      return;
    }
    if (state.phase() != ReplicaPhase.RESOLVING) {
      transfer.fail(Refusal.notLeader(null), out);
      reads.close(Refusal.notLeader(null), out);
      publisher.stop();
      resolvingSinceNanos = now.monotonicNanos();
      state.setPhase(ReplicaPhase.RESOLVING, reason);
      out.trace(
          new Trace.Noted(
              "s3 rule: Reread the root object after finding a fence marker or a log gap", reason));
    }
    epochEndResolver.tryResolve(now, out);
  }

  /** Called when the state machine has applied more entries. */
  void onApplied(Now now, Effects out) {
    pipeline.onApplied(log.applied(), now);
    if (epochEndResolver.isKnown()) {
      stepDownWhenApplied(now, out);
    }
  }

  /**
   * Steps down once all entries committed in this epoch have been applied. Clients receive their
   * results when their entries are applied, so stepping down earlier would fail commands that have
   * succeeded. A leader that cannot serve does not wait.
   */
  private void stepDownWhenApplied(Now now, Effects out) {
    boolean answered =
        log.applied() >= epochEndResolver.endSlot() - 1
            || state.role() != Role.LEADER
            || !memberView.serving().canServe(context.self());
    if (!ended && answered) {
      stepDown(now, out);
    }
  }

  private void close(Effects out) {
    ended = true;
    epochEndResolver.stop();
    pipeline.close();
    publisher.stop();
    reads.close(Refusal.notLeader(null), out);
  }

  private void stepDown(Now now, Effects out) {
    close(out);
    PendingTransfer handover = transfer.pending();
    if (handover != null) {
      pusher.sendToAll(
          new S3Message.HandOver(epoch, epochEndResolver.endSlot(), handover.successor()), out);
    }
    roles.onLeadershipEnded(handover, state.reason(), now, out);
  }

  long epoch() {
    return epoch;
  }

  List<ReplicaStatus.Peer> peers(long nowNanos) {
    return pusher.peers(nowNanos);
  }

  boolean isIdle(Predicate<NodeId> reachable, long nowNanos) {
    // Stay awake until the registry has checked whether an unreachable member has left.
    long checkedNanos = 2 * context.config().timing().failureTimeout().toNanos();
    return isLeading()
        && recoveredNanos == Long.MAX_VALUE
        && pipeline.isEmpty()
        && !bucketHeartbeats.isActive(nowNanos)
        && peers(nowNanos).stream()
            .allMatch(peer -> reachable.test(peer.node()) || peer.silentNanos() > checkedNanos);
  }

  void onPeerAlive(NodeId peer, long atNanos) {
    pusher.onPeerAlive(peer, atNanos);
  }
}
