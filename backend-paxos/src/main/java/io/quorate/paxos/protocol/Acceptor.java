// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.DataLossErrorFormatter;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.paxos.message.PaxosMessage;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Nack;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.protocol.log.PaxosLog;

/** The acceptor role: promises ballots (phase 1b) and accepts proposals (phase 2b). */
final class Acceptor {
  private final PaxosLog log;
  private final SoftState state;

  Acceptor(PaxosLog log, SoftState state) {
    this.log = log;
    this.state = state;
  }

  /**
   * Returns true if the ballot is higher than the promised one, or already promised to this
   * proposer.
   */
  boolean canPromise(NodeId from, long ballot) {
    return ballot > log.promised()
        || (ballot == log.promised() && from.equals(log.promisedTo()) && !state.isLeader());
  }

  /**
   * Phase 1b: promises the ballot and reports the votes for undecided slots. Rule: Persist before
   * responding. Rule: One proposer per ballot.
   */
  void promise(NodeId from, Prepare request) {
    log.promise(request.ballot(), from);
    long commit = log.commit();
    log.release(
        new Outgoing(
            from,
            new Promise(
                request.ballot(), commit, log.epochAt(commit), log.votes(), request.attempt())));
  }

  void reject(NodeId from, PaxosMessage message, Effects out) {
    out.send(new Outgoing(from, new Nack(message.ballot(), log.promised())));
  }

  /**
   * Phase 2b: accepts entries from the current leader, and acknowledges them once they are durable.
   * Rule: Reject proposals below the promised ballot.
   */
  void accept(NodeId from, Accept message, boolean withholdAck, Now now, Effects out) {
    long parentEpoch = message.parentEpoch();
    for (Entry entry : message.entries()) {
      if (log.contradicts(entry.slot(), entry.epoch())) {
        // The leader lacks an entry that this replica knows is decided. This can happen only if
        // other members have lost acknowledged writes, so stop participating.
        out.standAside(
            DataLossErrorFormatter.at(
                entry.slot(),
                log.epochAt(entry.slot()),
                from,
                "an entry of epoch " + entry.epoch()));
        return;
      }
      if (!log.accept(message.ballot(), entry, parentEpoch, now, out)) {
        break;
      }
      parentEpoch = entry.epoch();
    }
    if (!withholdAck) {
      log.release(new Outgoing(from, newAccepted(message.ballot(), 0)));
    }
  }

  /** Acknowledges a heartbeat as soon as the hard state is durable. */
  void acknowledgeHeartbeat(NodeId from, long ballot, long round, Effects out) {
    Accepted response = newAccepted(ballot, round);
    if (log.hardStateDurable()) {
      long through = Math.min(response.through(), log.durable());
      out.send(
          new Outgoing(
              from, new Accepted(ballot, through, response.beyond(), round, response.diskFull())));
    } else {
      log.release(new Outgoing(from, response));
    }
  }

  private Accepted newAccepted(long ballot, long round) {
    return new Accepted(
        ballot, log.acceptedThrough(ballot), log.outOfOrderSlots(ballot), round, state.diskFull());
  }
}
