// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.SnapshotRef;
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
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.ReadIndexReply;
import io.quorate.paxos.message.PaxosMessage.TakeOver;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The leader of one ballot, which runs phase 2. It proposes entries, and tracks which acceptors
 * have accepted each slot. {@link LeaderCoordinator} does everything that is not specific to Paxos.
 *
 * <p>Invariant: a leader never truncates its own log.
 */
final class Leader implements LeaderOperations {
  private final PaxosConfig config;
  private final PaxosLog log;
  private final Quorums quorums;
  private final NodeId self;
  private final LeaderCoordinator<AcceptorProgress> coordinator;
  private final FollowerTracker<AcceptorProgress> peers;
  private final HeartbeatScheduler heartbeats;
  private final long firstSlot;

  /** The first undecided slot that is damaged in the local log, and the time when it was found. */
  private long damagedSlot = Long.MAX_VALUE;

  private long damagedSinceNanos;

  Leader(
      PaxosConfig config,
      PaxosLog log,
      Quorums quorums,
      NodeId self,
      AdaptiveTimeout timeout,
      Now now) {
    this.config = config;
    this.log = log;
    this.quorums = quorums;
    this.self = self;
    this.coordinator =
        new LeaderCoordinator<>(this, "paxos transfer", log, self, timeout, settings(config), now);
    this.peers = coordinator.followers();
    this.heartbeats = coordinator.heartbeats();
    this.firstSlot = log.last();
  }

  private static LeaderSettings settings(PaxosConfig config) {
    return new LeaderSettings(
        config.timing().heartbeatInterval().toNanos(),
        config.timing().electionTimeoutMax().toNanos(),
        config.leaseNanos(),
        // Do not slow down heartbeats while the group is idle. The Paxos heartbeat message has no
        // field to announce a longer interval.
        0,
        config.pipeline().batchesInFlightMax(),
        config.pipeline().uncommittedBytesMax());
  }

  /** Starts phase 2 for every slot that is still undecided after phase 1. */
  void start(Now now, Effects out) {
    updatePeers(now);
    for (long slot = log.commit() + 1; slot <= log.last(); slot++) {
      sendAccept(slot, out);
    }
    heartbeats.startRound(0, now, out);
    advanceCommit(now, out);
  }

  /**
   * Updates the set of tracked acceptors. During a membership change, it includes the members of
   * every active configuration.
   */
  private void updatePeers(Now now) {
    peers.update(log.activeConfigurations().largest(), node -> new AcceptorProgress(node, now));
  }

  /**
   * Phase 2a: assigns a slot to a batch, and sends it to the acceptors in parallel with the local
   * write.
   */
  @Override
  public void propose(Proposal proposal, Now now, Effects out) {
    Entry entry = log.append(proposal, now);
    coordinator.onAppended(entry);
    out.proposed(proposal, entry);
    sendAccept(entry.slot(), out);
  }

  /**
   * Sends a slot's entry to each acceptor that is not lagging. The message is not retried, because
   * an acceptor that misses the entry fetches it later.
   */
  private void sendAccept(long slot, Effects out) {
    Entry entry = log.window().get(slot);
    if (entry == null) {
      return; // The entry is not in memory. It is read from disk when an acceptor fetches it.
    }
    Accept message =
        new Accept(log.promised(), log.epochAt(slot - 1), log.commit(), List.of(entry));
    for (AcceptorProgress peer : peers.all()) {
      boolean lagging =
          peer.match() > 0 && slot - peer.match() > 4L * config.pipeline().batchesInFlightMax();
      if (!lagging && peer.snapshot() == null && !peers.isPaused(peer)) {
        out.send(new Outgoing(peer.node(), message));
      }
    }
  }

  /** Handles a phase 2b reply. */
  void onAccepted(AcceptorProgress peer, Accepted response, Now now, Effects out) {
    Check.that(
        response.through() <= log.last(),
        "%s acknowledged slot %s, but the leader has not proposed that slot",
        peer.node(),
        response.through());
    peer.onAccepted(response);
    SnapshotRef sending = peer.snapshot();
    if (sending != null && peer.match() >= sending.slot()) {
      peer.endSnapshot();
    }
    peers.reportDisk(peer.node(), response.diskFull(), now);
    advanceCommit(now, out);
    heartbeats.confirmRounds(now, out);
    coordinator.advanceTransfer(out);
  }

  /**
   * Advances the commit slot. Slots may be decided in any order, but are applied in order. Each
   * slot is decided by a quorum of the latest configuration that precedes it in the log. A
   * configuration entry also needs a quorum of the voters that it lists.
   *
   * <p>Rule: Count votes within one ballot. Rule: Apply in order.
   */
  void advanceCommit(Now now, Effects out) {
    long decided = log.commit();
    boolean singleConfiguration = log.configurations().slot() <= decided;
    if (singleConfiguration) {
      decided = Math.max(decided, quorumReached(peers::match));
    }
    while ((!singleConfiguration || hasGaps()) && decided < log.last()) {
      if (!isDecided(decided + 1, decided) || !isDecided(decided + 1, decided + 1)) {
        break;
      }
      decided++;
    }
    if (decided == log.commit()) {
      return;
    }
    coordinator.commitTo(decided, out);
    if (decided >= firstSlot) {
      // Reads can now be served, because the commit slot covers everything that earlier leaders
      // committed.
      heartbeats.startServing(now, out);
    }
    if (!singleConfiguration) {
      updatePeers(now);
    }
    coordinator.completeMembershipChange(out);
    coordinator.advanceMembershipChange(now, out);
  }

  /**
   * Returns true if a quorum of the configuration at {@code configurationSlot} has accepted the
   * slot.
   */
  private boolean isDecided(long slot, long configurationSlot) {
    Configuration voters = log.activeConfigurations().after(configurationSlot);
    if (log.configurations().at(slot).slot() == slot) {
      // Rule: Commit a membership change only after a quorum has all preceding entries.
      return quorums.phase2QuorumValue(voters, peers::match) >= slot;
    }
    return quorums.phase2QuorumValue(voters, node -> hasAccepted(node, slot) ? 1 : 0) == 1;
  }

  private boolean hasGaps() {
    for (int i = 0; i < peers.all().size(); i++) {
      if (peers.all().get(i).hasGaps()) {
        return true;
      }
    }
    return false;
  }

  private boolean hasAccepted(NodeId node, long slot) {
    AcceptorProgress peer = peers.find(node);
    return peer == null ? node.equals(self) && slot <= log.durable() : peer.hasAccepted(slot);
  }

  @Override
  public long quorumReached(ToLongFunction<NodeId> valueOf) {
    return quorums.phase2QuorumValue(log.activeConfigurations().after(log.commit()), valueOf);
  }

  @Override
  public boolean isProposedQuorum(Predicate<NodeId> voters) {
    return log.activeConfigurations().all().stream()
        .allMatch(each -> quorums.phase2QuorumValue(each, node -> voters.test(node) ? 1 : 0) == 1);
  }

  /** Sends heartbeats, or steps down if this replica can no longer lead. */
  void tick(boolean diskStalled, boolean diskFull, Now now, Effects out) {
    if (coordinator.checkTransfer(diskStalled, diskFull, now, out)) {
      coordinator.requestStepDown(
          "the disk is stalled, full or corrupt, or a needed voter is unreachable");
    }
    if (heartbeats.hasLostQuorum(now)) {
      coordinator.requestStepDown("no quorum responded within the election timeout");
    }
    if (isBlockedByDamage(now)) {
      coordinator.requestStepDown("no acceptor has repaired the undecided slot " + damagedSlot);
    }
    if (coordinator.isHeartbeatDue(now)) {
      heartbeats.startRound(coordinator.scheduleHeartbeat(now), now, out);
      peers.abandonSnapshots(now);
      peers.retrySnapshots(now, out);
      coordinator.advanceMembershipChange(now, out);
    }
  }

  /**
   * Returns true if an undecided entry has stayed damaged. It blocks all later slots, and only
   * phase 1 can discard it. Rule: Discard only entries that never reached a quorum.
   */
  private boolean isBlockedByDamage(Now now) {
    long slot = log.faulty().firstFrom(log.commit() + 1);
    if (slot != damagedSlot) {
      damagedSlot = slot;
      damagedSinceNanos = now.monotonicNanos();
    }
    long timeoutNanos = 2 * config.timing().electionTimeoutMax().toNanos();
    return slot != Long.MAX_VALUE && now.monotonicNanos() - damagedSinceNanos >= timeoutNanos;
  }

  /** Sends heartbeats, which also notify the learners of decided slots. Paxos never pauses them. */
  @Override
  public void sendHeartbeats(long pauseNanos, Now now, Effects out) {
    long round = heartbeats.round();
    long age = heartbeats.quorumAgeNanos(now);
    for (AcceptorProgress peer : peers.all()) {
      Heartbeat heartbeat =
          new Heartbeat(log.promised(), log.last(), log.commit(), round, age, peer.round());
      out.send(new Outgoing(peer.node(), heartbeat));
    }
  }

  @Override
  public void configure(Configuration next, Now now, Effects out) {
    out.trace(new Trace.Noted("paxos members", "new configuration: " + next));
    coordinator.onAppended(log.appendControl(EntryKind.CONFIGURATION, next.encode(), now));
    updatePeers(now);
    sendAccept(log.last(), out);
  }

  @Override
  public void answerRead(NodeId follower, long requestId, long slot, Effects out) {
    out.send(new Outgoing(follower, new ReadIndexReply(log.promised(), requestId, slot)));
  }

  @Override
  public List<NodeId> successors() {
    return peers.remainingVoters();
  }

  @Override
  public void transferTo(NodeId successor, Effects out) {
    out.send(new Outgoing(successor, new TakeOver(log.promised())));
  }

  LeaderCoordinator<AcceptorProgress> coordinator() {
    return coordinator;
  }

  FollowerTracker<AcceptorProgress> peers() {
    return peers;
  }
}
