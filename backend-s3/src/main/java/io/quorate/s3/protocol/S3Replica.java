// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.Seal;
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
import org.jspecify.annotations.Nullable;

/**
 * An S3 replica. It dispatches protocol inputs to {@link LeaderState} while it owns an epoch, and
 * to {@link FollowerState} otherwise.
 *
 * <p>Invariants: a {@link LeaderState} exists if and only if this process owns the latest known
 * epoch or is still determining where its epoch ended; every request to the bucket has a handler
 * for every possible result.
 */
public final class S3Replica implements ReplicaCore, RoleTransitions {
  private final ReplicaContext context;
  private final TimerQueue timers = new TimerQueue();
  private final StoreRequestTracker requests;
  private final RootManifestCache view;
  private final StoreContext store;
  private final S3Log log;
  private final MembershipView memberView;
  private final MemberRegistry registry;
  private final SoftState state;
  private final FollowerState following;
  private final StatusDetailsFormatter details = new StatusDetailsFormatter();
  private final long heartbeatNanos;
  private @Nullable LeaderState leadership;
  private @Nullable SnapshotRef newest;
  private HardState persisted = HardState.NONE;
  private long lastToken;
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
    this.view = new RootManifestCache(context.keys());
    RootReader reader = new RootReader(context, view, requests, timers, this::onNewRoot);
    this.log = new S3Log(config.requests().getBytesInFlightMax());
    this.memberView = new MembershipView(context, view);
    this.registry = new MemberRegistry(context, view, requests, memberView);
    this.state = new SoftState(context.self());
    this.store = new StoreContext(context, view, reader, requests, timers);
    this.following = new FollowerState(store, log, registry, memberView, state, this);
    this.heartbeatNanos = config.timing().heartbeatInterval().toNanos();
  }

  @Override
  public void restore(DurableState durable, Now now, Effects out) {
    nowNanos = now.monotonicNanos();
    byte[] hardState = durable.hardState();
    if (hardState != null) {
      persisted = HardState.decode(hardState);
      view.restore(persisted);
    }
    SnapshotRef snapshot = durable.snapshot();
    if (snapshot != null) {
      log.restore(snapshot);
      view.startFrom(snapshot);
      newest = snapshot;
    }
    startedBySwitch = durable.base().slot() > 0 || (snapshot != null && Seal.of(snapshot) != null);
    following.start(now, out);
    timers.at(now.monotonicNanos() + heartbeatNanos, this::onHeartbeatTick);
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
        LeaderState leading = leadership;
        if (leading != null) {
          leading.onChunk(chunk, now, out);
        }
      }
      case Event.SnapshotReceived received -> following.download().onReceived(received, now, out);
      case Event.Admin admin -> onAdmin(admin, now, out);
      // The S3 protocol never waits for local writes to become durable.
      case Event.Persisted persistedNow -> {}
      // Local disk space does not matter, because the log is stored in the bucket.
      case Event.Room room -> {}
      case Event.Disconnected gone -> following.onDisconnected(gone.peer(), now);
      case Event.Damaged damaged ->
          throw new InvariantViolation(
              "received a log corruption event, but the S3 backend has no local log: " + damaged);
      case Event.Loaded loaded ->
          out.trace(
              new Trace.Noted(
                  "s3 load", "ignoring the result of unknown log read request " + loaded.loadId()));
    }
    persistRoot(out);
    registry.begin(now, out);
  }

  private void onTick(Now now, Effects out) {
    LeaderState leading = leadership;
    if (leading != null) {
      leading.onTick(now);
    }
    timers.run(now, out);
  }

  /**
   * Persists the identity of the latest root manifest, so that the replica can detect a rollback of
   * the bucket even after a restart.
   */
  private void persistRoot(Effects out) {
    HardState seen = view.floor();
    if (!seen.equals(persisted)) {
      persisted = seen;
      lastToken++;
      out.persist(new DurableWrite(lastToken, seen.encode(), 0, null, List.of()), List.of());
    }
  }

  private void onHeartbeatTick(Now now, Effects out) {
    LeaderState leading = leadership;
    registry.onHeartbeatTick(leading != null, now, out);
    if (leading != null) {
      leading.onHeartbeatTick(now, out);
    } else {
      following.onHeartbeatTick(now, out);
    }
    timers.at(now.monotonicNanos() + heartbeatNanos, this::onHeartbeatTick);
  }

  private void onNewRoot(Now now, Effects out) {
    LeaderState leading = leadership;
    if (leading != null) {
      leading.onNewRoot(now, out);
    } else {
      following.onNewRoot(now, out);
    }
  }

  private void onReceived(Event.Received received, Now now, Effects out) {
    NodeId from = received.from();
    if (!(received.message() instanceof S3Message message)) {
      out.trace(new Trace.Ignored(from, received.message().name(), "not an S3 backend message"));
      return;
    }
    if (from.equals(context.self()) || (context.address().isEmpty() && !memberView.has(from))) {
      out.trace(new Trace.Ignored(from, message.name(), "the sender is not a peer in this group"));
      return;
    }
    registry.onMessage(from, message, now, out);
    LeaderState leading = leadership;
    if (leading != null) {
      leading.onMessage(from, message, now, out);
    } else {
      following.onMessage(from, message, now, out);
    }
  }

  private void onSubmitted(Event.Submitted submitted, Now now, Effects out) {
    LeaderState leading = leadership;
    if (missedSwitch) {
      out.reject(
          submitted.proposal(),
          Refusal.of(
              RefusalCode.NOT_READY, "this replica has not completed the backend switch yet"));
    } else if (leading != null) {
      leading.onSubmitted(submitted.proposal(), now, out);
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
    LeaderState leading = leadership;
    if (leading != null) {
      leading.onRead(readId, consistency, now, out);
    } else {
      following.onRead(readId, consistency, now, out);
    }
  }

  private void onApplied(long slot, Now now, Effects out) {
    log.appliedTo(slot);
    LeaderState leading = leadership;
    if (leading != null) {
      leading.onApplied(now, out);
    } else {
      following.onApplied(now, out);
    }
  }

  private void onSnapshotSaved(SnapshotRef snapshot, Effects out) {
    newest = snapshot;
    following.download().onOwnSnapshot();
    LeaderState leading = leadership;
    if (leading != null) {
      leading.onSnapshot(snapshot, out);
    }
  }

  private void onAdmin(Event.Admin admin, Now now, Effects out) {
    LeaderState leading = leadership;
    switch (admin.command()) {
      case AdminCommand.TransferLeadership transfer -> {
        if (leading != null) {
          leading.onTransfer(admin.requestId(), transfer.target(), now, out);
        } else {
          out.adminDone(admin.requestId(), Refusal.notLeader(state.leader()));
        }
      }
      case AdminCommand.ChangeMembers wanted ->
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
  public void onWon(long leaseMillis, Now now, Effects out) {
    LeaderState won = new LeaderState(store, log, memberView, state, this);
    leadership = won;
    won.begin(leaseMillis, newest, now, out);
  }

  @Override
  public void onInstall(SnapshotRef snapshot) {
    missedSwitch = !startedBySwitch && Seal.of(snapshot) != null;
    newest = snapshot;
  }

  @Override
  public void onLeadershipOver(
      @Nullable PendingTransfer handover, String reason, Now now, Effects out) {
    LeaderState ended = leadership;
    if (ended != null) {
      leadership = null;
      following.resume(ended.epoch(), handover, reason, now, out);
    }
  }

  @Override
  public long deadlineNanos() {
    LeaderState leading = leadership;
    long nextSend = leading == null ? Long.MAX_VALUE : leading.nextSendNanos();
    return Math.min(timers.deadlineNanos(), nextSend);
  }

  @Override
  public void gathered(int commands) {
    LeaderState leading = leadership;
    if (leading != null) {
      leading.pipeline().onGathered(commands);
    }
  }

  @Override
  public boolean saturated(boolean full, Now now) {
    LeaderState leading = leadership;
    return leading != null && leading.saturated(full, now);
  }

  @Override
  public String withoutRoom() {
    LeaderState leading = leadership;
    return leading == null ? "" : leading.storeFullReason();
  }

  @Override
  public LogView log() {
    return log.view();
  }

  @Override
  public ReplicaStatus status() {
    LeaderState leading = leadership;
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
        leading == null ? List.of() : leading.peers(nowNanos),
        details.of(view.root(), leading == null ? null : leading.pipeline(), lastError));
  }
}
