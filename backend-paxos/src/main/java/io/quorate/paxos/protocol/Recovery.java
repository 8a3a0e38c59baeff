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
import io.quorate.paxos.message.PaxosMessage.Recall;
import io.quorate.paxos.message.PaxosMessage.Recollection;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Recovers an acceptor that has lost accepted entries or promises. It asks the leader for its last
 * slot, and makes promises again once its own log is durable up to that slot. This covers every
 * entry decided with a lost vote. If promises were lost, it must also learn the highest ballot of
 * every other possible proposer, and does not acknowledge proposals or heartbeats until it has
 * recovered.
 *
 * <p>Rule: Promise only with a whole memory. Rule: Ask twice after a lost disk.
 */
final class Recovery {
  private final PaxosLog log;
  private final SoftState state;
  private final long nonce;
  private final long repeatNanos;

  /** Members that have answered at least once. */
  private final TreeSet<NodeId> answered = new TreeSet<>();

  /** Members that have answered a request sent after the last addition to {@code answered}. */
  private final TreeSet<NodeId> confirmed = new TreeSet<>();

  private long askAtNanos = Long.MIN_VALUE;
  private long goalBallot;
  private long goal;

  /**
   * Creates the recovery state for one start of the replica.
   *
   * @param nonce a random value, so that replies from before this start are ignored
   */
  Recovery(PaxosLog log, SoftState state, long nonce, long repeatNanos) {
    this.log = log;
    this.state = state;
    this.nonce = nonce;
    this.repeatNanos = repeatNanos;
  }

  /**
   * Returns true if this replica must withhold acknowledgements because it may have lost promises.
   */
  boolean isMute() {
    return log.memory() == Memory.PROMISES_LOST;
  }

  /**
   * Returns the possible proposers that have not reported their ballots yet. A member that is
   * joining or leaving here may be a voter according to its own log, and hold a lost promise.
   */
  private List<NodeId> silent() {
    List<NodeId> silent = new ArrayList<>();
    for (Member member : log.deciders().widest().members()) {
      if (member.part() != Part.LEARNER) {
        silent.add(member.node());
      }
    }
    silent.remove(state.self());
    silent.removeAll(confirmed);
    return isMute() ? silent : List.of();
  }

  /** On a heartbeat, sends recovery requests to the replicas whose replies are still needed. */
  void onLeader(NodeId leader, Now now, Effects out) {
    if (state.isWhole() || now.monotonicNanos() < askAtNanos) {
      return;
    }
    askAtNanos = now.monotonicNanos() + repeatNanos;
    TreeSet<NodeId> asked = new TreeSet<>(silent());
    if (goalBallot != log.promised()) {
      asked.add(leader);
    }
    for (NodeId other : asked) {
      out.send(new Outgoing(other, new Recall(log.promised(), nonce + answered.size())));
    }
  }

  /** Handles a reply to a recovery request. */
  void onRecollection(NodeId from, Recollection answer, Effects out) {
    long round = answer.nonce() - nonce; // replies received when the request was sent
    if (state.isWhole() || round < 0 || round > answered.size()) {
      out.trace(new Trace.Ignored(from, answer.name(), "no matching request"));
      return;
    }
    if (answered.add(from)) {
      // It may have won a ballot after the others answered, and then lost its own disk.
      confirmed.clear();
    } else if (round == answered.size()) {
      confirmed.add(from);
    }
    if (isMute() && answer.ballot() > log.promised()) {
      log.promise(answer.ballot(), null); // a lost promise may have been this high
    }
    if (answer.last() >= 0 && answer.ballot() == log.promised()) {
      goalBallot = answer.ballot();
      goal = answer.last();
    }
  }

  /** Completes recovery if possible, and returns true if this call completed it. */
  boolean completes(Effects out) {
    if (state.isWhole()
        || goalBallot == 0
        || goalBallot != log.promised()
        || Math.min(log.through(goalBallot), log.durable()) < goal
        || !silent().isEmpty()) {
      return false;
    }
    log.remember(Memory.WHOLE);
    state.whole(true);
    out.trace(new Trace.Noted("paxos repair", "recovered the leader's log up to slot " + goal));
    return true;
  }

  /** Describes what recovery is waiting for, for status reports. */
  String reason() {
    String lost =
        isMute()
            ? "promises may have been lost; cannot promise until all peers report their ballots and"
                + " a leader sends its log; waiting for: "
            : "accepted entries were lost; cannot promise until a leader sends its log";
    return isMute()
        ? lost + String.join(", ", silent().stream().map(NodeId::value).toList())
        : lost;
  }
}
