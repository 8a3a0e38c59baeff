// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.check.InvariantViolation;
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
import io.quorate.s3.protocol.members.Registry;
import io.quorate.s3.protocol.members.Roster;
import io.quorate.s3.protocol.store.Agenda;
import io.quorate.s3.protocol.store.Requests;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.RootView;
import io.quorate.s3.protocol.store.Site;
import io.quorate.s3.protocol.store.Store;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An S3 replica. It dispatches protocol inputs to {@link Leadership} while it owns an epoch, and to
 * {@link Following} otherwise.
 *
 * <p>Invariants: a {@link Leadership} exists exactly while this incarnation owns the latest known
 * epoch or is still determining where its epoch ended; every request to the bucket has a handler
 * for every possible result.
 */
public final class S3Replica implements ReplicaCore, RoleSwitch {
  private final Site site;
  private final Agenda agenda = new Agenda();
  private final Requests requests;
  private final RootView view;
  private final Store store;
  private final S3Log log;
  private final Roster roster;
  private final Registry registry;
  private final SoftState state;
  private final Following following;
  private final StatusDetails details = new StatusDetails();
  private final long pulseNanos;
  private @Nullable Leadership leadership;
  private @Nullable SnapshotRef newest;
  private HardState persisted = HardState.NONE;
  private long lastToken;
  private long nowNanos;

  /** Creates a replica that is idle until {@link #restore} is called. */
  public S3Replica(Seat seat, S3Config config) {
    this.site = Site.of(seat, config);
    this.requests = new Requests(site, agenda);
    this.view = new RootView(site.keys());
    RootReader reader = new RootReader(site, view, requests, agenda, this::onNewRoot);
    this.log = new S3Log(config.requests().getBytesInFlightMax());
    this.roster = new Roster(site, view);
    this.registry = new Registry(site, view, requests, roster);
    this.state = new SoftState(site.self());
    this.store = new Store(site, view, reader, requests, agenda);
    this.following = new Following(store, log, registry, roster, state, this);
    this.pulseNanos = config.timing().heartbeatInterval().toNanos();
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
      newest = snapshot;
    }
    following.start(now, out);
    agenda.at(now.monotonicNanos() + pulseNanos, this::pulse);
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
        Leadership leading = leadership;
        if (leading != null) {
          leading.onChunk(chunk, now, out);
        }
      }
      case Event.SnapshotReceived received -> following.download().onReceived(received, now, out);
      case Event.Admin admin -> onAdmin(admin, now, out);
      case Event.Persisted persistedNow -> {} // nothing waits for it
      case Event.Room room -> {} // the log is not on the local disk
      case Event.Disconnected gone -> following.onDisconnected(gone.peer(), now);
      case Event.Damaged damaged ->
          throw new InvariantViolation(
              "unexpected corruption report, the S3 backend has no local log: " + damaged);
      case Event.Loaded loaded ->
          out.trace(
              new Trace.Noted("s3 load", "ignoring the result of unknown load " + loaded.loadId()));
    }
    persistRoot(out);
    registry.begin(now, out);
  }

  private void onTick(Now now, Effects out) {
    Leadership leading = leadership;
    if (leading != null) {
      leading.onTick(now);
    }
    agenda.run(now, out);
  }

  /** Persists the latest root's identity, so that an older root is detected after a restart. */
  private void persistRoot(Effects out) {
    HardState seen = view.floor();
    if (!seen.equals(persisted)) {
      persisted = seen;
      lastToken++;
      out.persist(new DurableWrite(lastToken, seen.encode(), 0, null, List.of()), List.of());
    }
  }

  private void pulse(Now now, Effects out) {
    Leadership leading = leadership;
    registry.pulse(leading != null, now, out);
    if (leading != null) {
      leading.pulse(now, out);
    } else {
      following.pulse(now, out);
    }
    agenda.at(now.monotonicNanos() + pulseNanos, this::pulse);
  }

  private void onNewRoot(Now now, Effects out) {
    Leadership leading = leadership;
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
    if (from.equals(site.self()) || (site.address().isEmpty() && !roster.has(from))) {
      out.trace(new Trace.Ignored(from, message.name(), "the sender is not a peer in this group"));
      return;
    }
    registry.heard(from, message, now, out);
    Leadership leading = leadership;
    if (leading != null) {
      leading.onMessage(from, message, now, out);
    } else {
      following.onMessage(from, message, now, out);
    }
  }

  private void onSubmitted(Event.Submitted submitted, Now now, Effects out) {
    Leadership leading = leadership;
    if (leading != null) {
      leading.onSubmitted(submitted.proposal(), now, out);
    } else {
      out.reject(submitted.proposal(), Refusal.notLeader(state.leader()));
    }
  }

  private void onRead(long readId, ReadConsistency consistency, Now now, Effects out) {
    if (consistency instanceof ReadConsistency.Lease && site.config().reads().lease().isZero()) {
      out.rejectRead(
          readId,
          Refusal.of(
              RefusalCode.UNSUPPORTED,
              "lease reads are disabled; set quorate.s3.lease to enable them"));
      return;
    }
    Leadership leading = leadership;
    if (leading != null) {
      leading.onRead(readId, consistency, now, out);
    } else {
      following.onRead(readId, consistency, now, out);
    }
  }

  private void onApplied(long slot, Now now, Effects out) {
    log.appliedTo(slot);
    Leadership leading = leadership;
    if (leading != null) {
      leading.onApplied(now, out);
    } else {
      following.onApplied(now, out);
    }
  }

  private void onSnapshotSaved(SnapshotRef snapshot, Effects out) {
    newest = snapshot;
    following.download().onOwnSnapshot();
    Leadership leading = leadership;
    if (leading != null) {
      leading.onSnapshot(snapshot, out);
    }
  }

  private void onAdmin(Event.Admin admin, Now now, Effects out) {
    Leadership leading = leadership;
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
                  "backend = s3 has no membership commands; start a replica to add it, or "
                      + "stop it to remove it"));
      case AdminCommand.Leave leave -> registry.leave(admin.requestId(), now, out);
      case AdminCommand.TakeSnapshot snapshot ->
          out.adminDone(
              admin.requestId(),
              Refusal.of(RefusalCode.UNSUPPORTED, "snapshots are taken by the runtime"));
    }
  }

  @Override
  public void onWon(long leaseMillis, Now now, Effects out) {
    Leadership won = new Leadership(store, log, roster, state, this);
    leadership = won;
    won.begin(leaseMillis, newest, now, out);
  }

  @Override
  public void onInstall(SnapshotRef snapshot) {
    newest = snapshot;
  }

  @Override
  public void onLeadershipOver(@Nullable Handover handover, String why, Now now, Effects out) {
    Leadership ended = leadership;
    if (ended != null) {
      leadership = null;
      following.resume(ended.epoch(), handover, why, now, out);
    }
  }

  @Override
  public long deadlineNanos() {
    Leadership leading = leadership;
    long roomAt = leading == null ? Long.MAX_VALUE : leading.roomAtNanos();
    return Math.min(agenda.deadlineNanos(), roomAt);
  }

  @Override
  public void gathered(int commands) {
    Leadership leading = leadership;
    if (leading != null) {
      leading.pipeline().onGathered(commands);
    }
  }

  @Override
  public boolean saturated(boolean full, Now now) {
    Leadership leading = leadership;
    return leading != null && leading.saturated(full, now);
  }

  @Override
  public String withoutRoom() {
    Leadership leading = leadership;
    return leading == null ? "" : leading.withoutRoom();
  }

  @Override
  public LogView log() {
    return log.view();
  }

  @Override
  public ReplicaStatus status() {
    Leadership leading = leadership;
    String trouble = requests.trouble();
    return new ReplicaStatus(
        site.self(),
        state.role(),
        state.phase().name(),
        state.epoch(),
        state.leader(),
        trouble == null ? state.reason() : state.reason() + "; " + trouble,
        log.view().firstSlot(),
        log.head().slot(),
        log.committed().slot(),
        log.committed().slot(),
        leading == null ? List.of() : leading.peers(nowNanos),
        details.of(view.root(), leading == null ? null : leading.pipeline(), trouble));
  }
}
