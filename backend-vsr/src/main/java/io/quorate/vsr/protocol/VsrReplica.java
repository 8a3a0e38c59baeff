// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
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
import io.quorate.core.protocol.ServingView;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.FatalLogErrorDetector;
import io.quorate.core.quorum.ForwardedReads;
import io.quorate.core.quorum.IndirectPing;
import io.quorate.core.quorum.LogReadIdGenerator;
import io.quorate.core.quorum.RequestRouter;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.VsrMessage;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.FromPrimary;
import io.quorate.vsr.message.VsrMessage.GetMembers;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.Members;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.ReadIndex;
import io.quorate.vsr.message.VsrMessage.ReadIndexReply;
import io.quorate.vsr.message.VsrMessage.Recovery;
import io.quorate.vsr.message.VsrMessage.RecoveryResponse;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import io.quorate.vsr.message.VsrMessage.ToPrimary;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import io.quorate.vsr.protocol.group.Quorums;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.recovery.DiskLossRecovery;
import io.quorate.vsr.protocol.recovery.LogTailRecovery;
import io.quorate.vsr.protocol.statetransfer.CheckpointCompactor;
import io.quorate.vsr.protocol.statetransfer.OpFetcher;
import io.quorate.vsr.protocol.statetransfer.OpRepair;
import io.quorate.vsr.protocol.statetransfer.OpSender;
import io.quorate.vsr.protocol.viewchange.SoftState;
import io.quorate.vsr.protocol.viewchange.ViewChange;
import io.quorate.vsr.protocol.viewchange.ViewStatus;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One VSR replica. It checks the view-number of each message (VRR §4), and dispatches protocol
 * inputs to their handlers. Each input causes at most one disk write. Messages that depend on the
 * write are sent only once it is durable.
 *
 * <p>Invariants: a {@link Primary} exists if and only if the status is {@code PRIMARY}. Handlers
 * see only messages of the current view, except for recovery requests and membership messages. A
 * replica follows a primary only if its log is a prefix of the current view's log.
 */
public final class VsrReplica implements ReplicaCore {
  private final VsrConfig config;
  private final NodeId self;
  private final GroupConfiguration group;
  private final VsrLog log;
  private final ReconfigurationHandler reconfiguration;
  private final SoftState state;
  private final AdaptiveTimeout timeout;
  private final ViewChange viewChange;
  private final OpFetcher fetcher;
  private final PrimaryMessageHandler primaryMessages;
  private final OpSender sender;
  private final CheckpointCompactor checkpoints;
  private final LogTailRecovery recovery;
  private final DiskLossRecovery diskLossRecovery;
  private final OpRepair repair;
  private final RequestRouter router;
  private final LogReadIdGenerator readIds = new LogReadIdGenerator();

  private @Nullable Primary primary;
  private @Nullable NodeId lastFetchPeer;
  private long lastSeenView;
  private long applied;
  private Now lastNow = new Now(0, 0);

  /** Creates a replica, which is inactive until {@link #restore} is called. */
  public VsrReplica(Seat seat, VsrConfig config) {
    this.config = config;
    this.self = seat.self();
    Configuration initialMembers = Configuration.ofVoters(seat.members());
    this.group =
        new GroupConfiguration(
            self,
            initialMembers,
            voters ->
                Quorums.of(
                    voters,
                    config.safeguards().replicationQuorum(),
                    config.safeguards().viewChangeQuorum()));
    long heartbeatNanos = config.timing().heartbeatInterval().toNanos();
    this.log = new VsrLog(initialMembers, config.pipeline().logWindowBytes());
    this.reconfiguration = new ReconfigurationHandler(log, group);
    this.state = new SoftState(self);
    this.timeout =
        new AdaptiveTimeout(
            config.viewChangeTimeoutMinNanos(),
            config.viewChangeTimeoutMaxNanos(),
            config.timing().adaptiveTimeoutMax().toNanos(),
            heartbeatNanos);
    this.viewChange = new ViewChange(config, log, group, state, readIds, timeout, seat.random());
    this.fetcher = new OpFetcher(log, config.pipeline().aheadBytesMax(), heartbeatNanos);
    this.sender = new OpSender(log, readIds, config.pipeline().prepareBytesMax());
    this.checkpoints = new CheckpointCompactor(log, readIds, config.snapshots().retainSlots());
    long nonce = seat.random().nextLong() | 1;
    this.recovery = new LogTailRecovery(log, nonce, heartbeatNanos);
    this.diskLossRecovery = new DiskLossRecovery(log, group, state, nonce, 2 * heartbeatNanos);
    this.repair = new OpRepair(log, group, 2 * heartbeatNanos);
    this.primaryMessages =
        new PrimaryMessageHandler(
            log, group, state, viewChange, fetcher, checkpoints, recovery, repair);
    ForwardedReads reads =
        new ForwardedReads(
            (primary, requestId, out) ->
                log.send(new Outgoing(primary, new ReadIndex(log.view(), requestId)), out),
            config.viewChangeTimeoutMaxNanos(),
            heartbeatNanos,
            seat.random().nextLong() >>> 2);
    this.router = new RequestRouter("vsr", config.safeguards().leaseReads(), log, state, reads);
  }

  @Override
  public void restore(DurableState durable, Now now, Effects out) {
    lastNow = now;
    if (FatalLogErrorDetector.haltIfSnapshotMissing(durable, out)) {
      return;
    }
    log.restore(durable);
    group.setConfiguration(log.members().configuration());
    if (repair.haltIfUnrepairable(durable.faulty(), out)) {
      return;
    }
    out.members(group.configuration());
    repair.start(durable.faulty(), now, out);
    lastSeenView = log.view();
    applied = log.commit();
    viewChange.start(now, out);
    tickDiskLossRecovery(now, out);
    log.flush(now, out);
  }

  @Override
  public void restoreMembers(GroupView committed) {
    // Only the log's own last configuration counts, because another may predate a backend switch.
    // Rule: Remember an applied configuration across restarts.
    if (committed.slot() > log.members().slot()
        && committed.slot() == log.configurations().slot()
        && committed.configuration().equals(log.configurations().current())) {
      log.learnMembers(committed);
    }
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
        if (!repair.haltIfUnrepairable(damaged.slots(), out)) {
          repair.start(damaged.slots(), now, out);
        }
      }
      case Event.Applied done -> onApplied(done.slot());
      case Event.SnapshotSaved saved -> onSnapshotSaved(saved.snapshot(), out);
      case Event.SnapshotChunk chunk -> {
        Primary activePrimary = primary;
        if (activePrimary != null) {
          activePrimary.onChunkRead(chunk, now, out);
        }
      }
      case Event.SnapshotReceived received ->
          primaryMessages.onSnapshotReceived(received, applied, now, out);
      case Event.ObjectDone done ->
          throw new InvariantViolation("unexpected object store response in VSR: " + done);
      case Event.Room diskSpace -> {
        state.diskFull(!diskSpace.enough());
        checkpoints.setDiskFull(!diskSpace.enough());
      }
      case Event.Admin admin -> router.onAdmin(admin, now, out);
      case Event.Disconnected disconnected -> viewChange.onDisconnected(disconnected.peer(), now);
    }
    runPendingActions(now, out);
    log.flush(now, out);
    log.evict();
    Check.that(
        (primary != null) == (state.status() == ViewStatus.PRIMARY),
        "inconsistent replica state: the status is %s, but the primary state is %s",
        state.status(),
        primary == null ? "missing" : "still present");
    Check.that(
        applied <= log.commit(), "applied slot %s exceeds commit slot %s", applied, log.commit());
  }

  /** Runs after every input: applies pending role changes and requests missing or damaged ops. */
  private void runPendingActions(Now now, Effects out) {
    checkViewChanged();
    checkMembersChanged(now, out);
    Primary activePrimary = primary;
    if (activePrimary != null) {
      String reason =
          !log.faulty().isEmpty()
                  && repair.isStuck(
                      Math.min(applied, activePrimary.coordinator().followers().commonSlot(now)))
              ? "cannot repair a corrupt op because the other replicas have removed"
                  + " it by log compaction"
              : activePrimary.coordinator().stepDownReason();
      if (reason != null) {
        out.trace(new Trace.Noted("vsr §4.1 resigns", reason));
        stepDown(out);
        viewChange.stepDown(reason, now, out);
      } else if (activePrimary.transferView() > log.view() && !viewChange.isProposingView()) {
        viewChange.proposeView(activePrimary.transferView(), now, out);
        stepDownIfNotPrimary(out);
      } else if (activePrimary.transferView() == 0 && viewChange.isProposingView()) {
        viewChange.withdrawVote();
      }
    }
    if (viewChange.canStartView()) {
      becomePrimary(now, out);
    }
    checkViewChanged();
    repair.tick(now, out);
    if (viewChange.isCompletingLog()) {
      fetcher.requestIfIdle(now);
      NodeId holder = viewChange.findPeerWithOp(log.last() + 1, lastFetchPeer);
      if (now.monotonicNanos() >= fetcher.deadlineNanos()) {
        lastFetchPeer = holder;
      }
      fetcher.request(holder, now, out);
    } else if (primaryMessages.canFetch()) {
      fetcher.requestIfIdle(now);
      fetcher.request(state.primary(), now, out);
    }
  }

  private void checkMembersChanged(Now now, Effects out) {
    long first = reconfiguration.adoptDecided(primary, now, out);
    if (first > log.view() && group.isMember(self)) {
      enterView(first, "the new configuration starts in view " + first, now, out);
    } else if (primary != null && !group.isMember(self)) {
      // Stop serving reads now, because the new voters do not wait for this primary's lease to
      // expire. Rule: Step down when removed.
      stepDown(out);
      viewChange.stepDown("removed from the group", now, out);
    }
  }

  /** Discards pending state from the previous view if the view has changed. */
  private void checkViewChanged() {
    if (lastSeenView != log.view()) {
      lastSeenView = log.view();
      fetcher.reset();
      sender.reset();
      primaryMessages.reset();
      lastFetchPeer = null;
    }
  }

  private void stepDownIfNotPrimary(Effects out) {
    if (state.status() != ViewStatus.PRIMARY) {
      stepDown(out);
    }
  }

  private void onTick(Now now, Effects out) {
    long nowNanos = now.monotonicNanos();
    Primary activePrimary = primary;
    if (activePrimary != null && nowNanos >= activePrimary.deadlineNanos()) {
      activePrimary.tick(isDiskStalled(now), state.diskFull(), now, out);
    }
    tickDiskLossRecovery(now, out);
    router.tick(now, out);
    if (nowNanos >= viewChange.deadlineNanos()) {
      viewChange.onTick(now, out);
      stepDownIfNotPrimary(out);
    }
  }

  private boolean isDiskStalled(Now now) {
    return log.isStalled(config.timing().diskStallTimeout().toNanos(), now);
  }

  private void onReceived(NodeId from, Event.Received received, Now now, Effects out) {
    if (received.message() instanceof IndirectPing ping) {
      router.onPing(from, ping, isDiskStalled(now), out);
      return;
    }
    if (!(received.message() instanceof VsrMessage message)) {
      out.trace(new Trace.Ignored(from, received.message().name(), "not a VSR message"));
      return;
    }
    if (from.equals(self) || reconfiguration.handleMismatch(from, message, primary, out)) {
      out.trace(new Trace.Ignored(from, message.name(), "the sender is not a known peer"));
      return;
    }
    if (message.view() < log.view()) {
      if (message instanceof Recovery request) {
        onRecovery(from, request, now, out);
      } else {
        onStaleView(from, message, now, out);
      }
      return;
    }
    if (message.view() > log.view()) {
      if (viewChange.postponeViewIfLeaseActive(from, message, now)) {
        out.trace(
            new Trace.Ignored(from, message.name(), "the current primary may still hold a lease"));
        return;
      }
      enterView(message.view(), from + " is in view " + message.view(), now, out);
    }
    if (viewChange.hasPostponedView()
        && from.equals(state.primary())
        && !(message instanceof StartViewChange)) {
      out.trace(
          new Trace.Ignored(
              from,
              message.name(),
              "this replica is waiting for the primary's lease to expire before changing"
                  + " views"));
      return;
    }
    dispatch(from, message, now, out);
    stepDownIfNotPrimary(out);
  }

  private void enterView(long view, String reason, Now now, Effects out) {
    viewChange.enter(view, reason, now, out);
    checkViewChanged();
    stepDownIfNotPrimary(out);
  }

  /**
   * Handles a message from an earlier view. A primary, a learner or a recovering replica may notify
   * the sender of the current view.
   */
  private void onStaleView(NodeId from, VsrMessage message, Now now, Effects out) {
    Primary activePrimary = primary;
    boolean needsStartView =
        message instanceof Prepare
            || message instanceof Commit
            || message instanceof StartView
            || message instanceof StartViewChange
            || message instanceof DoViewChange
            || message instanceof RequestStartView;
    if (activePrimary != null && needsStartView) {
      activePrimary.onLateViewChange(from, out);
    } else if (message instanceof Commit && !group.isVoter(self) && !log.isRecovering()) {
      // A learner cannot propose a view, and the primary of its own view may be down.
      log.send(new Outgoing(from, new RequestStartView(log.view(), 0)), out);
    } else if (message instanceof Commit || message instanceof Prepare) {
      recovery.onStalePrimaryMessage(from, now, out);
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
        Primary activePrimary = primary;
        if (activePrimary != null) {
          activePrimary.onLateViewChange(from, out);
        } else {
          viewChange.onDoViewChange(from, change, now, out);
        }
      }
      case FromPrimary routed -> primaryMessages.onMessage(from, routed, applied, now, out);
      case ReadIndexReply reply ->
          router.onReadReply(from, reply.name(), reply.requestId(), reply.op(), now, out);
      case NewState newState -> primaryMessages.onNewState(from, newState, now, out);
      case GetState request -> onGetState(from, request, now, out);
      case Recovery request -> onRecovery(from, request, now, out);
      case RecoveryResponse response -> onRecoveryResponse(from, response, now, out);
      case ToPrimary routed -> dispatchToPrimary(from, routed, now, out);
      case Members routed ->
          throw new AssertionError(
              message.name() + " should have been handled before the view check");
      case GetMembers request ->
          throw new AssertionError(
              message.name() + " should have been handled before the view check");
    }
  }

  private void onRecovery(NodeId from, Recovery request, Now now, Effects out) {
    Primary activePrimary = primary;
    boolean asPrimary =
        activePrimary != null && activePrimary.allowsRecovery(from, request.nonce());
    if (diskLossRecovery.onRecovery(from, request, asPrimary, out) && activePrimary != null) {
      activePrimary.onRecovery(from, now);
    }
  }

  private void onRecoveryResponse(NodeId from, RecoveryResponse response, Now now, Effects out) {
    if (diskLossRecovery.onResponse(from, response, out)) {
      viewChange.updateRecoveryStatus("the disk was lost; fetching the primary's log", out);
      recovery.onPrimaryMessage(group.primaryOf(log.view()), now, out);
    } else {
      reportDiskLoss(out);
    }
  }

  private void tickDiskLossRecovery(Now now, Effects out) {
    diskLossRecovery.tick(now, out);
    reportDiskLoss(out);
  }

  private void reportDiskLoss(Effects out) {
    if (log.recoveryCounts().diskLost()) {
      viewChange.updateRecoveryStatus(diskLossRecovery.reason(), out);
    }
  }

  private void dispatchToPrimary(NodeId from, ToPrimary message, Now now, Effects out) {
    Primary activePrimary = primary;
    if (activePrimary == null) {
      out.trace(
          new Trace.Ignored(
              from, message.name(), "this replica is not the primary of the current view"));
      return;
    }
    activePrimary.onMessage(from, message, now, out);
  }

  private void onGetState(NodeId from, GetState request, Now now, Effects out) {
    Primary activePrimary = primary;
    if (activePrimary != null) {
      activePrimary.onGetState(from, request, now, out);
    } else if (log.isRecovering() && group.isPrimaryOf(log.view())) {
      // Do not send ops if this replica was the primary of this view and is now recovering.
      // Truncated ops may have reappeared when its disk lost writes, and the backups would accept
      // them without verification.
      // Rule: Ignore stored log metadata after lost writes.
      out.trace(
          new Trace.Ignored(from, request.name(), "the local log may differ from the view's log"));
    } else {
      sender.sendOps(from, request.fromOp(), request.throughOp(), out);
    }
  }

  private void onPersisted(long token, Now now, Effects out) {
    log.persisted(token);
    Primary activePrimary = primary;
    if (activePrimary != null) {
      activePrimary.advanceCommit(now, out);
      return;
    }
    primaryMessages.completeRecovery(now, out);
    viewChange.onDurable(now, out);
  }

  private void onLoaded(Event.Loaded loaded, Now now, Effects out) {
    boolean handled =
        checkpoints.onLoaded(loaded.loadId(), loaded.entries())
            || viewChange.onLoaded(loaded.loadId(), loaded.entries(), now, out)
            || sender.onLoaded(loaded.loadId(), loaded.entries(), out);
    if (!handled) {
      out.trace(
          new Trace.Noted(
              "vsr load",
              "ignoring the result of an obsolete log read with ID " + loaded.loadId()));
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
          group.voters().size() == 1 ? snapshot.slot() : checkpoints.quorumCheckpoint(),
          Long.MAX_VALUE,
          out);
    }
  }

  private void becomePrimary(Now now, Effects out) {
    viewChange.lead(now, out);
    fetcher.reset();
    primaryMessages.reset();
    primary = new Primary(config, log, group, sender, checkpoints, timeout, now);
    router.becomeLeader(primary.coordinator(), out);
    primary.start(viewChange.commit(), now, out);
  }

  private void stepDown(Effects out) {
    router.stepDown(out);
    primary = null;
  }

  @Override
  public long deadlineNanos() {
    Primary activePrimary = primary;
    long due =
        Math.min(
            Math.min(repair.deadlineNanos(), diskLossRecovery.deadlineNanos()),
            Math.min(viewChange.deadlineNanos(), router.deadlineNanos()));
    if (activePrimary != null) {
      return Math.min(due, activePrimary.deadlineNanos());
    }
    return viewChange.isCompletingLog() || primaryMessages.canFetch()
        ? Math.min(due, fetcher.deadlineNanos())
        : due;
  }

  @Override
  public boolean saturated(boolean full, Now now) {
    return router.isSaturated(now);
  }

  @Override
  public String withoutRoom() {
    return router.diskFullReason();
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
    details.put("quorum_checkpoint", Long.toString(checkpoints.quorumCheckpoint()));
    if (log.op() > log.last()) {
      details.put("ops_missing", Long.toString(log.op() - log.last()));
    }
    boolean inStateTransfer =
        state.status() == ViewStatus.VIEW_CHANGE && primaryMessages.isWaitingForSnapshot();
    String phase = inStateTransfer ? "state-transfer" : state.status().label();
    return router.status(phase, state.reason(), details, timeout, lastNow);
  }

  @Override
  public boolean isIdle(Predicate<NodeId> reachable) {
    return (primary != null || state.status() == ViewStatus.BACKUP)
        && !log.isRecovering()
        && log.op() == log.last()
        && !viewChange.isProposingView()
        && !viewChange.hasPostponedView()
        && router.isIdle(reachable);
  }

  @Override
  public long roundTripNanos(NodeId follower) {
    return router.roundTripNanos(follower);
  }

  @Override
  public void onPeerAlive(NodeId peer, long atNanos) {
    router.onPeerAlive(peer, atNanos);
    if (primary == null && peer.equals(state.primary())) {
      viewChange.onPrimaryAlive(atNanos);
    }
  }

  @Override
  public void onServingChanged(ServingView view) {
    router.onServingChanged(view);
  }
}
