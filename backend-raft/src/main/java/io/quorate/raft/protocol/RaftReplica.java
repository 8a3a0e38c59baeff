// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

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
import io.quorate.core.protocol.ServingView;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.FatalLogErrorDetector;
import io.quorate.core.quorum.ForwardedReads;
import io.quorate.core.quorum.HeartbeatAckTimes;
import io.quorate.core.quorum.IndirectPing;
import io.quorate.core.quorum.LogReadIdGenerator;
import io.quorate.core.quorum.LogRepair;
import io.quorate.core.quorum.RequestRouter;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.message.RaftMessage;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.AppendReject;
import io.quorate.raft.message.RaftMessage.FetchEntries;
import io.quorate.raft.message.RaftMessage.FetchReply;
import io.quorate.raft.message.RaftMessage.InstallSnapshot;
import io.quorate.raft.message.RaftMessage.PreVote;
import io.quorate.raft.message.RaftMessage.PreVoteReply;
import io.quorate.raft.message.RaftMessage.ReadIndex;
import io.quorate.raft.message.RaftMessage.ReadIndexReply;
import io.quorate.raft.message.RaftMessage.RepairGoal;
import io.quorate.raft.message.RaftMessage.RepairQuery;
import io.quorate.raft.message.RaftMessage.RequestVote;
import io.quorate.raft.message.RaftMessage.SnapshotAck;
import io.quorate.raft.message.RaftMessage.SnapshotWanted;
import io.quorate.raft.message.RaftMessage.StaleTerm;
import io.quorate.raft.message.RaftMessage.TermQuery;
import io.quorate.raft.message.RaftMessage.TermReply;
import io.quorate.raft.message.RaftMessage.TimeoutNow;
import io.quorate.raft.message.RaftMessage.ToLeader;
import io.quorate.raft.message.RaftMessage.VoteReply;
import io.quorate.raft.protocol.election.LeaderElection;
import io.quorate.raft.protocol.election.RaftRole;
import io.quorate.raft.protocol.election.SoftState;
import io.quorate.raft.protocol.log.RaftLog;
import io.quorate.raft.protocol.repair.EntryRepair;
import io.quorate.raft.protocol.repair.RepairRequestHandler;
import io.quorate.raft.protocol.replication.AppendHandler;
import io.quorate.raft.protocol.replication.Progress;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One Raft replica. It applies the rules for all servers in Figure 2 (§5.1) and dispatches each
 * input. Each input causes at most one disk write. Messages that depend on the write are sent only
 * once it is durable.
 *
 * <p>Invariants: a {@link LeaderState} exists if and only if the phase is {@code LEADER}. Handlers
 * see only messages of the current term, except for pre-votes and term queries.
 */
public final class RaftReplica implements ReplicaCore {
  private final RaftConfig config;
  private final NodeId self;
  private final RaftLog log;
  private final SoftState state;
  private final AdaptiveTimeout timeout;
  private final LeaderElection elections;
  private final AppendHandler appendHandler;
  private final RequestRouter router;
  private final HeartbeatAckTimes ackTimes = new HeartbeatAckTimes();
  private final SnapshotHandler snapshots;
  private final DataLossRecovery recovery;
  private final LogRepair repair;
  private final EntryRepair entryRepair;
  private final RepairRequestHandler repairRequestHandler;
  private final LogReadIdGenerator readIds = new LogReadIdGenerator();
  private final long livenessTimeoutNanos;

  private @Nullable LeaderState leadership;
  private long applied;
  private Now lastNow = new Now(0, 0);

  /** Creates a replica, which is inactive until {@link #restore} is called. */
  public RaftReplica(Seat seat, RaftConfig config) {
    this.config = config;
    this.self = seat.self();
    this.log =
        new RaftLog(Configuration.ofVoters(seat.members()), config.pipeline().logWindowBytes());
    this.state = new SoftState(self);
    RaftConfig.Timing timing = config.timing();
    this.timeout =
        new AdaptiveTimeout(
            timing.electionTimeoutMin().toNanos(),
            timing.electionTimeoutMax().toNanos(),
            timing.adaptiveTimeoutMax().toNanos(),
            timing.heartbeatInterval().toNanos());
    this.appendHandler = new AppendHandler(log, state);
    this.livenessTimeoutNanos = timing.electionTimeoutMax().plus(timing.rest()).toNanos();
    ForwardedReads reads =
        new ForwardedReads(
            (leader, requestId, out) ->
                out.send(new Outgoing(leader, new ReadIndex(log.term(), requestId))),
            timing.electionTimeoutMax().toNanos(),
            config.timing().heartbeatInterval().toNanos(),
            seat.random().nextLong() >>> 2);
    this.router = new RequestRouter("raft", config.safeguards().leaseReads(), log, state, reads);
    this.snapshots = new SnapshotHandler(config.snapshots(), log, state);
    long nonce = seat.random().nextLong();
    this.elections = new LeaderElection(config, log, state, timeout, seat.random(), nonce);
    this.recovery = new DataLossRecovery(log, state, nonce, timing.heartbeatInterval().toNanos());
    this.repair =
        new LogRepair(
            "raft repair",
            log,
            state,
            new EntryRepair.Messages(log),
            2 * timing.heartbeatInterval().toNanos());
    this.entryRepair = new EntryRepair(log, state, repair);
    this.repairRequestHandler =
        new RepairRequestHandler(log, state, config.pipeline().appendBytesMax());
  }

  @Override
  public void restore(DurableState durable, Now now, Effects out) {
    if (FatalLogErrorDetector.haltIfSnapshotMissing(durable, out)) {
      return;
    }
    log.restore(durable);
    if (!repair.start(durable.faulty(), now, out)) {
      return;
    }
    applied = log.commit();
    if (!log.dataLossState().isWhole()) {
      state.logIntact(false);
      out.trace(new Trace.Noted("raft repair", recovery.reason()));
    }
    elections.start(now);
    elections.reportRole(out);
    log.flush(now, out);
    reportMembers(out);
  }

  @Override
  public void step(Event event, Now now, Effects out) {
    lastNow = now;
    router.wake(event, message -> message instanceof AppendOk, now);
    switch (event) {
      case Event.Tick tick -> onTick(now, out);
      case Event.Received received -> onReceived(received.from(), received, now, out);
      case Event.Submitted submitted -> router.onSubmitted(submitted, now, out);
      case Event.ReadRequested read -> router.onRead(read, now, out);
      case Event.Persisted persisted -> onPersisted(persisted.token(), now, out);
      case Event.Damaged damaged -> repair.start(damaged.slots(), now, out);
      case Event.Loaded loaded -> onLoaded(loaded, now, out);
      case Event.Applied done -> onApplied(done.slot());
      case Event.SnapshotSaved saved -> onSnapshotSaved(saved.snapshot(), now, out);
      case Event.SnapshotChunk chunk -> onChunkRead(chunk, now, out);
      case Event.SnapshotReceived received -> snapshots.onWritten(received, applied, now, out);
      case Event.ObjectDone done ->
          throw new InvariantViolation("unexpected object store response in Raft: " + done);
      case Event.Room diskSpace -> state.diskFull(!diskSpace.enough());
      case Event.Admin admin -> router.onAdmin(admin, now, out);
      case Event.Disconnected disconnected -> elections.onDisconnected(disconnected.peer(), now);
    }
    repairLog(now, out);
    stepDownIfNeeded(now, out);
    log.flush(now, out);
    log.evict();
    reportMembers(out);
    Check.that(
        (leadership != null) == (state.phase() == RaftRole.LEADER),
        "inconsistent replica state: the role is %s, but the leader state is %s",
        state.phase(),
        leadership == null ? "missing" : "still present");
    Check.that(
        applied <= log.commit(), "applied slot %s exceeds commit slot %s", applied, log.commit());
  }

  /**
   * Reports the members to the runtime. The latest configuration in the log applies even if it is
   * not committed (dissertation §4.1).
   */
  private void reportMembers(Effects out) {
    router.announceMembers(log.configurations().current(), out);
  }

  /**
   * Requests copies of damaged entries from peers. A leader that cannot obtain them gives up
   * leadership.
   */
  private void repairLog(Now now, Effects out) {
    if (repair.deadlineNanos() <= now.monotonicNanos()) {
      entryRepair.tick(readIds.next(), now, out);
    }
    LeaderState leaderState = leadership;
    NodeId successor = repair.takeSuccessor();
    if (entryRepair.mustDiscard()) {
      if (leaderState != null) {
        endLeadership(out);
        elections.becomeFollower(
            null, "discarding a corrupt entry that was never committed", now, out);
      }
      // Flush pending changes first, because a truncation requires a separate write.
      log.flush(now, out);
      entryRepair.discard(out);
    } else if (leaderState != null && successor != null) {
      leaderState.coordinator().transferForRepair(successor, now, out);
    }
  }

  /**
   * Returns the slot up to which log entries are no longer needed, because they have been applied
   * and, if this replica is the leader, replicated to every live follower.
   */
  private long lastUnneededSlot(Now now) {
    LeaderState leaderState = leadership;
    return leaderState == null
        ? applied
        : Math.min(applied, leaderState.followers().commonSlot(recentlyActive(now)));
  }

  /**
   * Returns a filter for recently active followers. The leader retains log entries only for them.
   */
  private Predicate<Progress> recentlyActive(Now now) {
    return follower -> now.monotonicNanos() - follower.contactNanos() < livenessTimeoutNanos;
  }

  private void onTick(Now now, Effects out) {
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      leaderState.tick(isDiskStalled(now), state.diskFull(), now, out);
      return;
    }
    router.tick(now, out);
    if (now.monotonicNanos() >= elections.deadlineNanos()) {
      elections.onTimeout(isDiskStalled(now), now, out);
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
    if (!(received.message() instanceof RaftMessage message)) {
      out.trace(new Trace.Ignored(from, received.message().name(), "not a Raft message"));
      return;
    }
    if (from.equals(self)
        || !(log.configurations().current().has(from) || mayComeFromNewMember(from, message))) {
      out.trace(new Trace.Ignored(from, message.name(), "the sender is not a known peer"));
      return;
    }
    if (message instanceof PreVote request) {
      elections.onPreVote(from, request, now, out);
      return;
    }
    if (message instanceof TermQuery request) {
      out.send(new Outgoing(from, new TermReply(log.term(), request.nonce())));
      return;
    }
    if (message.term() < log.term() && !isValidInAnyTerm(message)) {
      onStaleTerm(from, message, out);
      return;
    }
    if (message.term() > log.term()) {
      if (message instanceof RequestVote request
          && elections.isDisruptiveVoteRequest(request, now)) {
        out.trace(new Trace.Ignored(from, message.name(), "the current leader is still active"));
        out.send(new Outgoing(from, new VoteReply(log.term(), false, request.nonce())));
        return;
      }
      endLeadership(out);
      elections.enterTerm(message.term(), from + " is in term " + message.term(), now, out);
    }
    dispatch(from, message, now, out);
  }

  /**
   * Returns true if the message must be handled even though its sender is not a known member. A
   * leader or candidate may belong to a configuration that this replica does not know yet
   * (dissertation §4.1). A lagging replica must still vote for it and accept its entries.
   */
  private boolean mayComeFromNewMember(NodeId from, RaftMessage message) {
    return from.equals(state.leader())
        || message instanceof PreVote
        || message instanceof RequestVote
        || message instanceof AppendEntries
        || message instanceof InstallSnapshot;
  }

  /**
   * Returns true if the message must be handled even if its term is stale. Pre-vote requests and
   * term queries do not update the receiver's term, so their replies may carry an older term
   * indefinitely.
   */
  private static boolean isValidInAnyTerm(RaftMessage message) {
    return message instanceof TermReply || message instanceof PreVoteReply;
  }

  /** Sends the current term to a stale leader or candidate (§5.1). */
  private void onStaleTerm(NodeId from, RaftMessage message, Effects out) {
    switch (message) {
      case AppendEntries append -> out.send(new Outgoing(from, new StaleTerm(log.term())));
      case InstallSnapshot chunk -> out.send(new Outgoing(from, new StaleTerm(log.term())));
      case RequestVote request ->
          out.send(new Outgoing(from, new VoteReply(log.term(), false, request.nonce())));
      case PreVote request ->
          throw new AssertionError(
              message.name() + " should have been handled before the term check");
      case PreVoteReply reply ->
          throw new AssertionError(
              message.name() + " should not have been rejected for a stale term");
      case VoteReply _ -> {}
      case AppendOk _ -> {}
      case AppendReject _ -> {}
      case StaleTerm _ -> {}
      case SnapshotAck _ -> {}
      case TimeoutNow _ -> {}
      case ReadIndex _ -> {}
      case ReadIndexReply _ -> {}
      case RepairQuery _ -> {}
      case RepairGoal _ -> {}
      case FetchEntries request -> out.send(new Outgoing(from, new StaleTerm(log.term())));
      case FetchReply _ -> {}
      case SnapshotWanted _ -> {}
      case TermQuery request ->
          throw new AssertionError(
              message.name() + " should have been handled before the term check");
      case TermReply reply ->
          throw new AssertionError(
              message.name() + " should not have been rejected for a stale term");
    }
    out.trace(
        new Trace.Ignored(
            from,
            message.name(),
            "stale term " + message.term() + "; the current term is " + log.term()));
  }

  private void dispatch(NodeId from, RaftMessage message, Now now, Effects out) {
    switch (message) {
      case PreVote request ->
          throw new AssertionError(
              message.name() + " should have been handled before the term check");
      case PreVoteReply reply -> elections.onPreVoteReply(from, reply, now, out);
      case RequestVote request -> elections.onRequestVote(from, request, now, out);
      case VoteReply reply -> {
        if (elections.onVoteReply(from, reply, now, out)) {
          becomeLeader(now, out);
        }
      }
      case AppendEntries append -> onAppend(from, append, now, out);
      case InstallSnapshot chunk -> onSnapshotChunk(from, chunk, now, out);
      case TimeoutNow request -> onTimeoutNow(from, request, now, out);
      case ReadIndexReply reply ->
          router.onReadReply(from, reply.name(), reply.requestId(), reply.slot(), now, out);
      case RepairGoal goal -> recovery.onRepairGoal(from, goal, out);
      case StaleTerm notice ->
          out.trace(
              new Trace.Ignored(
                  from, notice.name(), "this replica is already in the sender's term"));
      case ToLeader routed -> dispatchToLeader(from, routed, now, out);
      case FetchEntries request -> repairRequestHandler.onFetch(from, request, readIds.next(), out);
      case FetchReply reply -> entryRepair.onReply(from, reply, lastUnneededSlot(now), now, out);
      case TermQuery request ->
          throw new AssertionError(
              message.name() + " should have been handled before the term check");
      case TermReply reply -> {
        recovery.onTermReply(from, reply, out);
        completeRecovery(now, out);
      }
    }
  }

  private void dispatchToLeader(NodeId from, ToLeader message, Now now, Effects out) {
    LeaderState leaderState = leadership;
    Progress follower = leaderState == null ? null : leaderState.followers().find(from);
    if (leaderState == null || follower == null) {
      out.trace(
          new Trace.Ignored(
              from, message.name(), "this replica is not the leader of the current term"));
      return;
    }
    leaderState.onMessage(follower, message, now, out);
  }

  private void onAppend(NodeId from, AppendEntries append, Now now, Effects out) {
    elections.onLeaderContact(from, append.pauseNanos(), now, out);
    long through = appendHandler.onAppend(from, append, now, out);
    if (append.quorumAgeNanos() != Long.MAX_VALUE && append.commit() <= log.commit()) {
      // Bounded-staleness reads need to know how old this message can be. It echoes an earlier
      // heartbeat round, so it must have been sent after this replica acknowledged that round.
      long earliestSendNanos = ackTimes.notBeforeNanos(log.term(), append.echoedRound());
      state.markFreshAt(earliestSendNanos - append.quorumAgeNanos());
    }
    ackTimes.recordAck(log.term(), append.round(), now.monotonicNanos());
    recovery.onLeaderMessage(from, through, now, out);
    completeRecovery(now, out);
  }

  private void onTimeoutNow(NodeId from, TimeoutNow request, Now now, Effects out) {
    if (!from.equals(state.leader()) || state.phase() != RaftRole.FOLLOWER) {
      out.trace(new Trace.Ignored(from, request.name(), "the sender is not the current leader"));
      return;
    }
    elections.onTimeoutNow(from, isDiskStalled(now), now, out);
  }

  private void completeRecovery(Now now, Effects out) {
    if (recovery.tryComplete(out)) {
      elections.reportRole(out);
      elections.restartTimer(now);
    }
  }

  private void onPersisted(long token, Now now, Effects out) {
    boolean repaired = log.persisted(token);
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      leaderState.advanceCommit(now, out);
      if (repaired) {
        leaderState.onRepaired(now, out);
      }
      return;
    }
    completeRecovery(now, out);
    if (elections.onDurable(now)) {
      becomeLeader(now, out);
    }
  }

  private void onLoaded(Event.Loaded loaded, Now now, Effects out) {
    LeaderState leaderState = leadership;
    if (snapshots.onLoaded(loaded.loadId(), loaded.entries())
        || entryRepair.onLoaded(loaded.loadId(), loaded.entries())
        || repairRequestHandler.onLoaded(loaded.loadId(), loaded.entries(), out)) {
      return;
    }
    if (leaderState == null
        || !leaderState.replicator().onLoaded(loaded.loadId(), loaded.entries(), now, out)) {
      out.trace(
          new Trace.Noted(
              "raft load",
              "ignoring the result of an obsolete log read with ID " + loaded.loadId()));
    }
  }

  private void onApplied(long slot) {
    Check.that(slot >= applied, "applied slot decreased from %s to %s", applied, slot);
    applied = slot;
  }

  private void onSnapshotSaved(SnapshotRef snapshot, Now now, Effects out) {
    log.offer(snapshot);
    LeaderState leaderState = leadership;
    long replicatedSlot = log.commit();
    long pinned = Long.MAX_VALUE;
    if (leaderState != null) {
      replicatedSlot = leaderState.followers().commonSlot(recentlyActive(now));
      pinned =
          leaderState
              .followers()
              .compactionLimit(snapshot.slot(), state.diskFull(), recentlyActive(now));
    }
    snapshots.compact(replicatedSlot, pinned, readIds.next(), out);
  }

  private void onChunkRead(Event.SnapshotChunk chunk, Now now, Effects out) {
    LeaderState leaderState = leadership;
    if (leaderState != null) {
      leaderState.replicator().onChunkRead(chunk, now, out);
    }
  }

  /** Stores a snapshot chunk (§7), unless the log already covers the snapshot. */
  private void onSnapshotChunk(NodeId from, InstallSnapshot chunk, Now now, Effects out) {
    elections.onLeaderContact(from, now, out);
    if (snapshots.onChunk(from, chunk, applied, out)) {
      recovery.onLeaderMessage(from, chunk.snapshot().slot(), now, out);
    }
  }

  private void becomeLeader(Now now, Effects out) {
    List<NodeId> voted = elections.lead(out);
    leadership = new LeaderState(config, log, self, timeout, readIds, now);
    router.becomeLeader(leadership.coordinator(), out);
    leadership.start(voted, now, out);
  }

  private void endLeadership(Effects out) {
    router.stepDown(out);
    leadership = null;
  }

  private void stepDownIfNeeded(Now now, Effects out) {
    LeaderState leaderState = leadership;
    String reason = leaderState == null ? null : leaderState.coordinator().stepDownReason();
    if (leaderState != null && reason != null) {
      out.trace(new Trace.Noted("raft §6.2 check quorum", "the leader steps down: " + reason));
      endLeadership(out);
      elections.becomeFollower(null, reason, now, out);
      if (leaderState.coordinator().shouldYieldElection()) {
        elections.yieldElection(now);
      }
    }
  }

  @Override
  public void expediteElection(Now now) {
    elections.expedite(now);
  }

  @Override
  public long deadlineNanos() {
    LeaderState leaderState = leadership;
    long roleDeadlineNanos =
        leaderState != null
            ? leaderState.coordinator().heartbeats().deadlineNanos()
            : Math.min(elections.deadlineNanos(), router.deadlineNanos());
    return Math.min(roleDeadlineNanos, repair.deadlineNanos());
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
    String reason = state.logIntact() ? state.reason() : recovery.reason();
    return router.status(state.phaseLabel(), reason, new TreeMap<>(), timeout, lastNow);
  }

  @Override
  public boolean isIdle(Predicate<NodeId> reachable) {
    return (state.logIntact() || recovery.isBlocked(reachable)) && router.isIdle(reachable);
  }

  @Override
  public long roundTripNanos(NodeId follower) {
    return router.roundTripNanos(follower);
  }

  @Override
  public void onPeerAlive(NodeId peer, long atNanos) {
    router.onPeerAlive(peer, atNanos);
    elections.onPeerAlive(peer, atNanos);
  }

  @Override
  public void onServingChanged(ServingView view) {
    router.onServingChanged(view);
  }
}
