// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.quorum.HeartbeatAckTimes;
import io.quorate.core.quorum.SnapshotInstaller;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.SnapshotAck;
import io.quorate.paxos.message.PaxosMessage.SnapshotChunk;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.List;

/**
 * The learner role: learns from the leader which slots are decided, and fetches missing entries.
 * Rule: Learn only what was accepted in the leader's ballot.
 */
final class Learner {
  private final PaxosLog log;
  private final SoftState state;
  private final SnapshotInstaller installer;
  private final HeartbeatAckTimes ackTimes = new HeartbeatAckTimes();
  private final long retryNanos;
  private long ballot;

  /**
   * The leader's last slot as of the previous heartbeat. All entries up to this slot should have
   * arrived by now.
   */
  private long expectedLastSlot;

  private long fetchFromSlot;
  private long requestedNanos;

  Learner(PaxosLog log, SoftState state, long retryNanos) {
    this.log = log;
    this.state = state;
    this.retryNanos = retryNanos;
    this.installer =
        new SnapshotInstaller(
            "paxos snapshot",
            log,
            state,
            (leader, id, next, out) ->
                out.send(new Outgoing(leader, new SnapshotAck(log.promised(), id, next))),
            this::onInstalled);
  }

  /**
   * Advances the commit slot to {@code commit}, or to the last slot that this replica has accepted
   * in the given ballot if that is lower.
   */
  void learn(long leaderBallot, long commit, Effects out) {
    long known = Math.min(commit, log.acceptedThrough(leaderBallot));
    if (known > log.commit()) {
      log.commitTo(known);
      out.commit(known);
    }
  }

  /** Handles a heartbeat, and fetches entries that are overdue. */
  void onHeartbeat(NodeId leader, Heartbeat message, Now now, Effects out) {
    learn(message.ballot(), message.commit(), out);
    if (message.quorumAgeNanos() != Long.MAX_VALUE && message.commit() <= log.commit()) {
      // Bounded-staleness reads need to know how old this heartbeat can be. It echoes an earlier
      // heartbeat round, so it must have been sent after this replica acknowledged that round.
      long earliestSendNanos = ackTimes.notBeforeNanos(message.ballot(), message.echoedRound());
      state.markFreshAt(earliestSendNanos - message.quorumAgeNanos());
    }
    ackTimes.recordAck(message.ballot(), message.round(), now.monotonicNanos());
    if (ballot != message.ballot()) {
      ballot = message.ballot();
      expectedLastSlot = 0;
      fetchFromSlot = 0;
    }
    if (log.acceptedThrough(ballot) < expectedLastSlot
        && (fetchFromSlot == 0 || now.monotonicNanos() - requestedNanos >= retryNanos)) {
      fetchMissing(leader, now, out);
    }
    expectedLastSlot = message.last();
  }

  private void fetchMissing(NodeId leader, Now now, Effects out) {
    fetchFromSlot = log.acceptedThrough(ballot) + 1;
    requestedNanos = now.monotonicNanos();
    out.send(new Outgoing(leader, new Fetch(ballot, fetchFromSlot, expectedLastSlot)));
  }

  /**
   * Requests the next range of missing entries if this replica is still catching up and has
   * accepted the previous range.
   */
  void onAccepted(NodeId leader, Now now, Effects out) {
    if (fetchFromSlot == 0
        || ballot != log.promised()
        || log.acceptedThrough(ballot) < fetchFromSlot) {
      return;
    }
    fetchFromSlot = 0;
    if (log.acceptedThrough(ballot) < expectedLastSlot) {
      fetchMissing(leader, now, out);
    }
  }

  /**
   * Stores a snapshot chunk, unless the log already covers the snapshot.
   *
   * @param applied the last slot that the state machine has applied
   */
  void onChunk(NodeId from, SnapshotChunk chunk, long applied, Effects out) {
    SnapshotRef snapshot = chunk.snapshot();
    if (installer.onChunk(from, snapshot, chunk.offset(), chunk.bytes(), applied, out)) {
      // This covers only decided slots, so it is also safe if promises were lost.
      log.release(new Outgoing(from, newAccepted(snapshot)));
    }
  }

  private Accepted newAccepted(SnapshotRef snapshot) {
    return new Accepted(log.promised(), snapshot.slot(), List.of(), 0, state.diskFull());
  }

  private void onInstalled(NodeId leader, SnapshotRef snapshot) {
    if (log.dataLossState() != Memory.PROMISES_LOST) {
      log.release(new Outgoing(leader, newAccepted(snapshot)));
    }
  }

  void onWritten(Event.SnapshotReceived received, long applied, Now now, Effects out) {
    installer.onWritten(received, applied, now, out);
  }
}
