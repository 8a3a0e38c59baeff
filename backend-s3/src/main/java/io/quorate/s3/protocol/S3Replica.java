// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.LogView;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.Seat;
import io.quorate.core.protocol.ServingView;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.S3Config;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.log.HardState;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.members.MemberRegistry;
import io.quorate.s3.protocol.members.MembershipView;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import io.quorate.s3.protocol.store.TimerQueue;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An S3 replica. It dispatches protocol inputs to {@link LeaderState} while it owns an epoch, and
 * to {@link FollowerState} otherwise.
 *
 * <p>Invariants: a {@link LeaderState} exists if and only if this process owns the latest known
 * epoch or is still determining where its epoch ended; every request to the bucket has a handler
 * for every possible result.
 */
public final class S3Replica implements ReplicaCore, RoleTransitionHandler {
  private final ReplicaContext context;
  private final TimerQueue timers = new TimerQueue();
  private final TimerQueue.Action heartbeatTick = this::onHeartbeatTick;
  private final StoreRequestTracker requests;
  private final RootManifestCache rootCache;
  private final StoreContext store;
  private final S3Log log;
  private final MembershipView memberView;
  private final MemberRegistry registry;
  private final SoftState state;
  private final FollowerState followerState;
  private final StatusDetailsFormatter details = new StatusDetailsFormatter();
  private final long heartbeatNanos;
  private @Nullable LeaderState leadership;
  private @Nullable SnapshotRef latestSnapshot;
  private HardState persisted = HardState.NONE;
  private long persistedCommitSlot;

  /**
   * The slot of the initial snapshot if the directory does not show which log it came from, or -1.
   * Until the bucket's log contains or continues it, the snapshot proves no commit. A hard state
   * waits for the next entry, because it would vouch for the snapshot after a restart.
   */
  private long unprovenSlot = -1;

  private long lastToken;
  private long completedToken;
  private long nowNanos;

  /** Whether a backend switch prepared this replica's data directory. */
  private boolean startedBySwitch;

  /**
   * Whether a downloaded snapshot revealed a backend switch that this replica missed. If so,
   * proposals are refused until the runtime restarts the protocol. Otherwise, this replica could
   * report a command as rejected even though other replicas apply it.
   */
  private boolean missedSwitch;

  /** Creates a replica that is idle until {@link #restore} is called. */
  public S3Replica(Seat seat, S3Config config) {
    this.context = ReplicaContext.of(seat, config);
    this.requests = new StoreRequestTracker(context, timers);
    this.rootCache = new RootManifestCache(context.keys());
    RootReader reader = new RootReader(context, rootCache, requests, timers, this::onNewRoot);
    this.log = new S3Log(config.requests().getBytesInFlightMax());
    this.memberView = new MembershipView(context);
    this.registry = new MemberRegistry(context, rootCache, requests, memberView);
    this.state = new SoftState(context.self());
    this.store = new StoreContext(context, rootCache, reader, requests, timers);
    this.followerState = new FollowerState(store, log, registry, memberView, state, this);
    this.heartbeatNanos = config.timing().heartbeatInterval().toNanos();
  }

  @Override
  public void restore(DurableState durable, Now now, Effects out) {
    nowNanos = now.monotonicNanos();
    byte[] hardState = durable.hardState();
    if (hardState != null) {
      persisted = HardState.decode(hardState);
      rootCache.restore(persisted);
      persistedCommitSlot = durable.committed();
      rootCache.recordCommit(persisted.epoch(), persistedCommitSlot);
    }
    SnapshotRef snapshot = durable.snapshot();
    if (snapshot != null) {
      log.restore(snapshot);
      rootCache.startFrom(snapshot);
      latestSnapshot = snapshot;
      if (hardState == null && LogSeal.of(snapshot) == null) {
        unprovenSlot = snapshot.slot();
      }
    }
    startedBySwitch =
        durable.base().slot() > 0 || (snapshot != null && LogSeal.of(snapshot) != null);
    followerState.start(now, out);
    timers.scheduleAt(now.monotonicNanos() + heartbeatNanos, heartbeatTick);
  }

  @Override
  public void step(Event event, Now now, Effects out) {
    nowNanos = now.monotonicNanos();
    switch (event) {
      case Event.Tick tick -> onTick(now, out);
      case Event.Received received -> onReceived(received, now, out);
      case Event.Submitted submitted -> onSubmitted(submitted, now, out);
      case Event.ReadRequested read -> onRead(read.readId(), read.consistency(), now, out);
      case Event.ObjectDone done -> requests.onDone(done.requestId(), done.result(), now, out);
      case Event.Applied applied -> onApplied(applied.slot(), now, out);
      case Event.SnapshotSaved saved -> onSnapshotSaved(saved.snapshot(), out);
      case Event.SnapshotChunk chunk -> {
        LeaderState leaderState = leadership;
        if (leaderState != null) {
          leaderState.onChunk(chunk, now, out);
        }
      }
      case Event.SnapshotReceived received ->
          followerState.download().onReceived(received, now, out);
      case Event.Admin admin -> onAdmin(admin, now, out);
      // The S3 protocol never waits for local writes to become durable.
      case Event.Persisted write -> completedToken = write.token();
      // Local disk space does not matter, because the log is stored in the bucket.
      case Event.Room diskSpace -> {}
      case Event.Disconnected disconnected ->
          followerState.onDisconnected(disconnected.peer(), now);
      case Event.Damaged damaged ->
          throw new InvariantViolation(
              "received a log corruption event, but the S3 backend has no local log: " + damaged);
      case Event.Loaded loaded ->
          out.trace(
              new Trace.Noted(
                  "s3 load", "ignoring the result of unknown log read request " + loaded.loadId()));
    }
    if (log.committed().slot() != unprovenSlot) {
      rootCache.recordCommit(log.committed().epoch(), log.committed().slot());
      persistEvidence(out);
    }
    registry.begin(now, out);
  }

  private void onTick(Now now, Effects out) {
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      leaderState.onTick(now);
    }
    timers.run(now, out);
  }

  /**
   * Persists the identity of the latest root manifest and the commit slot, so that the replica can
   * detect a loss even after a restart. The commit slot alone is written without an fsync, and only
   * while the disk is idle.
   */
  private void persistEvidence(Effects out) {
    HardState seen = rootCache.latestSeen();
    boolean newRoot = !seen.equals(persisted);
    long commitSlot = rootCache.knownCommitSlot();
    if (newRoot || (commitSlot > persistedCommitSlot && completedToken == lastToken)) {
      persisted = seen;
      persistedCommitSlot = commitSlot;
      lastToken++;
      byte[] hardState = newRoot ? seen.encode() : null;
      out.persist(
          new DurableWrite(lastToken, hardState, List.of(), 0, null, List.of(), commitSlot),
          List.of());
    }
  }

  private void onHeartbeatTick(Now now, Effects out) {
    LeaderState leaderState = leadership;
    registry.onHeartbeatTick(leaderState != null, now, out);
    if (leaderState != null) {
      leaderState.onHeartbeatTick(now, out);
    } else {
      followerState.onHeartbeatTick(now, out);
    }
    timers.scheduleAt(now.monotonicNanos() + heartbeatNanos, heartbeatTick);
  }

  private void onNewRoot(Now now, Effects out) {
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      leaderState.onNewRoot(now, out);
    } else {
      followerState.onNewRoot(now, out);
    }
  }

  private void onReceived(Event.Received received, Now now, Effects out) {
    NodeId from = received.from();
    if (!(received.message() instanceof S3Message message)) {
      out.trace(new Trace.Ignored(from, received.message().name(), "not an S3 backend message"));
      return;
    }
    if (from.equals(context.self()) || (context.address().isEmpty() && !memberView.isPeer(from))) {
      out.trace(new Trace.Ignored(from, message.name(), "the sender is not a peer in this group"));
      return;
    }
    registry.onMessage(from, message, now, out);
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      leaderState.onMessage(from, message, now, out);
    } else {
      followerState.onMessage(from, message, now, out);
    }
  }

  private void onSubmitted(Event.Submitted submitted, Now now, Effects out) {
    LeaderState leaderState = leadership;
    if (missedSwitch) {
      out.reject(
          submitted.proposal(),
          Refusal.of(
              RefusalCode.NOT_READY, "this replica has not completed the backend switch yet"));
    } else if (leaderState != null) {
      leaderState.onSubmitted(submitted.proposal(), now, out);
    } else {
      out.reject(submitted.proposal(), Refusal.notLeader(state.leader()));
    }
  }

  private void onRead(long readId, ReadConsistency consistency, Now now, Effects out) {
    if (consistency instanceof ReadConsistency.Lease && context.config().reads().lease().isZero()) {
      out.rejectRead(
          readId,
          Refusal.of(
              RefusalCode.UNSUPPORTED,
              "lease reads are disabled; set quorate.s3.lease to enable them"));
      return;
    }
    if (!(consistency instanceof ReadConsistency.Bounded)) {
      onClientRequest(now);
    }
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      leaderState.onRead(readId, consistency, now, out);
    } else {
      followerState.onRead(readId, consistency, now, out);
    }
  }

  @Override
  public void onClientRequest(Now now) {
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      leaderState.onClientRequest(now);
    } else {
      followerState.onClientRequest(now);
    }
  }

  private void onApplied(long slot, Now now, Effects out) {
    log.markApplied(slot);
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      leaderState.onApplied(now, out);
    } else {
      followerState.onApplied(now, out);
    }
  }

  private void onSnapshotSaved(SnapshotRef snapshot, Effects out) {
    latestSnapshot = snapshot;
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      leaderState.onSnapshot(snapshot, out);
    }
  }

  private void onAdmin(Event.Admin admin, Now now, Effects out) {
    LeaderState leaderState = leadership;
    switch (admin.command()) {
      case AdminCommand.TransferLeadership transfer -> {
        if (leaderState != null) {
          leaderState.onTransfer(admin.requestId(), transfer.target(), now, out);
        } else {
          out.adminDone(admin.requestId(), Refusal.notLeader(state.leader()));
        }
      }
      case AdminCommand.ChangeMembers change ->
          out.adminDone(
              admin.requestId(),
              Refusal.of(
                  RefusalCode.UNSUPPORTED,
                  "the s3 backend does not support membership commands. To add a replica,"
                      + " start it; to remove a replica, stop it"));
      case AdminCommand.Leave leave -> registry.leave(admin.requestId(), now, out);
      case AdminCommand.TakeSnapshot snapshot ->
          out.adminDone(
              admin.requestId(),
              Refusal.of(
                  RefusalCode.UNSUPPORTED,
                  "snapshot requests must be handled by the runtime, not by the S3 protocol"));
    }
  }

  @Override
  public void onEpochWon(long leaseMillis, Now now, Effects out) {
    LeaderState leaderState = new LeaderState(store, log, memberView, state, this);
    leadership = leaderState;
    leaderState.start(leaseMillis, latestSnapshot, now, out);
  }

  @Override
  public void onSnapshotInstalled(SnapshotRef snapshot) {
    missedSwitch = !startedBySwitch && LogSeal.of(snapshot) != null;
    latestSnapshot = snapshot;
  }

  @Override
  public void onLeadershipEnded(
      @Nullable PendingTransfer handover, String reason, Now now, Effects out) {
    LeaderState ended = leadership;
    if (ended != null) {
      leadership = null;
      followerState.resume(ended.epoch(), handover, reason, now, out);
    }
  }

  @Override
  public void onStoreRecovered(Now now, Effects out) {
    leadership = null;
    followerState.startTakeover("the store is responding again", now, out);
  }

  @Override
  public long deadlineNanos() {
    LeaderState leaderState = leadership;
    long nextSend = leaderState == null ? Long.MAX_VALUE : leaderState.nextSendNanos();
    return Math.min(timers.deadlineNanos(), nextSend);
  }

  @Override
  public void gathered(int commands) {
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      leaderState.pipeline().setQueuedCommands(commands);
    }
  }

  @Override
  public boolean saturated(boolean full, Now now) {
    LeaderState leaderState = leadership;
    return leaderState != null && leaderState.saturated(full, now);
  }

  @Override
  public String withoutRoom() {
    LeaderState leaderState = leadership;
    return leaderState == null ? "" : leaderState.storeFullReason();
  }

  @Override
  public LogView log() {
    return log.view();
  }

  @Override
  public ReplicaStatus status() {
    LeaderState leaderState = leadership;
    String lastError = requests.lastError();
    return new ReplicaStatus(
        context.self(),
        state.role(),
        state.phase().name(),
        state.epoch(),
        state.leader(),
        lastError == null ? state.reason() : state.reason() + "; " + lastError,
        log.view().firstSlot(),
        log.head().slot(),
        log.committed().slot(),
        log.committed().slot(),
        leaderState == null ? List.of() : leaderState.peers(nowNanos),
        details.format(
            rootCache.root(),
            leaderState == null ? null : leaderState.pipeline(),
            lastError,
            followerState.unreachableLeader()));
  }

  @Override
  public boolean isIdle(Predicate<NodeId> reachable) {
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      return leaderState.isIdle(reachable, nowNanos);
    }
    NodeId leader = state.leader();
    return state.phase() == ReplicaPhase.FOLLOWER
        && leader != null
        && reachable.test(leader)
        && followerState.isIdle();
  }

  @Override
  public void onServingChanged(ServingView view) {
    memberView.serving(view);
  }

  @Override
  public void onPeerAlive(NodeId peer, long atNanos) {
    memberView.onPeerAlive(peer);
    if (leadership != null) {
      leadership.onPeerAlive(peer, atNanos);
    } else if (peer.equals(state.leader())) {
      followerState.onSleepingLeaderAlive(atNanos);
    }
  }

  @Override
  public long idleDeadlineNanos() {
    // Only the heartbeat timer is suspended. Polls, retries and outage detection continue.
    if (requests.hasPending()) {
      return deadlineNanos();
    }
    long pollNanos =
        store.reader().lastSuccessNanos() + context.config().timing().rootPollInterval().toNanos();
    return Math.min(
        timers.deadlineNanosExcept(heartbeatTick), Math.max(deadlineNanos(), pollNanos));
  }
}
