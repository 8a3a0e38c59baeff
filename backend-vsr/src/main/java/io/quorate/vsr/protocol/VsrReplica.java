// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.LogView;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.Seat;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.Defects;
import io.quorate.core.quorum.ForwardedReads;
import io.quorate.core.quorum.LoadIds;
import io.quorate.core.quorum.RequestRouter;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.VsrMessage;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.GetMembers;
import io.quorate.vsr.message.VsrMessage.GetPrepares;
import io.quorate.vsr.message.VsrMessage.Members;
import io.quorate.vsr.message.VsrMessage.OfPrimary;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.Prepares;
import io.quorate.vsr.message.VsrMessage.ReadIndex;
import io.quorate.vsr.message.VsrMessage.ReadIndexReply;
import io.quorate.vsr.message.VsrMessage.Recovery;
import io.quorate.vsr.message.VsrMessage.RecoveryResponse;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import io.quorate.vsr.message.VsrMessage.ToPrimary;
import io.quorate.vsr.protocol.group.Group;
import io.quorate.vsr.protocol.group.Quorums;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.recovery.Amnesia;
import io.quorate.vsr.protocol.recovery.HeadRecovery;
import io.quorate.vsr.protocol.statetransfer.Checkpoints;
import io.quorate.vsr.protocol.statetransfer.Missing;
import io.quorate.vsr.protocol.statetransfer.OpRepair;
import io.quorate.vsr.protocol.statetransfer.Supplier;
import io.quorate.vsr.protocol.viewchange.SoftState;
import io.quorate.vsr.protocol.viewchange.Status;
import io.quorate.vsr.protocol.viewchange.ViewChange;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One VSR replica. It compares view-numbers (VRR §4) and dispatches each input. A step ends with at
 * most one write, which holds back the messages that depend on it.
 *
 * <p>Invariants: a {@link Primary} exists exactly while the status is {@code PRIMARY}. Handlers see
 * only messages of the current view, except for recovery requests and membership messages. A
 * replica follows a primary only if its log is a prefix of the current view's log.
 */
public final class VsrReplica implements ReplicaCore {
  private final VsrConfig config;
  private final NodeId self;
  private final Group group;
  private final VsrLog log;
  private final Reconfiguration reconfiguration;
  private final SoftState state;
  private final AdaptiveTimeout timeout;
  private final ViewChange viewChange;
  private final Missing missing;
  private final Following following;
  private final Supplier supplier;
  private final Checkpoints checkpoints;
  private final HeadRecovery recovery;
  private final Amnesia amnesia;
  private final OpRepair repair;
  private final RequestRouter router;
  private final LoadIds loads = new LoadIds();

  private @Nullable Primary primary;
  private @Nullable NodeId askedLast;
  private long viewSeen;
  private long applied;
  private Now lastNow = new Now(0, 0);

  /** Creates a replica, which is inactive until {@link #restore} is called. */
  public VsrReplica(Seat seat, VsrConfig config) {
    this.config = config;
    this.self = seat.self();
    Configuration founders = Configuration.ofVoters(seat.members());
    this.group =
        new Group(
            self,
            founders,
            voters ->
                Quorums.of(
                    voters,
                    config.safeguards().replicationQuorum(),
                    config.safeguards().viewChangeQuorum()));
    long heartbeatNanos = config.timing().heartbeatInterval().toNanos();
    this.log = new VsrLog(founders, config.pipeline().logWindowBytes());
    this.reconfiguration = new Reconfiguration(log, group);
    this.state = new SoftState(self);
    this.timeout =
        new AdaptiveTimeout(
            config.patienceMinNanos(),
            config.patienceMaxNanos(),
            config.timing().patienceMax().toNanos(),
            heartbeatNanos);
    this.viewChange = new ViewChange(config, log, group, state, loads, timeout, seat.random());
    this.missing = new Missing(log, config.pipeline().aheadBytesMax(), heartbeatNanos);
    this.supplier = new Supplier(log, loads, config.pipeline().prepareBytesMax());
    this.checkpoints = new Checkpoints(log, loads, config.snapshots().retainSlots());
    long nonce = seat.random().nextLong() | 1;
    this.recovery = new HeadRecovery(log, nonce, heartbeatNanos);
    this.amnesia = new Amnesia(log, group, state, nonce, 2 * heartbeatNanos);
    this.repair = new OpRepair(log, group, 2 * heartbeatNanos);
    this.following =
        new Following(log, group, state, viewChange, missing, checkpoints, recovery, repair);
    ForwardedReads reads =
        new ForwardedReads(
            (primary, requestId, out) ->
                log.send(new Outgoing(primary, new ReadIndex(log.view(), requestId)), out),
            config.patienceMaxNanos(),
            heartbeatNanos,
            seat.random().nextLong() >>> 2);
    this.router = new RequestRouter("vsr", config.safeguards().leaseReads(), log, state, reads);
  }

  @Override
  public void restore(DurableState durable, Now now, Effects out) {
    lastNow = now;
    if (Defects.haltsWithoutSnapshot(durable, out)) {
      return;
    }
    log.restore(durable);
    group.become(log.members().configuration());
    if (repair.haltsAlone(durable.faulty(), out)) {
      return;
    }
    out.members(group.configuration());
    repair.wake(durable.faulty(), now, out);
    viewSeen = log.view();
    applied = log.commit();
    viewChange.start(now, out);
    askIfDiskLost(now, out);
    log.flush(now, out);
  }

  @Override
  public void step(Event event, Now now, Effects out) {
    lastNow = now;
    router.wake(event, message -> message instanceof PrepareOk || message instanceof CommitOk, now);
    switch (event) {
      case Event.Tick tick -> onTick(now, out);
      case Event.Received received -> onReceived(received.from(), received, now, out);
      case Event.Submitted submitted -> router.onSubmitted(submitted, now, out);
      case Event.ReadRequested read -> router.onRead(read, now, out);
      case Event.Persisted persisted -> onPersisted(persisted.token(), now, out);
      case Event.Loaded loaded -> onLoaded(loaded, now, out);
      case Event.Damaged damaged -> {
        if (!repair.haltsAlone(damaged.slots(), out)) {
          repair.wake(damaged.slots(), now, out);
        }
      }
      case Event.Applied done -> onApplied(done.slot());
      case Event.SnapshotSaved saved -> onSnapshotSaved(saved.snapshot(), out);
      case Event.SnapshotChunk chunk -> {
        Primary leading = primary;
        if (leading != null) {
          leading.onChunkRead(chunk, now, out);
        }
      }
      case Event.SnapshotReceived received ->
          following.onSnapshotReceived(received, applied, now, out);
      case Event.ObjectDone done ->
          throw new InvariantViolation("unexpected object store response in VSR: " + done);
      case Event.Room room -> {
        state.diskFull(!room.enough());
        checkpoints.diskFull(!room.enough());
      }
      case Event.Admin admin -> router.onAdmin(admin, now, out);
      case Event.Disconnected gone -> viewChange.onDisconnected(gone.peer(), now);
    }
    settle(now, out);
    log.flush(now, out);
    log.evict();
    Check.that(
        (primary != null) == (state.status() == Status.PRIMARY),
        "status %s is inconsistent with the primary state (%s)",
        state.status(),
        primary == null ? "none" : "some");
    Check.that(
        applied <= log.commit(), "applied slot %s exceeds commit slot %s", applied, log.commit());
  }

  /** Runs after every input: applies pending role changes and requests missing or damaged ops. */
  private void settle(Now now, Effects out) {
    noticeView();
    noticeMembers(now, out);
    Primary leading = primary;
    if (leading != null) {
      String why =
          !log.faulty().isEmpty()
                  && repair.stuck(Math.min(applied, leading.duties().followers().commonSlot(now)))
              ? "an op is corrupt locally and the peers have compacted it"
              : leading.duties().resignation();
      if (why != null) {
        out.trace(new Trace.Noted("vsr §4.1 resigns", why));
        stepDown(out);
        viewChange.abdicate(why, now, out);
      } else if (leading.wantedView() > log.view() && !viewChange.campaigns()) {
        viewChange.propose(leading.wantedView(), now, out);
        stepDownIfMoved(out);
      } else if (leading.wantedView() == 0 && viewChange.campaigns()) {
        viewChange.withdraw();
      }
    }
    if (viewChange.mayLead()) {
      lead(now, out);
    }
    noticeView();
    repair.tick(now, out);
    if (viewChange.completing()) {
      missing.askIfIdle(now);
      NodeId holder = viewChange.holderOf(log.last() + 1, askedLast);
      if (now.monotonicNanos() >= missing.deadlineNanos()) {
        askedLast = holder;
      }
      missing.ask(holder, now, out);
    } else if (following.mayAsk()) {
      missing.askIfIdle(now);
      missing.ask(state.primary(), now, out);
    }
  }

  private void noticeMembers(Now now, Effects out) {
    long first = reconfiguration.takeUp(primary, now, out);
    if (first > log.view() && group.has(self)) {
      enterView(first, "the new configuration starts in view " + first, now, out);
    } else if (primary != null && !group.has(self)) {
      // The new voters do not wait for its lease. Rule: Step down when removed.
      stepDown(out);
      viewChange.abdicate("removed from the group", now, out);
    }
  }

  /** Discards pending state from the previous view if the view has changed. */
  private void noticeView() {
    if (viewSeen != log.view()) {
      viewSeen = log.view();
      missing.reset();
      supplier.reset();
      following.forget();
      askedLast = null;
    }
  }

  private void stepDownIfMoved(Effects out) {
    if (state.status() != Status.PRIMARY) {
      stepDown(out);
    }
  }

  private void onTick(Now now, Effects out) {
    long nowNanos = now.monotonicNanos();
    Primary leading = primary;
    if (leading != null && nowNanos >= leading.deadlineNanos()) {
      leading.tick(diskStalled(now), state.diskFull(), now, out);
    }
    askIfDiskLost(now, out);
    router.tick(now, out);
    if (nowNanos >= viewChange.deadlineNanos()) {
      viewChange.onTick(now, out);
      stepDownIfMoved(out);
    }
  }

  private boolean diskStalled(Now now) {
    return log.isStalled(config.timing().diskStallTimeout().toNanos(), now);
  }

  private void onReceived(NodeId from, Event.Received received, Now now, Effects out) {
    if (!(received.message() instanceof VsrMessage message)) {
      out.trace(new Trace.Ignored(from, received.message().name(), "not a VSR message"));
      return;
    }
    if (from.equals(self) || reconfiguration.differ(from, message, primary, out)) {
      out.trace(new Trace.Ignored(from, message.name(), "the sender is not a known peer"));
      return;
    }
    if (message.view() < log.view()) {
      if (message instanceof Recovery question) {
        onRecovery(from, question, now, out);
      } else {
        onEarlierView(from, message, now, out);
      }
      return;
    }
    if (message.view() > log.view()) {
      if (viewChange.postpones(from, message, now)) {
        out.trace(new Trace.Ignored(from, message.name(), "this view's primary may have a lease"));
        return;
      }
      enterView(message.view(), from + " is in view " + message.view(), now, out);
    }
    if (viewChange.isLeaving()
        && from.equals(state.primary())
        && !(message instanceof StartViewChange)) {
      out.trace(new Trace.Ignored(from, message.name(), "about to enter a later view"));
      return;
    }
    dispatch(from, message, now, out);
    stepDownIfMoved(out);
  }

  private void enterView(long view, String why, Now now, Effects out) {
    viewChange.enter(view, why, now, out);
    noticeView();
    stepDownIfMoved(out);
  }

  /**
   * Handles a message from an earlier view. A primary or a recovering replica may notify the sender
   * of the current view.
   */
  private void onEarlierView(NodeId from, VsrMessage message, Now now, Effects out) {
    Primary leading = primary;
    boolean news =
        message instanceof Prepare
            || message instanceof Commit
            || message instanceof StartView
            || message instanceof StartViewChange
            || message instanceof DoViewChange
            || message instanceof RequestStartView;
    if (leading != null && news) {
      leading.onLateViewChange(from, out);
    } else if (message instanceof Commit || message instanceof Prepare) {
      recovery.onEarlierPrimary(from, now, out);
    }
    out.trace(
        new Trace.Ignored(
            from,
            message.name(),
            "stale view " + message.view() + "; the current view is " + log.view()));
  }

  private void dispatch(NodeId from, VsrMessage message, Now now, Effects out) {
    switch (message) {
      case StartViewChange vote -> viewChange.onStartViewChange(from, vote, now, out);
      case DoViewChange change -> {
        Primary leading = primary;
        if (leading != null) {
          leading.onLateViewChange(from, out);
        } else {
          viewChange.onDoViewChange(from, change, now, out);
        }
      }
      case OfPrimary told -> following.onMessage(from, told, applied, now, out);
      case ReadIndexReply reply ->
          router.onReadReply(from, reply.name(), reply.requestId(), reply.op(), now, out);
      case Prepares prepares -> following.onPrepares(from, prepares, now, out);
      case GetPrepares question -> onGetPrepares(from, question, now, out);
      case Recovery question -> onRecovery(from, question, now, out);
      case RecoveryResponse answer -> onRecoveryResponse(from, answer, now, out);
      case ToPrimary told -> toPrimary(from, told, now, out);
      case Members told -> throw new AssertionError("must be handled before the view check");
      case GetMembers question -> throw new AssertionError("must be handled before the view check");
    }
  }

  private void onRecovery(NodeId from, Recovery question, Now now, Effects out) {
    Primary leading = primary;
    boolean asPrimary = leading != null && leading.admitsRecovery(from, question.nonce());
    if (amnesia.onRecovery(from, question, asPrimary, out) && leading != null) {
      leading.onRecovery(from, now);
    }
  }

  private void onRecoveryResponse(NodeId from, RecoveryResponse answer, Now now, Effects out) {
    if (amnesia.onResponse(from, answer, out)) {
      viewChange.explain("the disk was lost; fetching the primary's log", out);
      recovery.onPrimary(group.primaryOf(log.view()), now, out);
    } else {
      explainLoss(out);
    }
  }

  private void askIfDiskLost(Now now, Effects out) {
    amnesia.tick(now, out);
    explainLoss(out);
  }

  private void explainLoss(Effects out) {
    if (log.incarnations().diskLost()) {
      viewChange.explain(amnesia.reason(), out);
    }
  }

  private void toPrimary(NodeId from, ToPrimary message, Now now, Effects out) {
    Primary leading = primary;
    if (leading == null) {
      out.trace(new Trace.Ignored(from, message.name(), "not the primary of this view"));
      return;
    }
    leading.onMessage(from, message, now, out);
  }

  private void onGetPrepares(NodeId from, GetPrepares question, Now now, Effects out) {
    Primary leading = primary;
    if (leading != null) {
      leading.onGetPrepares(from, question, now, out);
    } else if (log.muted() && group.leads(log.view())) {
      // Backups do not verify ops from their primary, and these may be ops that it had truncated.
      // Rule: Trust no description of a log that lost its tail.
      out.trace(
          new Trace.Ignored(from, question.name(), "the local log may differ from the view's log"));
    } else {
      supplier.give(from, question.fromOp(), question.throughOp(), out);
    }
  }

  private void onPersisted(long token, Now now, Effects out) {
    log.persisted(token);
    Primary leading = primary;
    if (leading != null) {
      leading.advanceCommit(now, out);
      return;
    }
    following.completeRecovery(now, out);
    viewChange.onDurable(now, out);
  }

  private void onLoaded(Event.Loaded loaded, Now now, Effects out) {
    boolean awaitedHere =
        checkpoints.onLoaded(loaded.loadId(), loaded.entries())
            || viewChange.onLoaded(loaded.loadId(), loaded.entries(), now, out)
            || supplier.onLoaded(loaded.loadId(), loaded.entries(), out);
    if (!awaitedHere) {
      out.trace(new Trace.Noted("vsr load", "ignoring obsolete log read " + loaded.loadId()));
    }
  }

  private void onApplied(long slot) {
    Check.that(slot >= applied, "applied slot decreased from %s to %s", applied, slot);
    applied = slot;
  }

  private void onSnapshotSaved(SnapshotRef snapshot, Effects out) {
    log.offer(snapshot);
    if (primary == null) {
      checkpoints.compact(
          group.members().size() == 1 ? snapshot.slot() : checkpoints.ofQuorum(),
          Long.MAX_VALUE,
          out);
    }
  }

  private void lead(Now now, Effects out) {
    viewChange.lead(now, out);
    missing.reset();
    following.forget();
    primary = new Primary(config, log, group, supplier, checkpoints, timeout, now);
    router.lead(primary.duties(), out);
    primary.start(viewChange.commit(), now, out);
  }

  private void stepDown(Effects out) {
    router.stepDown(out);
    primary = null;
  }

  @Override
  public long deadlineNanos() {
    Primary leading = primary;
    long due =
        Math.min(
            Math.min(repair.deadlineNanos(), amnesia.deadlineNanos()),
            Math.min(viewChange.deadlineNanos(), router.deadlineNanos()));
    if (leading != null) {
      return Math.min(due, leading.deadlineNanos());
    }
    return viewChange.completing() || following.mayAsk()
        ? Math.min(due, missing.deadlineNanos())
        : due;
  }

  @Override
  public boolean saturated(boolean full, Now now) {
    return router.saturated();
  }

  @Override
  public String withoutRoom() {
    return router.withoutRoom();
  }

  @Override
  public LogView log() {
    return log.window();
  }

  @Override
  public ReplicaStatus status() {
    TreeMap<String, String> details = new TreeMap<>();
    details.put("last_normal_view", Long.toString(log.lastNormalView()));
    details.put("checkpoint", Long.toString(log.checkpoint()));
    details.put("quorum_checkpoint", Long.toString(checkpoints.ofQuorum()));
    if (log.op() > log.last()) {
      details.put("ops_missing", Long.toString(log.op() - log.last()));
    }
    if (primary != null) {
      boolean agree = primary.clocksAgree(lastNow);
      details.put("clocks", agree ? "agree" : "disagree: consensus time follows the middle one");
    }
    boolean transfers = state.status() == Status.VIEW_CHANGE && following.awaitsSnapshot();
    String phase = transfers ? "state-transfer" : state.status().word();
    return router.status(phase, state.reason(), details, timeout, lastNow);
  }
}
