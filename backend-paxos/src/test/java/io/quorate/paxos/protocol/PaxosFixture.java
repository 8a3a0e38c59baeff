// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.message.PaxosMessage.Vote;
import io.quorate.sim.contract.LogFixture;
import io.quorate.sim.fixture.ProtocolCoreFixture;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A test fixture that delivers inputs to a single Paxos replica, n1, and records its outputs. */
final class PaxosFixture extends ProtocolCoreFixture<PaxosFixture> {

  private PaxosConfig config = PaxosConfig.defaults();
  private long attempt;

  private PaxosFixture(int size) {
    super(size);
  }

  /** Creates a new replica in a group of the given size. */
  static PaxosFixture ofGroup(int size) {
    return new PaxosFixture(size);
  }

  /** Creates and starts a replica in a group of three. */
  static PaxosFixture ofThree() {
    return ofGroup(3).start();
  }

  @Override
  protected ReplicaCore newCore(Seat seat) {
    return new PaxosReplica(seat, config);
  }

  PaxosFixture config(PaxosConfig other) {
    config = other;
    return this;
  }

  /**
   * Simulates lost log writes by restoring an earlier log while keeping the current hard state and
   * commit marker.
   */
  PaxosFixture revertLogTo(List<Entry> earlier) {
    return write(new DurableWrite(0, null, 1, null, earlier)).uncertainHead();
  }

  /** Triggers an election timeout and returns the requested ballot. */
  long startPhase1() {
    tick();
    Prepare request = lastSentTo(N2, Prepare.class);
    attempt = request.attempt();
    return request.ballot();
  }

  /** Returns a reply to the last {@link #startPhase1} from an acceptor without decided slots. */
  Promise promise(long ballot, Vote... votes) {
    return promise(ballot, 0, 0, votes);
  }

  /** Returns a reply to the last {@link #startPhase1}. */
  Promise promise(long ballot, long commit, long commitEpoch, Vote... votes) {
    return new Promise(ballot, commit, commitEpoch, List.of(votes), attempt);
  }

  /**
   * Makes this replica the leader by delivering a promise from n2 that lists no accepted entries.
   */
  PaxosFixture becomeLeader() {
    receive(N2, promise(startPhase1())).persist();
    assertThat(status().role()).isEqualTo(Role.LEADER);
    return this;
  }

  /** Delivers an acceptor's acknowledgement of all slots up to {@code through}. */
  PaxosFixture receiveAccepted(NodeId from, long through) {
    return receive(from, new Accepted(status().epoch(), through, List.of(), 0, false));
  }

  // Factories for messages from peers.

  /** Returns a four-byte snapshot that ends with the given entry. */
  static SnapshotRef snapshot(Entry last, Configuration members) {
    return LogFixture.snapshotAt(last, members.encode(), 4);
  }

  /** Returns an Accept for a log with the given epochs, starting at slot {@code from}. */
  static Accept accept(long ballot, long from, long... epochs) {
    long parentEpoch = from == 1 ? 0 : epochs[(int) from - 2];
    return new Accept(
        ballot, parentEpoch, 0, entries(epochs).subList((int) from - 1, epochs.length));
  }

  /** Returns a vote for an intact entry. */
  static Vote vote(long slot, long ballot, long epoch) {
    return new Vote(slot, ballot, epoch, true);
  }

  /** Returns the commands of an entry as text. */
  static String commandText(Entry entry) {
    String body = new String(entry.body(), StandardCharsets.UTF_8);
    int at = body.indexOf("slot ");
    return at < 0 ? "" : body.substring(at).strip();
  }
}
