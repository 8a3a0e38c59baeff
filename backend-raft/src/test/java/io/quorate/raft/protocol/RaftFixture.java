// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.core.protocol.Trace;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.AppendReject;
import io.quorate.raft.message.RaftMessage.PreVote;
import io.quorate.raft.message.RaftMessage.PreVoteReply;
import io.quorate.raft.message.RaftMessage.RequestVote;
import io.quorate.raft.message.RaftMessage.VoteReply;
import io.quorate.raft.protocol.log.HardState;
import io.quorate.sim.contract.LogFixture;
import io.quorate.sim.contract.TextProposal;
import io.quorate.sim.fixture.ProtocolCoreFixture;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A test fixture that delivers inputs to a single Raft replica, n1, and records its outputs. */
final class RaftFixture extends ProtocolCoreFixture<RaftFixture> {

  private RaftConfig config = RaftConfig.defaults();

  private RaftFixture(int size) {
    super(size);
  }

  /** Creates a new replica in a group of the given size. */
  static RaftFixture ofGroup(int size) {
    return new RaftFixture(size);
  }

  /** Creates a new replica in a group of three. */
  static RaftFixture ofThree() {
    return new RaftFixture(3);
  }

  @Override
  protected ReplicaCore newCore(Seat seat) {
    return new RaftReplica(seat, config);
  }

  RaftFixture config(RaftConfig other) {
    config = other;
    return this;
  }

  RaftFixture hardState(long term, @Nullable NodeId vote) {
    return write(new DurableWrite(0, new HardState(term, vote).encode(), 0, null, List.of()));
  }

  /** Writes the state that {@code quorate recover} creates after a disk loss. */
  RaftFixture diskLost() {
    return write(new DurableWrite(0, HardState.LOST.encode(), 0, null, List.of()));
  }

  /** Writes one entry per given term, starting at slot 1, and persists the last term. */
  RaftFixture log(long... terms) {
    write(new DurableWrite(0, null, 0, null, entries(terms)));
    return terms.length == 0 ? this : hardState(terms[terms.length - 1], null);
  }

  /** Writes the given entries and persists the term of the last one. */
  RaftFixture log(List<Entry> entries) {
    write(new DurableWrite(0, null, 0, null, entries));
    return hardState(entries.getLast().epoch(), null);
  }

  /** Writes an empty log that starts after the given snapshot. */
  RaftFixture logAfterSnapshot(SnapshotRef ref) {
    LogBase base = ref.base();
    write(new DurableWrite(0, null, 0, base, List.of()));
    snapshot(ref);
    return hardState(ref.epoch(), null);
  }

  long deadlineInNanos() {
    return core.deadlineNanos() - nanos;
  }

  /** Delivers a voter's reply to the latest request for its vote. */
  RaftFixture receiveVote(NodeId from, boolean granted) {
    RequestVote request = lastSentTo(from, RequestVote.class);
    return receive(from, new VoteReply(request.term(), granted, request.nonce()));
  }

  /** Wins an uncontested election for the next term. */
  RaftFixture becomeLeader() {
    campaign();
    receiveVote(N2, true);
    if (members.size() > 3) {
      receiveVote(N3, true);
    }
    assertThat(status().role()).isEqualTo(Role.LEADER);
    return this;
  }

  /**
   * Expires the election timer and grants the pre-votes, so that the replica becomes a candidate.
   */
  RaftFixture campaign() {
    tick();
    if (config.safeguards().preVote()) {
      long next = status().epoch() + 1;
      receive(N2, new PreVoteReply(next - 1, next, true));
      if (members.size() > 3) {
        receive(N3, new PreVoteReply(next - 1, next, true));
      }
    }
    return persist();
  }

  /** Becomes leader and commits the initial entries with an acknowledgement from n2. */
  RaftFixture becomeLeaderAndCommit() {
    becomeLeader().persist();
    acknowledge(N2, status().lastSlot());
    assertThat(status().commitSlot()).isEqualTo(status().lastSlot());
    return clearOutputs();
  }

  RaftFixture acknowledge(NodeId from, long match) {
    return receive(from, new AppendOk(status().epoch(), match, 0, false, false));
  }

  /** Clears the recorded outputs, except for pending writes. */
  RaftFixture clearOutputs() {
    out.sent.clear();
    out.commits.clear();
    out.roles.clear();
    out.traces.clear();
    out.loads.clear();
    out.chunkReads.clear();
    return this;
  }

  /** Asserts that a message of the given type was traced as ignored, with a reason. */
  RaftFixture assertIgnored(String message) {
    assertThat(out.traces)
        .anySatisfy(trace -> {
          assertThat(trace).isInstanceOf(Trace.Ignored.class);
          assertThat(((Trace.Ignored) trace).message()).isEqualTo(message);
          assertThat(((Trace.Ignored) trace).why()).isNotEmpty();
        });
    return this;
  }

  // Factories for messages from peers.

  /** Returns a request with the entries after {@code prevSlot} of a log with the given terms. */
  static AppendEntries append(long term, long prevSlot, long commit, long... terms) {
    return append(term, prevSlot, terms.length, commit, terms);
  }

  /** Returns a request with the entries after {@code prevSlot}, up to {@code throughSlot}. */
  static AppendEntries append(
      long term, long prevSlot, long throughSlot, long commit, long[] terms) {
    List<Entry> all = entries(terms);
    int prev = (int) prevSlot;
    return new AppendEntries(
        term,
        prevSlot,
        prev == 0 ? 0 : terms[prev - 1],
        prev == 0 ? ChainHash.ROOT : all.get(prev - 1).hash(),
        commit,
        1,
        Long.MAX_VALUE,
        0,
        0,
        all.subList(prev, (int) throughSlot));
  }

  static RequestVote requestVote(long term, long lastSlot, long lastTerm) {
    return new RequestVote(term, lastSlot, lastTerm, false, 0);
  }

  static PreVote preVote(long term, long lastSlot, long lastTerm) {
    return new PreVote(term, lastSlot, lastTerm);
  }

  static AppendReject reject(
      long term, long prevSlot, long hintSlot, long hintTerm, long lastSlot) {
    return new AppendReject(term, prevSlot, hintSlot, hintTerm, lastSlot, 0);
  }

  /**
   * Returns {@code FaultySlot} records for the given slots of a log whose entries have the given
   * terms.
   */
  static List<FaultySlot> faultySlots(long[] terms, long... slots) {
    List<Entry> all = entries(terms);
    List<FaultySlot> faulty = new ArrayList<>();
    for (long slot : slots) {
      Entry entry = all.get((int) slot - 1);
      faulty.add(new FaultySlot(slot, entry.epoch(), entry.hash()));
    }
    return faulty;
  }

  /** Returns a snapshot of a log with the given terms. */
  static SnapshotRef snapshotOf(int sizeBytes, long... terms) {
    List<Entry> all = entries(terms);
    Entry last = all.get(all.size() - 1);
    return LogFixture.snapshotAt(
        last, Configuration.ofVoters(List.of(N1, N2, N3)).encode(), sizeBytes);
  }

  /** Returns entries with the given terms, with a configuration entry at {@code slot}. */
  static List<Entry> withConfiguration(long slot, Configuration configuration, long... terms) {
    List<Entry> entries = new ArrayList<>();
    ChainHash parent = ChainHash.ROOT;
    for (int i = 0; i < terms.length; i++) {
      Entry entry =
          i + 1 == slot
              ? Entry.control(
                  EntryKind.CONFIGURATION,
                  slot,
                  terms[i],
                  i + 1,
                  WALL + i,
                  parent,
                  configuration.encode())
              : new TextProposal("x").seal(i + 1, terms[i], i + 1, WALL + i, parent);
      entries.add(entry);
      parent = entry.hash();
    }
    return entries;
  }
}
