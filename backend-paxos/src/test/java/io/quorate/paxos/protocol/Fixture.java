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
import io.quorate.sim.fixture.CoreFixture;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Drives one Paxos replica, n1. */
final class Fixture extends CoreFixture<Fixture> {

  private PaxosConfig config = PaxosConfig.defaults();

  private Fixture(int size) {
    super(size);
  }

  /** A replica of a group of this size that has never run. */
  static Fixture ofGroup(int size) {
    return new Fixture(size);
  }

  /** A replica of a group of three, which has just begun. */
  static Fixture ofThree() {
    return ofGroup(3).start();
  }

  @Override
  protected ReplicaCore newCore(Seat seat) {
    return new PaxosReplica(seat, config);
  }

  Fixture config(PaxosConfig other) {
    config = other;
    return this;
  }

  /**
   * Puts an earlier log back under the newest hard state and commit marker, as a lost tail does.
   */
  Fixture revertLogTo(List<Entry> earlier) {
    return write(new DurableWrite(0, null, 1, null, earlier)).uncertainHead();
  }

  /** Hears no leader, and asks for a ballot; returns it. */
  long bid() {
    tick();
    return lastTo(N2, Prepare.class).ballot();
  }

  /** Wins a ballot with the help of n2, which has accepted nothing. */
  Fixture lead() {
    receive(N2, new Promise(bid(), 0, 0, List.of())).persist();
    assertThat(status().role()).isEqualTo(Role.LEADER);
    return this;
  }

  /** Another acceptor has everything up to this slot. */
  Fixture accepted(NodeId by, long through) {
    return receive(by, new Accepted(status().epoch(), through, List.of(), 0, false));
  }

  // What others say.

  /** A snapshot of four bytes that ends with this entry. */
  static SnapshotRef snapshot(Entry last, Configuration members) {
    return LogFixture.snapshotAt(last, members.encode(), 4);
  }

  /** A leader asks for the last of these entries to be accepted, from a slot on. */
  static Accept accept(long ballot, long from, long... epochs) {
    long parentEpoch = from == 1 ? 0 : epochs[(int) from - 2];
    return new Accept(
        ballot, parentEpoch, 0, entries(epochs).subList((int) from - 1, epochs.length));
  }

  /** What an acceptor has accepted, whole. */
  static Vote vote(long slot, long in, long epoch) {
    return new Vote(slot, in, epoch, true);
  }

  /** The commands of an entry, as text. */
  static String text(Entry entry) {
    String body = new String(entry.body(), StandardCharsets.UTF_8);
    int at = body.indexOf("slot ");
    return at < 0 ? "" : body.substring(at).strip();
  }
}
