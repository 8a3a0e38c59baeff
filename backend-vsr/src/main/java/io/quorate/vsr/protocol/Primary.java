// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.MembershipChangeRules;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.FollowerTracker;
import io.quorate.core.quorum.HeartbeatScheduler;
import io.quorate.core.quorum.LeaderCoordinator;
import io.quorate.core.quorum.LeaderOperations;
import io.quorate.core.quorum.LeaderSettings;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.ReadIndex;
import io.quorate.vsr.message.VsrMessage.ReadIndexReply;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StateAck;
import io.quorate.vsr.message.VsrMessage.ToPrimary;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.statetransfer.CheckpointCompactor;
import io.quorate.vsr.protocol.statetransfer.OpSender;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The primary of one view (VRR §4.1). It prepares ops and commits those that are durable on a
 * quorum. {@link LeaderCoordinator} does everything that is not specific to VSR.
 *
 * <p>Invariants: the primary never truncates its log, and it starts the view only after the view's
 * initial log is durable on its own disk.
 */
final class Primary implements LeaderOperations {
  private final VsrConfig config;
  private final VsrLog log;
  private final GroupConfiguration group;
  private final CheckpointCompactor checkpoints;
  private final LeaderCoordinator<BackupProgress> coordinator;
  private final FollowerTracker<BackupProgress> peers;
  private final HeartbeatScheduler heartbeats;
  private final CommitSender commitSender;
  private final StateTransfer stateTransfer;
  private final long lastInheritedOp;

  Primary(
      VsrConfig config,
      VsrLog log,
      GroupConfiguration group,
      OpSender sender,
      CheckpointCompactor checkpoints,
      AdaptiveTimeout timeout,
      Now now) {
    this.config = config;
    this.log = log;
    this.group = group;
    this.checkpoints = checkpoints;
    this.coordinator =
        new LeaderCoordinator<>(
            this, "vsr §4.2 handover", log, group.self(), timeout, settings(config), now);
    this.peers = coordinator.followers();
    this.heartbeats = coordinator.heartbeats();
    this.commitSender = new CommitSender(log, group, peers, heartbeats, checkpoints);
    this.stateTransfer = new StateTransfer(log, sender, config.snapshots().chunkBytes());
    this.lastInheritedOp = log.last();
  }

  private static LeaderSettings settings(VsrConfig config) {
    boolean leases = config.safeguards().leaseReads();
    return new LeaderSettings(
        config.timing().heartbeatInterval().toNanos(),
        config.viewChangeTimeoutMaxNanos(),
        leases ? config.leaseNanos() : 0,
        leases ? 0 : config.timing().rest().toNanos(),
        config.pipeline().batchesInFlightMax(),
        config.pipeline().uncommittedBytesMax());
  }

  /**
   * Starts the view by sending StartView to the backups. Also commits the ops that were reported as
   * committed during the view change (VRR §4.2 step 4).
   */
  void start(long commit, Now now, Effects out) {
    updateMembers(now, out);
    commitTo(commit, out);
    advanceCommit(now, out);
    heartbeats.startRound(0, now, out);
    if (mayAppend()) {
      // This empty op renews all client sessions, so that they do not expire because of an outage.
      // VSR does not need it to commit ops from earlier views.
      prepareControl(EntryKind.TAKEOVER, new byte[0], now, out);
    }
  }

  private void sendStartView(NodeId to, long nonce, Effects out) {
    out.send(new Outgoing(to, new StartView(log.view(), log.commit(), log.summary(), nonce)));
  }

  private long consensusTime(Now now) {
    return Math.max(log.timeFloorNanos(), now.wallNanos());
  }

  /** Prepares an internal op that has no commands. */
  private void prepareControl(EntryKind kind, byte[] payload, Now now, Effects out) {
    prepare(log.newEntry(kind, payload, consensusTime(now)), out);
    advanceCommit(now, out);
  }

  private void prepare(Entry entry, Effects out) {
    Check.that(
        log.nextVoters() == null,
        "cannot prepare op %s while a change of voters is pending",
        entry.slot());
    log.append(entry);
    coordinator.onAppended(entry);
    Prepare message = new Prepare(log.view(), log.commit(), entry);
    for (BackupProgress peer : peers.all()) {
      if (!peers.isPaused(peer) && peer.tryTrack(entry)) {
        out.send(new Outgoing(peer.node(), message));
      }
    }
  }

  /** Returns the time at which {@link #tick} must next be called. */
  long deadlineNanos() {
    return heartbeats.deadlineNanos();
  }

  /** No op may be prepared in this view after a configuration entry that changes the voters. */
  @Override
  public boolean mayAppend() {
    return log.nextVoters() == null;
  }

  /**
   * Assigns an op-number to a batch, and sends it to the backups in parallel with the local write
   * (VRR §4.1).
   */
  @Override
  public void propose(Proposal proposal, Now now, Effects out) {
    Entry entry = log.newEntry(proposal, consensusTime(now));
    out.proposed(proposal, entry);
    prepare(entry, out);
  }

  /** Handles a message from a backup in the current view. */
  void onMessage(NodeId from, ToPrimary message, Now now, Effects out) {
    BackupProgress peer = peer(from);
    peer.recordContact(now);
    switch (message) {
      case PrepareOk ok -> // VRR §4.1 step 5
          acknowledge(peer, ok.op(), ok.hash(), ok.checkpoint(), now, out);
      case CommitOk ok -> {
        peer.recordHeartbeatAck(ok.round());
        peers.reportDisk(from, ok.diskFull(), now);
        acknowledge(peer, ok.op(), ok.hash(), ok.checkpoint(), now, out);
        heartbeats.confirmRounds(now, out);
      }
      case RequestStartView request -> onRequestStartView(peer, request.nonce(), out);
      case StateAck ack ->
          peer.onSnapshotAck(ack.name(), ack.snapshotId(), ack.nextOffset(), now, out);
      case ReadIndex read -> heartbeats.onForwardedRead(from, read.requestId(), now, out);
    }
  }

  private void acknowledge(
      BackupProgress peer,
      long op,
      @Nullable ChainHash hash,
      long checkpoint,
      Now now,
      Effects out) {
    // In this view, a backup can hold only ops that are in the primary's log.
    Check.that(
        op <= log.last(),
        "a backup acknowledged op %s, but the primary's log ends at op %s",
        op,
        log.last());
    ChainHash localHash = hash == null || op < log.base().slot() ? null : log.hashAt(op);
    Check.that(
        localHash == null || localHash.equals(hash),
        "%s acknowledged op %s with a hash that differs from the primary's",
        peer.node(),
        op);
    peer.acknowledge(op, checkpoint);
    if (op == log.last()) {
      peer.resumePush();
    }
    advanceCommit(now, out);
    coordinator.advanceTransfer(out);
  }

  /**
   * Commits the entries that are durable on a quorum. Rule: Count only acknowledgements from the
   * current view.
   */
  void advanceCommit(Now now, Effects out) {
    commitTo(lastReplicatedOp(), out);
    if (log.commit() >= lastInheritedOp) {
      // Reads can now be served, because the commit-number covers every op that earlier primaries
      // committed.
      // Rule: Commit ops from earlier views before serving reads.
      heartbeats.startServing(now, out);
    }
  }

  private void commitTo(long op, Effects out) {
    if (op > log.commit()) {
      coordinator.commitTo(op, out);
      coordinator.completeMembershipChange(out);
    }
  }

  /**
   * Returns the last op that is durable on a quorum, and precedes any change of the voters. The new
   * voters commit that change, so that a quorum of them has stored the decision before a replica
   * applies it.
   */
  private long lastReplicatedOp() {
    long reached = group.quorumValue(peers::match);
    return log.nextVoters() == null ? reached : Math.min(reached, log.configurations().slot() - 1);
  }

  /**
   * Returns the next voters once quorums of both the old and the new ones have the log up to their
   * op, or null. Rule: Prepare no ops in the old configuration after a reconfiguration op.
   */
  @Nullable GroupView decidedVoters() {
    Configuration next = log.nextVoters();
    long at = log.configurations().slot();
    return next != null
            && group.quorumValue(peers::match) >= at
            && group.isReplicated(next, at, peers::match)
        ? new GroupView(at, next)
        : null;
  }

  @Override
  public long quorumReached(ToLongFunction<NodeId> valueOf) {
    return group.quorumValue(valueOf);
  }

  @Override
  public boolean isProposedQuorum(Predicate<NodeId> voters) {
    Configuration next = log.nextVoters();
    return next == null || group.isReplicated(next, 1, node -> voters.test(node) ? 1 : 0);
  }

  /**
   * Rejects a membership change if the configured quorum sizes are invalid for the new group size.
   */
  @Override
  public @Nullable Refusal checkChange(ChangeRequest request) {
    Configuration firstStep =
        MembershipChangeRules.firstStep(group.configuration(), request.change());
    for (Configuration step : MembershipChangeRules.steps(firstStep)) {
      String reason = group.quorumError(step.voters().size());
      if (!reason.isEmpty()) {
        return Refusal.of(RefusalCode.UNSUPPORTED, reason);
      }
    }
    return null;
  }

  /**
   * Appends a configuration entry. VSR does not use joint configurations: the new voters start in a
   * new view (VRR §7).
   */
  @Override
  public void configure(Configuration step, Now now, Effects out) {
    Configuration next = step;
    if (step.isJoint()) {
      Configuration finalConfiguration = MembershipChangeRules.leaveJoint(step);
      next =
          finalConfiguration.from(
              GroupConfiguration.firstViewOf(finalConfiguration, group.self(), log.view()));
    }
    out.trace(new Trace.Noted("vsr §7 members", "proposed configuration: " + next));
    prepareControl(EntryKind.CONFIGURATION, next.encode(), now, out);
  }

  /**
   * Updates the tracked backups to match the current members, sorted by name, and sends StartView
   * to new members.
   */
  void updateMembers(Now now, Effects out) {
    long bytesMax = 2 * config.pipeline().uncommittedBytesMax();
    for (NodeId added :
        peers.update(group.configuration(), node -> new BackupProgress(node, bytesMax, now))) {
      sendStartView(added, 0, out);
    }
    peers.all().sort(Comparator.comparing(BackupProgress::node));
  }

  /**
   * Sends StartView to a backup that has requested the configuration, so that it can join the
   * current view. A backup that still lacks the configuration answers StartView with another
   * request, so it gets at most one per heartbeat round.
   */
  void onGetMembers(NodeId from, Effects out) {
    BackupProgress peer = peers.find(from);
    if (peer != null && peer.isFirstRequestIn(heartbeats.round())) {
      sendStartView(from, 0, out);
    }
  }

  @Override
  public void sendHeartbeats(long pauseNanos, Now now, Effects out) {
    for (BackupProgress peer : peers.all()) {
      commitSender.sendTo(peer, pauseNanos, now, out);
    }
  }

  @Override
  public void answerRead(NodeId backup, long requestId, long op, Effects out) {
    out.send(new Outgoing(backup, new ReadIndexReply(log.view(), requestId, op)));
  }

  void onGetState(NodeId from, GetState request, Now now, Effects out) {
    BackupProgress peer = peer(from);
    peer.recordContact(now);
    if (peers.admitFetch(peer, now)) {
      stateTransfer.onGetState(peer, request, now, out);
    }
  }

  private void onRequestStartView(BackupProgress peer, long nonce, Effects out) {
    NodeId from = peer.node();
    if (nonce != 0) {
      peer.resetAcknowledged();
      out.trace(
          new Trace.Noted("vsr repair", from + " may have lost its log tail; sending StartView"));
    }
    sendStartView(from, nonce, out);
  }

  /** Sends StartView to a replica that is still in the view change. */
  void onLateViewChange(NodeId from, Effects out) {
    sendStartView(from, 0, out);
  }

  /**
   * Returns true if a replica that has lost its disk may recover in this view. Recovery is delayed
   * if the log ends with a change of voters that is not known to be decided. An earlier primary may
   * have decided that change, and the replica may then have taken part in views of the new voters.
   * Such views are ruled out once at least half of the new voters have acknowledged a heartbeat
   * round that began after the replica's first request. Rule: Delay recovery while the
   * configuration may be obsolete.
   *
   * @param nonce the random value that the recovering replica generated at startup
   */
  boolean allowsRecovery(NodeId from, long nonce) {
    long requestRound = peer(from).recoveryRound(nonce, heartbeats.round());
    Configuration next = log.nextVoters();
    return next == null || isRoundAcknowledgedByHalf(next.voters(), requestRound + 1);
  }

  /**
   * Returns true if at least half of the given voters have acknowledged the heartbeat round. This
   * replica counts as having acknowledged it.
   */
  private boolean isRoundAcknowledgedByHalf(List<NodeId> voters, long round) {
    long echoed = voters.stream().filter(voter -> peers.roundOf(voter, round) >= round).count();
    return 2 * echoed >= voters.size();
  }

  /** Discards the acknowledgements of a backup that has lost its disk. */
  void onRecovery(NodeId from, Now now) {
    BackupProgress peer = peer(from);
    peer.recordContact(now);
    peer.resetProgress();
  }

  void onChunkRead(Event.SnapshotChunk chunk, Now now, Effects out) {
    BackupProgress peer = peers.find(chunk.to());
    if (peer != null) {
      stateTransfer.onChunkRead(peer, chunk, now, out);
    }
  }

  /** Returns the voters in the order in which they would become primary. */
  @Override
  public List<NodeId> successors() {
    List<NodeId> successors = new ArrayList<>();
    for (int i = 1; i < group.voters().size(); i++) {
      NodeId next = group.primaryOf(log.view() + i);
      if (group.configuration().staysVoter(next)) {
        successors.add(next);
      }
    }
    return successors;
  }

  /**
   * Does nothing, because VSR transfers leadership with a view change. The replica proposes {@link
   * #transferView} after it has handled the current input.
   */
  @Override
  public void transferTo(NodeId successor, Effects out) {}

  /**
   * Returns the next view in which the transfer target is the primary, or 0 if no leadership
   * transfer is in progress.
   */
  long transferView() {
    NodeId successor = coordinator.successor();
    return successor == null ? 0 : group.nextViewOf(successor, log.view());
  }

  /**
   * Sends heartbeats and compacts the log, or steps down if this replica can no longer lead. Rule:
   * Step down when unable to make progress.
   */
  void tick(boolean diskStalled, boolean diskFull, Now now, Effects out) {
    // Transfer leadership if the disk is full. If the transfer fails, this replica remains primary
    // so that it can serve reads. A stalled disk is handled below by stepping down.
    coordinator.checkTransfer(/* diskStalled= */ false, diskFull, now, out);
    if (diskStalled && !peers.all().isEmpty()) {
      coordinator.requestStepDown("the disk is stalled");
    } else if (heartbeats.hasLostQuorum(now)) {
      coordinator.requestStepDown("no quorum responded within the view-change timeout");
    }
    if (!coordinator.isHeartbeatDue(now)) {
      return;
    }
    long pauseNanos = coordinator.scheduleHeartbeat(now);
    peers.abandonSnapshots(now);
    long pinned = peers.compactionLimit(log.checkpoint(), diskFull, peer -> true);
    checkpoints.compact(commitSender.quorumCheckpoint(), pinned, out);
    // Send no heartbeats during a leadership transfer, because they would make the backups withdraw
    // their votes for the view change.
    if (transferView() == 0) {
      heartbeats.startRound(pauseNanos, now, out);
      peers.retrySnapshots(now, out);
      coordinator.advanceMembershipChange(now, out);
    }
  }

  LeaderCoordinator<BackupProgress> coordinator() {
    return coordinator;
  }

  private BackupProgress peer(NodeId node) {
    BackupProgress peer = peers.find(node);
    if (peer == null) {
      throw new IllegalStateException(node + " is not a known peer");
    }
    return peer;
  }
}
