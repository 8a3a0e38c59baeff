// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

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
import io.quorate.core.quorum.IndirectPing;
import io.quorate.core.quorum.LogRepair;
import io.quorate.core.quorum.RequestRouter;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.message.PaxosMessage;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.paxos.message.PaxosMessage.FetchResponse;
import io.quorate.paxos.message.PaxosMessage.FromLeader;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.Nack;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.message.PaxosMessage.ReadIndex;
import io.quorate.paxos.message.PaxosMessage.ReadIndexReply;
import io.quorate.paxos.message.PaxosMessage.RecoveryRequest;
import io.quorate.paxos.message.PaxosMessage.RecoveryResponse;
import io.quorate.paxos.message.PaxosMessage.RepairRequest;
import io.quorate.paxos.message.PaxosMessage.RepairResponse;
import io.quorate.paxos.message.PaxosMessage.SnapshotAck;
import io.quorate.paxos.message.PaxosMessage.SnapshotChunk;
import io.quorate.paxos.message.PaxosMessage.SnapshotWanted;
import io.quorate.paxos.message.PaxosMessage.TakeOver;
import io.quorate.paxos.message.PaxosMessage.ToLeader;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One Paxos replica, acting as proposer, acceptor and learner. It checks the ballot of each message
 * and dispatches the message to the responsible role. Each protocol input causes at most one disk
 * write. Messages that depend on the write are sent only once it is durable.
 *
 * <p>Invariant: a {@link Leader} exists if and only if the replica leads the promised ballot.
 */
public final class PaxosReplica implements ReplicaCore {
  /**
   * The maximum number of decided slots that a proposer may be missing. An acceptor rejects the
   * Prepare of a proposer that is further behind.
   */
  private static final long LAG_MAX = 1024;

  private final PaxosConfig config;
  private final NodeId self;
  private final PaxosLog log;
  private final SoftState state;
  private final Quorums quorums;
  private final AdaptiveTimeout timeout;
  private final ElectionTimer timer;
  private final Proposer proposer;
  private final Acceptor acceptor;
  private final Learner learner;
  private final EntrySender sender;
  private final PaxosLogCompactor compaction;
  private final AcceptorRecovery recovery;
  private final LogRepair repair;
  private final RequestRouter router;
  private @Nullable Leader leader;
  private long applied;
  private Now lastNow = new Now(0, 0);

  /** Creates a replica, which is inactive until {@link #restore} is called. */
  public PaxosReplica(Seat seat, PaxosConfig config) {
    PaxosConfig.Timing timing = config.timing();
    PaxosConfig.Pipeline pipeline = config.pipeline();
    long heartbeatNanos = timing.heartbeatInterval().toNanos();
    this.config = config;
    this.self = seat.self();
    this.log =
        new PaxosLog(
            Configuration.ofVoters(seat.members()),
            pipeline.logWindowBytes(),
            pipeline.aheadBytesMax());
    this.state = new SoftState(self);
    this.quorums = new Quorums(config.acceptQuorum());
    this.timeout =
        new AdaptiveTimeout(
            timing.electionTimeoutMin().toNanos(),
            timing.electionTimeoutMax().toNanos(),
            timing.adaptiveTimeoutMax().toNanos(),
            heartbeatNanos);
    long nonce = seat.random().nextLong();
    this.timer = new ElectionTimer(config, log, state, timeout, seat.random());
    this.proposer = new Proposer(config, log, state, quorums, timeout, timer, nonce);
    this.acceptor = new Acceptor(log, state);
    this.compaction = new PaxosLogCompactor(log);
    this.learner = new Learner(log, state, heartbeatNanos);
    this.sender = new EntrySender(config, log);
    this.recovery = new AcceptorRecovery(log, state, nonce, heartbeatNanos);
    this.repair =
        new LogRepair(
            "paxos repair", log, state, new RepairMessageFactory(log), 2 * heartbeatNanos);
    ForwardedReads reads =
        new ForwardedReads(
            (to, requestId, out) ->
                out.send(new Outgoing(to, new ReadIndex(log.promised(), requestId))),
            timing.electionTimeoutMax().toNanos(),
            heartbeatNanos,
            seat.random().nextLong() >>> 2);
    this.router = new RequestRouter("paxos", config.leases().reads(), log, state, reads);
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
    SnapshotRef snapshot = durable.snapshot();
    applied = snapshot == null ? 0 : snapshot.slot();
    if (log.commit() > applied) {
      out.commit(log.commit());
    }
    if (!log.dataLossState().isWhole()) {
      state.setIntact(false);
      out.trace(new Trace.Noted("paxos repair", recovery.reason()));
    }
    proposer.start(now);
    proposer.becomeFollower(null, "started", now, out);
    log.flush(now, out);
    reportMembers(out);
  }

  @Override
  public void step(Event event, Now now, Effects out) {
    lastNow = now;
    switch (event) {
      case Event.Tick tick -> onTick(now, out);
      case Event.Received received -> onReceived(received.from(), received, now, out);
      case Event.Submitted submitted -> router.onSubmitted(submitted, now, out);
      case Event.ReadRequested read -> router.onRead(read, now, out);
      case Event.Persisted persisted -> onPersisted(persisted.token(), now, out);
      case Event.Loaded loaded when loaded.loadId() == Proposer.PREDECESSOR_LOAD_ID ->
          loaded.entries().forEach(log::recordLoadedEntry);
      case Event.Loaded loaded -> sender.onLoaded(loaded, leader != null, out);
      case Event.Applied done -> {
        Check.that(
            done.slot() <= log.commit(), "slot %s was applied before it was decided", done.slot());
        applied = done.slot();
      }
      case Event.SnapshotSaved saved -> onSnapshotSaved(saved.snapshot());
      case Event.SnapshotChunk chunk -> {
        Leader activeLeader = leader;
        sender.onChunkRead(
            activeLeader == null ? null : activeLeader.peers().find(chunk.to()), chunk, now, out);
      }
      case Event.SnapshotReceived received -> learner.onWritten(received, applied, now, out);
      case Event.Room diskSpace -> state.diskFull(!diskSpace.enough());
      case Event.Admin admin -> router.onAdmin(admin, now, out);
      case Event.Disconnected disconnected -> timer.onDisconnected(disconnected.peer(), now);
      case Event.Damaged damaged -> repair.start(damaged.slots(), now, out);
      case Event.ObjectDone done ->
          throw new InvariantViolation("unexpected object store response in Paxos: " + done);
    }
    repairLog(now, out);
    if (recovery.tryComplete(out)) {
      proposer.becomeFollower(state.leader(), "recovery completed", now, out);
    }
    if (proposer.isElected()) {
      becomeLeader(now, out);
    }
    stepDownIfNeeded(now, out);
    log.flush(now, out);
    log.evict();
    reportMembers(out);
    Check.that(
        (leader != null) == state.isLeader(),
        "leader state is inconsistent with role %s (%s)",
        state.phase(),
        state.reason());
  }

  /**
   * Repairs damaged entries with the copies in a peer's reply. If the peer has already compacted a
   * damaged entry, falls back to a snapshot that covers the entry.
   */
  private void onRepairReply(
      NodeId from, RepairResponse reply, long lastUnneededSlot, Now now, Effects out) {
    repair.onEntries(reply.entries(), now, out);
    long first = log.faulty().firstFrom(0);
    if (first > reply.base()) {
      return;
    }
    // The sender has compacted the damaged entry, so only a snapshot can replace it. Use the local
    // snapshot if it covers the entry. Otherwise, request one if the entry is still needed.
    SnapshotRef localSnapshot = log.snapshot();
    long needed = log.faulty().firstFrom(lastUnneededSlot + 1);
    if (localSnapshot != null && localSnapshot.slot() >= first) {
      log.compactThrough(localSnapshot);
    } else if (needed <= reply.base()) {
      repair.requestSnapshot(from, needed, out);
    }
  }

  /**
   * Requests copies of damaged entries from peers. A leader that cannot obtain them gives up
   * leadership.
   */
  private void repairLog(Now now, Effects out) {
    repair.tick(now, out);
    Leader activeLeader = leader;
    NodeId successor = repair.takeSuccessor();
    if (activeLeader != null && successor != null) {
      activeLeader.coordinator().transferForRepair(successor, now, out);
    }
  }

  /**
   * Returns the slot up to which log entries are no longer needed, because they have been applied
   * and, if this replica is the leader, replicated to every live acceptor.
   */
  private long lastUnneededSlot(Now now) {
    Leader activeLeader = leader;
    return activeLeader == null ? applied : Math.min(applied, activeLeader.peers().commonSlot(now));
  }

  /**
   * Tells the runtime which members to connect to. This includes members that an undecided
   * configuration entry adds or removes.
   */
  private void reportMembers(Effects out) {
    router.announceMembers(log.activeConfigurations().largest(), out);
  }

  private void onTick(Now now, Effects out) {
    Leader activeLeader = leader;
    if (activeLeader != null) {
      activeLeader.tick(isDiskStalled(now), state.diskFull(), now, out);
      return;
    }
    router.tick(now, out);
    if (now.monotonicNanos() >= proposer.deadlineNanos()) {
      proposer.tick(isDiskStalled(now), now, out);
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
    if (!(received.message() instanceof PaxosMessage message)) {
      out.trace(new Trace.Ignored(from, received.message().name(), "not a Paxos message"));
      return;
    }
    // Allow these messages from unknown senders, because a leader or proposer may belong to a
    // configuration that this replica has not received yet.
    boolean allowedFromUnknownPeer =
        message instanceof FromLeader
            || message instanceof Prepare
            || message instanceof Promise
            || message instanceof Fetch
            || message instanceof FetchResponse;
    if (from.equals(self)
        || !(allowedFromUnknownPeer || log.activeConfigurations().largest().has(from))) {
      out.trace(new Trace.Ignored(from, message.name(), "the sender is not a known peer"));
      return;
    }
    switch (message) {
      case Prepare request -> onPrepare(from, request, now, out);
      case Promise promise -> proposer.onPromise(from, promise, now, out);
      case FetchResponse response -> proposer.onFetchResponse(from, response, now, out);
      case Nack response -> onNack(from, response, now, out);
      case Fetch request -> onFetch(from, request, now, out);
      case FromLeader routed -> onLeaderMessage(from, routed, now, out);
      case ToLeader routed -> dispatchToLeader(from, routed, now, out);
      case RepairRequest request -> sender.onRepairRequest(from, request, out);
      case RepairResponse response ->
          onRepairReply(from, response, lastUnneededSlot(now), now, out);
      case RecoveryRequest request -> onRecoveryRequest(from, request, out);
      case RecoveryResponse response -> recovery.onRecoveryResponse(from, response, out);
    }
  }

  /**
   * Handles a Prepare request (phase 1b). An acceptor in contact with the leader rejects the
   * request, because the proposer may be the only replica that has lost contact. It also rejects a
   * proposer that lags far behind or would need a snapshot to catch up.
   */
  private void onPrepare(NodeId from, Prepare request, Now now, Effects out) {
    String refusal = rejectionReason(from, request, now);
    if (refusal != null) {
      out.trace(new Trace.Noted("paxos no promise", from + " is denied a promise: " + refusal));
      if (state.leader() == null && isTooFarBehind(request)) {
        // Other acceptors may promise this ballot, but its proposer is too far behind to lead.
        // Record the ballot so that this replica's next attempt uses a higher one.
        proposer.observeBallot(request.ballot());
      }
      acceptor.reject(from, request, out);
      return;
    }
    endLeadership(out);
    acceptor.promise(from, request);
    proposer.becomeFollower(null, from + " requested ballot " + request.ballot(), now, out);
    timer.deferToOtherProposer(now);
    out.expectLeader(from);
  }

  private boolean isTooFarBehind(Prepare request) {
    // A removed acceptor cannot lead instead, and the proposer may lack only its commit marker.
    boolean mustRelyOnProposer =
        !log.configurations().current().isVoter(self) && request.last() >= log.commit();
    return request.last() + LAG_MAX < log.commit()
        || (request.commit() < log.base().slot() && !mustRelyOnProposer);
  }

  /** Returns the reason for rejecting a Prepare request, or null if the request can be granted. */
  private @Nullable String rejectionReason(NodeId from, Prepare request, Now now) {
    // The leader's own request does not end its lease, because it may be from before a restart.
    boolean leaderRetries = from.equals(state.leader()) && !config.leases().reads();
    if (state.heardLeaderWithin(timeout.minNanos(now), now.monotonicNanos())
        && !request.insists()
        && !leaderRetries) {
      return "the current leader is still active";
    }
    if (!state.isIntact()) {
      return "the acceptor may have lost accepted entries";
    }
    if (isTooFarBehind(request)) {
      return "the proposer's log is too far behind";
    }
    if (proposer.hasPriorityOver(from, request, now)) {
      return "the acceptor is running its own election, which has priority";
    }
    return acceptor.canPromise(from, request.ballot())
        ? null
        : "ballot " + log.promised() + " is already promised";
  }

  /** Handles a rejection. A preempted leader steps down and retries with a higher ballot. */
  private void onNack(NodeId from, Nack response, Now now, Effects out) {
    Leader activeLeader = leader;
    if (activeLeader == null || response.promised() <= log.promised()) {
      proposer.onNack(from, response, now, out);
      return;
    }
    proposer.observeBallot(response.promised());
    endLeadership(out);
    proposer.becomeFollower(null, from + " has promised ballot " + response.promised(), now, out);
    proposer.startPhase1(false, now, out);
  }

  private void onFetch(NodeId from, Fetch request, Now now, Effects out) {
    Leader activeLeader = leader;
    AcceptorProgress peer = activeLeader == null ? null : activeLeader.peers().find(from);
    if (request.ballot() != log.promised()) {
      out.trace(
          new Trace.Ignored(
              from,
              request.name(),
              "unexpected ballot "
                  + request.ballot()
                  + "; the promised ballot is "
                  + log.promised()));
    } else if (activeLeader != null && peer != null) {
      peer.recordContact(now);
      if (activeLeader.peers().admitFetch(peer, now)) {
        sender.resendProposals(peer, request, now, out);
      }
    } else if (from.equals(log.promisedTo()) && state.isIntact()) {
      // Serve the request only if no writes were lost. Otherwise the log may no longer contain the
      // entries that this acceptor reported in its promise.
      sender.sendAccepted(from, request, out);
    }
  }

  private void onLeaderMessage(NodeId from, FromLeader message, Now now, Effects out) {
    if (message.ballot() < log.promised()) {
      acceptor.reject(from, message, out);
      return;
    }
    if (message instanceof Heartbeat
        && message.ballot() == log.promised()
        && proposer.isTakingOver(now)) {
      // The leader sends heartbeats until the Prepare arrives. They must not end the attempt.
      out.trace(new Trace.Ignored(from, message.name(), "this replica is taking over"));
      return;
    }
    if (message.ballot() > log.promised() || !from.equals(log.promisedTo())) {
      endLeadership(out);
      log.promise(message.ballot(), from);
    }
    Check.that(leader == null, "found two leaders for the same ballot: %s and %s", from, self);
    proposer.onLeaderContact(from, now, out);
    switch (message) {
      case Accept accept -> {
        acceptor.accept(from, accept, recovery.mustWithholdAcks(), now, out);
        learner.learn(accept.ballot(), accept.commit(), out);
        learner.onAccepted(from, now, out);
      }
      case Heartbeat heartbeat -> {
        learner.onHeartbeat(from, heartbeat, now, out);
        if (!recovery.mustWithholdAcks()) {
          acceptor.acknowledgeHeartbeat(from, heartbeat.ballot(), heartbeat.round(), out);
        }
        recovery.onLeaderHeartbeat(from, now, out);
      }
      case SnapshotChunk chunk -> learner.onChunk(from, chunk, applied, out);
      case TakeOver request -> proposer.onTakeOver(from, isDiskStalled(now), now, out);
      case ReadIndexReply reply ->
          router.onReadReply(from, reply.name(), reply.requestId(), reply.slot(), now, out);
    }
  }

  private void dispatchToLeader(NodeId from, ToLeader message, Now now, Effects out) {
    Leader activeLeader = leader;
    AcceptorProgress peer = activeLeader == null ? null : activeLeader.peers().find(from);
    if (activeLeader == null || peer == null || message.ballot() != log.promised()) {
      out.trace(
          new Trace.Ignored(
              from, message.name(), "this replica is not the leader of the message's ballot"));
      return;
    }
    peer.recordContact(now);
    switch (message) {
      case Accepted response -> activeLeader.onAccepted(peer, response, now, out);
      case SnapshotAck ack ->
          peer.onSnapshotAck(ack.name(), ack.snapshotId(), ack.nextOffset(), now, out);
      case SnapshotWanted wanted -> sender.onSnapshotWanted(peer, wanted.slot(), now, out);
      case ReadIndex request ->
          activeLeader
              .coordinator()
              .heartbeats()
              .onForwardedRead(from, request.requestId(), now, out);
    }
  }

  private void onRecoveryRequest(NodeId from, RecoveryRequest request, Effects out) {
    Leader activeLeader = leader;
    AcceptorProgress peer = activeLeader == null ? null : activeLeader.peers().find(from);
    if (peer != null) {
      peer.reset(); // Its disk has lost entries, or was replaced.
    }
    long last = peer == null ? -1 : log.last();
    out.send(
        new Outgoing(from, new RecoveryResponse(proposer.highestBallot(), request.nonce(), last)));
  }

  private void onPersisted(long token, Now now, Effects out) {
    log.persisted(token);
    Leader activeLeader = leader;
    if (activeLeader != null) {
      activeLeader.advanceCommit(now, out);
    }
  }

  private void onSnapshotSaved(SnapshotRef snapshot) {
    Leader activeLeader = leader;
    long pinned = Long.MAX_VALUE;
    if (activeLeader != null) {
      pinned =
          activeLeader.peers().compactionLimit(snapshot.slot(), state.diskFull(), peer -> true);
    }
    compaction.compact(snapshot, state.diskFull(), pinned);
  }

  private void becomeLeader(Now now, Effects out) {
    proposer.becomeLeader(now, out);
    leader = new Leader(config, log, quorums, self, timeout, now);
    router.becomeLeader(leader.coordinator(), out);
    leader.start(now, out);
  }

  private void endLeadership(Effects out) {
    router.stepDown(out);
    leader = null;
  }

  private void stepDownIfNeeded(Now now, Effects out) {
    Leader activeLeader = leader;
    String reason = activeLeader == null ? null : activeLeader.coordinator().stepDownReason();
    if (activeLeader != null && reason != null) {
      if (activeLeader.coordinator().shouldYieldElection()) {
        timer.yieldElection(now);
      }
      endLeadership(out);
      proposer.becomeFollower(null, reason, now, out);
    }
  }

  @Override
  public void expediteElection(Now now) {
    proposer.expedite(now);
  }

  @Override
  public long deadlineNanos() {
    Leader activeLeader = leader;
    long roleDeadlineNanos =
        activeLeader != null
            ? activeLeader.coordinator().heartbeats().deadlineNanos()
            : Math.min(proposer.deadlineNanos(), router.deadlineNanos());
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
    TreeMap<String, String> details = new TreeMap<>();
    details.put("accepted_ahead", Integer.toString(log.outOfOrderSlots(log.promised()).size()));
    String reason = state.isIntact() ? state.reason() : recovery.reason();
    return router.status(state.phase(), reason, details, timeout, lastNow);
  }

  @Override
  public boolean isIdle(Predicate<NodeId> reachable) {
    return (state.isIntact() || recovery.isBlocked(reachable)) && router.isIdle(reachable);
  }

  @Override
  public long roundTripNanos(NodeId follower) {
    return router.roundTripNanos(follower);
  }

  @Override
  public void onPeerAlive(NodeId peer, long atNanos) {
    router.onPeerAlive(peer, atNanos);
    timer.onPeerAlive(peer, atNanos);
  }

  @Override
  public void onServingChanged(ServingView view) {
    router.onServingChanged(view);
  }
}
