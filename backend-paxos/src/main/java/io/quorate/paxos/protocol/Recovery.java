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
 * Makes an acceptor trustworthy again that has forgotten what it accepted, or even what it
 * promised. It asks the leader where its log ends, and promises ballots again once it durably has
 * all of that: whatever was decided with the help of what it lost is among it. If promises were
 * lost, it hears first from every other member which ballots there are, and answers no leader until
 * then.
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

  /** Members that have answered a Recall sent after the last addition to {@code answered}. */
  private final TreeSet<NodeId> confirmed = new TreeSet<>();

  private long askAtNanos = Long.MIN_VALUE;
  private long goalBallot;
  private long goal;

  /**
   * Nothing is known yet.
   *
   * @param nonce random, so that answers from before this start do not fit
   */
  Recovery(PaxosLog log, SoftState state, long nonce, long repeatNanos) {
    this.log = log;
    this.state = state;
    this.nonce = nonce;
    this.repeatNanos = repeatNanos;
  }

  /** Whether leaders must not count on what this replica accepts. */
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

  /** The leader spoke: asks it, and whoever else must be heard. */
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

  /** Another member answers. */
  void onRecollection(NodeId from, Recollection answer, Effects out) {
    long round = answer.nonce() - nonce; // how many had answered when the Recall was sent
    if (state.isWhole() || round < 0 || round > answered.size()) {
      out.trace(new Trace.Ignored(from, answer.name(), "nothing was asked"));
      return;
    }
    if (answered.add(from)) {
      // It may have won a ballot after the others answered, and then lost its own disk.
      confirmed.clear();
    } else if (round == answered.size()) {
      confirmed.add(from);
    }
    if (isMute() && answer.ballot() > log.promised()) {
      log.promise(answer.ballot(), null); // it may have promised as much
    }
    if (answer.last() >= 0 && answer.ballot() == log.promised()) {
      goalBallot = answer.ballot();
      goal = answer.last();
    }
  }

  /** Whether the replica has just become trustworthy. */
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
    out.trace(new Trace.Noted("paxos repair", "has the leader's log up to slot " + goal));
    return true;
  }

  /** What it waits for, for people. */
  String reason() {
    String lost =
        isMute()
            ? "it may have lost promises: it promises nothing until all others have told which"
                + " ballots they know, and a leader has sent its log; silent so far: "
            : "its disk has lost entries that it had accepted: it promises nothing until a leader"
                + " has sent its log";
    return isMute()
        ? lost + String.join(", ", silent().stream().map(NodeId::value).toList())
        : lost;
  }
}
