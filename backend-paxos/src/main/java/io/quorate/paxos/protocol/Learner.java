// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Forgotten;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.RoundEchoes;
import io.quorate.core.quorum.SnapshotReceiver;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Alive;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.paxos.message.PaxosMessage.SnapshotAck;
import io.quorate.paxos.message.PaxosMessage.SnapshotChunk;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.List;

/**
 * The learner: hears from the leader what is decided, and asks for what it has missed. Rule: Learn
 * only what was accepted in the leader's ballot.
 */
final class Learner {
  private final PaxosLog log;
  private final Standing standing;
  private final Compaction compaction;
  private final SnapshotReceiver receiver;
  private final RoundEchoes echoes = new RoundEchoes();
  private final long repeatNanos;
  private long ballot;

  /** What the leader had when it was heard before: by now it should be here. */
  private long expected;

  private long askedFrom;
  private long askedNanos;

  Learner(PaxosLog log, Standing standing, Compaction compaction, long repeatNanos) {
    this.log = log;
    this.standing = standing;
    this.compaction = compaction;
    this.repeatNanos = repeatNanos;
    this.receiver =
        new SnapshotReceiver(
            "paxos snapshot",
            (leader, id, next, out) ->
                out.send(new Outgoing(leader, new SnapshotAck(log.promised(), id, next))));
  }

  /** Everything up to {@code commit} is decided; what of it is here can be applied. */
  void learn(long inBallot, long commit, Effects out) {
    long known = Math.min(commit, log.through(inBallot));
    if (known > log.commit()) {
      log.commitTo(known);
      out.commit(known);
    }
  }

  /** The leader lives. */
  void onAlive(NodeId leader, Alive message, Now now, Effects out) {
    learn(message.ballot(), message.commit(), out);
    if (message.quorumAgeNanos() != Long.MAX_VALUE && message.commit() <= log.commit()) {
      // How long the message was under way is not known, only that it left after our answer.
      long left = echoes.notBeforeNanos(message.ballot(), message.echoedRound());
      standing.freshAt(left - message.quorumAgeNanos());
    }
    echoes.echo(message.ballot(), message.round(), now.monotonicNanos());
    if (ballot != message.ballot()) {
      ballot = message.ballot();
      expected = 0;
      askedFrom = 0;
    }
    if (log.through(ballot) < expected
        && (askedFrom == 0 || now.monotonicNanos() - askedNanos >= repeatNanos)) {
      ask(leader, now, out);
    }
    expected = message.last();
  }

  private void ask(NodeId leader, Now now, Effects out) {
    askedFrom = log.through(ballot) + 1;
    askedNanos = now.monotonicNanos();
    out.send(new Outgoing(leader, new Fetch(ballot, askedFrom, expected)));
  }

  /** Entries were accepted; if they had been asked for, asks for the next. */
  void onAccepted(NodeId leader, Now now, Effects out) {
    if (askedFrom == 0 || ballot != log.promised() || log.through(ballot) < askedFrom) {
      return;
    }
    askedFrom = 0;
    if (log.through(ballot) < expected) {
      ask(leader, now, out);
    }
  }

  /**
   * Takes a part of a snapshot, unless the log has what it holds.
   *
   * @param applied last slot that the state machine has applied
   */
  void onChunk(NodeId from, SnapshotChunk chunk, long applied, Effects out) {
    SnapshotRef snapshot = chunk.snapshot();
    if (log.contradicts(snapshot.slot(), snapshot.epoch())) {
      out.standAside(
          Forgotten.at(snapshot.slot(), log.epochAt(snapshot.slot()), from, "a snapshot"));
    } else if (hasAlready(snapshot, applied, out)) {
      log.release(new Outgoing(from, accepted(snapshot)));
    } else {
      receiver.onChunk(from, snapshot, chunk.offset(), chunk.bytes(), out);
    }
  }

  private Accepted accepted(SnapshotRef snapshot) {
    return new Accepted(log.promised(), snapshot.slot(), List.of(), 0, standing.diskFull());
  }

  private boolean hasAlready(SnapshotRef snapshot, long applied, Effects out) {
    if (log.faulty().firstFrom(applied + 1) <= snapshot.slot()) {
      return false; // it is to take the place of what is damaged
    }
    if (snapshot.slot() > log.commit() && log.matches(snapshot.slot(), snapshot.epoch())) {
      log.commitTo(snapshot.slot());
      out.commit(snapshot.slot());
    }
    return snapshot.slot() <= log.commit();
  }

  /** A part of a snapshot was written, perhaps the last: then the log begins behind it. */
  void onWritten(Event.SnapshotReceived received, long applied, Now now, Effects out) {
    NodeId leader = standing.leads() ? null : standing.leader();
    SnapshotRef snapshot = receiver.onWritten(received, leader, out);
    if (snapshot == null) {
      return;
    }
    if (!hasAlready(snapshot, applied, out)) {
      out.trace(new Trace.Noted("paxos snapshot", "the log now begins behind " + snapshot));
      if (snapshot.slot() > log.commit()) {
        log.beginBehind(snapshot);
      }
      if (snapshot.slot() > log.base().slot()) {
        log.compactThrough(snapshot); // nothing up to it is needed any more
      }
      if (leader != null && log.memory() != Memory.PROMISES_LOST) {
        log.release(new Outgoing(leader, accepted(snapshot)));
      }
      log.flush(now, out);
      out.install(snapshot);
    }
    compaction.offer(snapshot);
  }
}
