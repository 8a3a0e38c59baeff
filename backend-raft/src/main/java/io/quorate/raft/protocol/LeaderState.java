// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.FollowerTracker;
import io.quorate.core.quorum.HeartbeatScheduler;
import io.quorate.core.quorum.LeaderCoordinator;
import io.quorate.core.quorum.LeaderOperations;
import io.quorate.core.quorum.LeaderSettings;
import io.quorate.core.quorum.LogReadIdGenerator;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.AppendReject;
import io.quorate.raft.message.RaftMessage.ReadIndex;
import io.quorate.raft.message.RaftMessage.ReadIndexReply;
import io.quorate.raft.message.RaftMessage.RepairGoal;
import io.quorate.raft.message.RaftMessage.RepairQuery;
import io.quorate.raft.message.RaftMessage.SnapshotAck;
import io.quorate.raft.message.RaftMessage.SnapshotWanted;
import io.quorate.raft.message.RaftMessage.TimeoutNow;
import io.quorate.raft.message.RaftMessage.ToLeader;
import io.quorate.raft.protocol.log.RaftLog;
import io.quorate.raft.protocol.replication.Progress;
import io.quorate.raft.protocol.replication.Replicator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Implements the rules for leaders in Figure 2 of the Raft paper. An instance lasts for one term.
 * {@link Replicator} sends the entries, and {@link LeaderCoordinator} does everything that is not
 * specific to Raft.
 *
 * <p>Invariants: the leader never truncates its log, and it commits entries of earlier terms only
 * by committing an entry of its own term (§5.4.2).
 */
final class LeaderState implements LeaderOperations {
  private final RaftConfig config;
  private final RaftLog log;
  private final LeaderCoordinator<Progress> coordinator;
  private final FollowerTracker<Progress> followers;
  private final HeartbeatScheduler heartbeats;
  private final Replicator replicator;
  private final long firstSlotOfTerm;

  /**
   * The last slot for which a "replicated but not yet committed" trace event was emitted. Used to
   * avoid duplicate events.
   */
  private long lastTracedSlot;

  LeaderState(
      RaftConfig config,
      RaftLog log,
      NodeId self,
      AdaptiveTimeout timeout,
      LogReadIdGenerator readIds,
      Now now) {
    this.config = config;
    this.log = log;
    this.coordinator =
        new LeaderCoordinator<>(
            this, "raft §3.10 transfer", log, self, timeout, settings(config), now);
    this.followers = coordinator.followers();
    this.heartbeats = coordinator.heartbeats();
    this.replicator = new Replicator(config, log, coordinator, readIds);
    this.firstSlotOfTerm = log.last() + 1;
  }

  private static LeaderSettings settings(RaftConfig config) {
    boolean leases = config.safeguards().leaseReads();
    return new LeaderSettings(
        config.timing().heartbeatInterval().toNanos(),
        config.timing().electionTimeoutMax().toNanos(),
        leases ? config.leaseNanos() : 0,
        leases ? 0 : config.timing().rest().toNanos(),
        config.pipeline().batchesInFlightMax(),
        config.pipeline().uncommittedBytesMax());
  }

  /** Starts the term by appending a no-op entry and sending it to the followers (§8). */
  void start(List<NodeId> grantingVoters, Now now, Effects out) {
    replicator.updateFollowers(configuration(), now);
    replicator.skipProbing(grantingVoters);
    append(log.newEntry(EntryKind.TAKEOVER, new byte[0], consensusTime(now)));
    if (!log.configurations().isRecorded()) {
      append(log.newEntry(EntryKind.CONFIGURATION, configuration().encode(), consensusTime(now)));
    }
    replicator.replicate(now, out);
  }

  /**
   * Appends a batch, and sends it to the followers in parallel with the local write (§5.3,
   * dissertation §10.2.1).
   */
  @Override
  public void propose(Proposal proposal, Now now, Effects out) {
    Entry entry = log.newEntry(proposal, consensusTime(now));
    append(entry);
    out.proposed(proposal, entry);
    replicator.replicate(now, out);
  }

  private void append(Entry entry) {
    log.append(entry);
    coordinator.onAppended(entry);
  }

  private long consensusTime(Now now) {
    return Math.max(log.timeFloorNanos(), now.wallNanos());
  }

  /** Handles a message from a follower in the current term. */
  void onMessage(Progress follower, ToLeader message, Now now, Effects out) {
    switch (message) {
      case AppendOk ok -> {
        followers.reportDisk(follower.node(), ok.diskFull(), now);
        replicator.onAppendOk(follower, ok, now, out);
        advanceCommit(now, out);
        heartbeats.confirmRounds(now, out);
        coordinator.advanceTransfer(out);
      }
      case AppendReject reject -> {
        replicator.onAppendReject(follower, reject, now, out);
        heartbeats.confirmRounds(now, out);
      }
      case SnapshotAck ack ->
          follower.onSnapshotAck(ack.name(), ack.snapshotId(), ack.nextOffset(), now, out);
      case ReadIndex read ->
          heartbeats.onForwardedRead(follower.node(), read.requestId(), now, out);
      case RepairQuery query -> onRepairQuery(follower, query, out);
      case SnapshotWanted wanted -> replicator.onSnapshotWanted(follower, wanted.slot(), now, out);
    }
  }

  /**
   * Commits the entries that are durable on a majority. Rule: Count replicas only for entries of
   * the current term.
   */
  void advanceCommit(Now now, Effects out) {
    long reached = quorumReached(this::durableSlotOf);
    if (reached <= log.commit() || log.termAt(reached) != log.term()) {
      traceReplicatedButUncommitted(reached, out);
      return;
    }
    coordinator.commitTo(reached, out);
    if (reached >= firstSlotOfTerm) {
      // Reads can now be served, because the commit slot covers everything that earlier leaders
      // committed.
      // Rule: Commit an entry in the current term before serving reads.
      heartbeats.startServing(now, out);
    }
    coordinator.completeMembershipChange(out);
    coordinator.advanceMembershipChange(now, out);
  }

  private long durableSlotOf(NodeId voter) {
    Progress follower = followers.find(voter);
    return follower == null ? log.durable() : follower.countedMatch();
  }

  private void traceReplicatedButUncommitted(long reached, Effects out) {
    if (reached <= log.commit() || reached <= lastTracedSlot) {
      return;
    }
    lastTracedSlot = reached;
    out.trace(
        new Trace.Noted(
            "raft §5.4.2 commit",
            "slot "
                + reached
                + " is replicated on a majority but is from the earlier term "
                + log.termAt(reached)
                + ", so it is not counted until an entry of term "
                + log.term()
                + " is also replicated on a majority"));
  }

  @Override
  public long quorumReached(ToLongFunction<NodeId> valueOf) {
    return configuration().quorumReached(valueOf);
  }

  private Configuration configuration() {
    return log.configurations().current();
  }

  /**
   * Sends heartbeats (§5.2), or steps down if this replica can no longer lead (dissertation §6.2).
   */
  void tick(boolean diskStalled, boolean diskFull, Now now, Effects out) {
    if (coordinator.checkTransfer(diskStalled, diskFull, now, out)) {
      coordinator.requestStepDown("the disk is stalled, full or corrupt");
    }
    if (config.safeguards().checkQuorum() && heartbeats.hasLostQuorum(now)) {
      coordinator.requestStepDown("no majority responded within the election timeout");
    }
    if (coordinator.isHeartbeatDue(now)) {
      heartbeats.startRound(coordinator.scheduleHeartbeat(now), now, out);
      // Never abandon a transfer, because a Raft follower does not request the snapshot again.
      followers.retrySnapshots(now, out);
      coordinator.advanceMembershipChange(now, out);
    }
  }

  @Override
  public void sendHeartbeats(long pauseNanos, Now now, Effects out) {
    replicator.sendHeartbeats(pauseNanos, now, out);
  }

  @Override
  public void configure(Configuration next, Now now, Effects out) {
    out.trace(new Trace.Noted("raft §4.3 members", "new configuration: " + next));
    append(log.newEntry(EntryKind.CONFIGURATION, next.encode(), consensusTime(now)));
    replicator.updateFollowers(next, now);
    replicator.replicate(now, out);
  }

  @Override
  public void answerRead(NodeId follower, long requestId, long slot, Effects out) {
    out.send(new Outgoing(follower, new ReadIndexReply(log.term(), requestId, slot)));
  }

  @Override
  public List<NodeId> successors() {
    return followers.remainingVoters();
  }

  @Override
  public void transferTo(NodeId successor, Effects out) {
    out.send(new Outgoing(successor, new TimeoutNow(log.term())));
  }

  /**
   * Handles a follower's report that it has lost entries. Resets the follower's match index, and
   * replies with the slot that the follower must reach before it may vote again.
   */
  private void onRepairQuery(Progress follower, RepairQuery query, Effects out) {
    follower.resetMatch();
    out.trace(
        new Trace.Noted(
            "raft repair",
            follower.node() + " may have lost its log tail; resetting its match index"));
    out.send(new Outgoing(follower.node(), new RepairGoal(log.term(), query.nonce(), log.last())));
  }

  /**
   * Resumes replication after a damaged entry was repaired. If it was a configuration entry, the
   * set of followers may have changed.
   */
  void onRepaired(Now now, Effects out) {
    replicator.updateFollowers(configuration(), now);
    replicator.replicate(now, out);
  }

  LeaderCoordinator<Progress> coordinator() {
    return coordinator;
  }

  Replicator replicator() {
    return replicator;
  }

  FollowerTracker<Progress> followers() {
    return followers;
  }
}
