// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.log.Memory;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.paxos.message.PaxosMessage.RecoveryRequest;
import io.quorate.paxos.message.PaxosMessage.RecoveryResponse;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Recovers an acceptor that has lost accepted entries or promises. The acceptor requests the
 * leader's last slot, and makes no promises until its own log is durable up to that slot. At that
 * point, it has recovered every entry that it may have helped to decide. If promises were lost, it
 * must also learn the highest ballot of every other possible proposer, and does not acknowledge
 * proposals or heartbeats until it has recovered.
 *
 * <p>Rule: Do not promise a ballot until recovery completes. Rule: Query peers twice when
 * recovering from disk loss.
 */
final class AcceptorRecovery {
  private final PaxosLog log;
  private final SoftState state;
  private final long nonce;
  private final long retryNanos;

  /** The members that have replied to at least one recovery request. */
  private final TreeSet<NodeId> respondedPeers = new TreeSet<>();

  /**
   * The members that have replied in the current round of recovery requests. A new round starts
   * whenever a member replies for the first time.
   */
  private final TreeSet<NodeId> confirmedPeers = new TreeSet<>();

  private long nextRequestNanos = Long.MIN_VALUE;
  private long targetBallot;
  private long targetSlot;

  /**
   * Creates the recovery state when the replica starts.
   *
   * @param nonce a random value, so that replies to requests sent before a restart are ignored
   */
  AcceptorRecovery(PaxosLog log, SoftState state, long nonce, long retryNanos) {
    this.log = log;
    this.state = state;
    this.nonce = nonce;
    this.retryNanos = retryNanos;
  }

  /**
   * Returns true if this replica must withhold acknowledgements because it may have lost promises.
   */
  boolean mustWithholdAcks() {
    return log.dataLossState() == Memory.PROMISES_LOST;
  }

  /**
   * Returns the peers that must still report their highest ballot before recovery can complete.
   * Joining and leaving members are included, because such a member may be a voter according to its
   * own log, and may hold a promise that this replica has forgotten.
   */
  private List<NodeId> pendingPeers() {
    List<NodeId> pendingPeers = new ArrayList<>();
    for (Member member : log.activeConfigurations().largest().members()) {
      if (member.part() != Part.LEARNER) {
        pendingPeers.add(member.node());
      }
    }
    pendingPeers.remove(state.self());
    pendingPeers.removeAll(confirmedPeers);
    return mustWithholdAcks() ? pendingPeers : List.of();
  }

  /**
   * Sends recovery requests to the replicas whose replies are still needed. Called on each
   * heartbeat from the leader.
   */
  void onLeaderHeartbeat(NodeId leader, Now now, Effects out) {
    if (state.isIntact() || now.monotonicNanos() < nextRequestNanos) {
      return;
    }
    nextRequestNanos = now.monotonicNanos() + retryNanos;
    TreeSet<NodeId> recipients = new TreeSet<>(pendingPeers());
    if (targetBallot != log.promised()) {
      recipients.add(leader);
    }
    for (NodeId other : recipients) {
      out.send(
          new Outgoing(other, new RecoveryRequest(log.promised(), nonce + respondedPeers.size())));
    }
  }

  /** Handles a reply to a recovery request. */
  void onRecoveryResponse(NodeId from, RecoveryResponse response, Effects out) {
    // Derive the request round from the nonce. The round is the number of peers that had already
    // replied when the request was sent.
    long round = response.nonce() - nonce;
    if (state.isIntact() || round < 0 || round > respondedPeers.size()) {
      out.trace(
          new Trace.Ignored(
              from, response.name(), "the response does not match any pending request"));
      return;
    }
    if (respondedPeers.add(from)) {
      // Query all peers again. This peer may have won a ballot after the others replied, and then
      // lost its own disk, in which case only the others can report that ballot.
      confirmedPeers.clear();
    } else if (round == respondedPeers.size()) {
      confirmedPeers.add(from);
    }
    if (mustWithholdAcks() && response.ballot() > log.promised()) {
      // Promise the reported ballot, because this replica may already have promised it before
      // losing its disk.
      log.promise(response.ballot(), null);
    }
    if (response.last() >= 0 && response.ballot() == log.promised()) {
      targetBallot = response.ballot();
      targetSlot = response.last();
    }
  }

  /**
   * Completes recovery if possible, and returns true if this call completed it. The hard state must
   * be durable first, because an operator may rely on this replica once it reports the completion.
   */
  boolean tryComplete(Effects out) {
    if (state.isIntact()) {
      return false;
    }
    if (!log.dataLossState().isWhole() && hasLeaderLog() && pendingPeers().isEmpty()) {
      log.setDataLossState(Memory.WHOLE);
    }
    if (!log.dataLossState().isWhole() || !log.hardStateDurable()) {
      return false;
    }
    state.setIntact(true);
    out.trace(
        new Trace.Noted("paxos repair", "recovered the leader's log up to slot " + targetSlot));
    return true;
  }

  /** Returns true if recovery can advance only when an unreachable peer returns or is removed. */
  boolean isBlocked(Predicate<NodeId> reachable) {
    List<NodeId> pendingPeers = pendingPeers();
    return hasLeaderLog() && !pendingPeers.isEmpty() && pendingPeers.stream().noneMatch(reachable);
  }

  private boolean hasLeaderLog() {
    return targetBallot != 0
        && targetBallot == log.promised()
        && Math.min(log.acceptedThrough(targetBallot), log.durable()) >= targetSlot;
  }

  /** Describes what recovery is waiting for, for status reports. */
  String reason() {
    if (log.dataLossState().isWhole()) {
      return "this replica cannot vote until the end of its recovery is durable";
    }
    String lost =
        mustWithholdAcks()
            ? "this replica may have lost its promises. It cannot vote until all"
                + " peers have reported their ballots and it has caught up with a leader;"
                + " waiting for: "
            : "accepted entries were lost, so this replica cannot vote until it has caught up with"
                + " a leader";
    return mustWithholdAcks()
        ? lost + String.join(", ", pendingPeers().stream().map(NodeId::value).toList())
        : lost;
  }
}
