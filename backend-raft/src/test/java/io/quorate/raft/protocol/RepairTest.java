// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N1;
import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.append;
import static io.quorate.raft.protocol.RaftFixture.entries;
import static io.quorate.raft.protocol.RaftFixture.faultySlots;
import static io.quorate.raft.protocol.RaftFixture.requestVote;
import static io.quorate.raft.protocol.RaftFixture.snapshotOf;
import static io.quorate.raft.protocol.RaftFixture.withConfiguration;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.FetchEntries;
import io.quorate.raft.message.RaftMessage.FetchReply;
import io.quorate.raft.message.RaftMessage.InstallSnapshot;
import io.quorate.raft.message.RaftMessage.PreVote;
import io.quorate.raft.message.RaftMessage.SnapshotAck;
import io.quorate.raft.message.RaftMessage.SnapshotWanted;
import io.quorate.raft.message.RaftMessage.StaleTerm;
import io.quorate.raft.message.RaftMessage.TimeoutNow;
import io.quorate.raft.message.RaftMessage.VoteReply;
import io.quorate.sim.contract.LearnerLogFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the repair of corrupt log entries, as specified in docs/protocol/raft.md. */
public class RepairTest {
  private static final long[] THREE = {1, 1, 1};

  /** Starts a replica with three entries of term 1, of which some are corrupt. */
  private static RaftFixture damaged(long... slots) {
    return RaftFixture.ofThree().log(THREE).corruptSlots(slots).start();
  }

  private static RaftFixture damagedLeader(long slot) {
    return damaged(slot).advanceClock(60_000).becomeLeader().persist();
  }

  private static FetchReply replyWith(long term, Entry... entries) {
    return new FetchReply(term, List.of(entries), List.of(), List.of(), List.of());
  }

  private static FetchReply absentReply(long term, List<FaultySlot> slots) {
    return new FetchReply(term, List.of(), slots, List.of(), List.of());
  }

  private static FetchReply compactedReply(long term, List<FaultySlot> slots) {
    return new FetchReply(term, List.of(), List.of(), List.of(), slots);
  }

  private static void tickTimes(RaftFixture replica, int times) {
    for (int i = 0; i < times; i++) {
      replica.tick();
    }
  }

  private static String detail(RaftFixture replica, String name) {
    return String.valueOf(replica.status().details().get(name));
  }

  /** Corrupt entries are requested by slot, term and hash from each peer in turn. */
  @Test
  void requestsCorruptEntriesFromPeers() {
    RaftFixture replica = damaged(1, 3).tick();
    FetchEntries request = new FetchEntries(1, faultySlots(THREE, 1, 3));
    assertThat(replica.sentTo(N2, FetchEntries.class)).containsExactly(request);
    assertThat(replica.sentTo(N3, FetchEntries.class)).isEmpty();
    replica.tick();
    assertThat(replica.sentTo(N3, FetchEntries.class)).containsExactly(request);
    assertThat(detail(replica, "faulty_slots")).isEqualTo("2");
    assertThat(replica.status().lastSlot()).isEqualTo(3);
  }

  /**
   * A replica does not campaign while a configuration entry is corrupt. That entry may have added
   * voters, so a majority of the old voters might no longer be a quorum.
   */
  @Test
  public void doesNotCampaignWithCorruptConfiguration() {
    Configuration five =
        Configuration.ofVoters(List.of(N1, N2, N3, NodeId.of("n4"), NodeId.of("n5")));
    List<Entry> log = withConfiguration(2, five, 1, 1, 1);
    RaftFixture replica = RaftFixture.ofThree().log(log).corruptSlots(2).start();
    tickTimes(replica, 100);
    assertThat(replica.sentTo(N2, PreVote.class)).isEmpty();
    replica.receive(N2, replyWith(1, log.get(1))).persist();
    tickTimes(replica, 10);
    assertThat(replica.sentTo(NodeId.of("n5"), PreVote.class)).isNotEmpty();
  }

  /** A fetched entry is verified by its hash, and counts as repaired once it is durable. */
  @Test
  void repairsWithFetchedEntry() {
    RaftFixture replica = damaged(2).tick();
    replica.receive(N2, replyWith(1, entries(1, 2).get(1)));
    assertThat(replica.out().writes).as("a different entry is ignored").isEmpty();
    Entry right = entries(THREE).get(1);
    replica.receive(N2, replyWith(1, right));
    DurableWrite write = replica.out().writes.get(0);
    assertThat(write.repair()).containsExactly(right);
    assertThat(write.truncateFrom()).isZero();
    assertThat(detail(replica, "faulty_slots")).isEqualTo("1");
    replica.persist();
    assertThat(detail(replica, "faulty_slots")).isEqualTo("0");
    assertThat(detail(replica, "repaired_slots")).isEqualTo("1");
    replica.clearOutputs().advanceClock(1000).tick();
    assertThat(replica.sentTo(N2, FetchEntries.class)).isEmpty();
    assertThat(replica.sentTo(N3, FetchEntries.class)).isEmpty();
  }

  /** A fetched entry whose bytes do not match its hash is ignored. */
  @Test
  void ignoresCorruptCopy() throws Exception {
    RaftFixture replica = damaged(2).tick();
    byte[] frame = entries(THREE).get(1).frame().clone();
    frame[frame.length - 1] ^= 1;
    replica.receive(N2, replyWith(1, Entry.decode(frame)));
    assertThat(replica.out().writes).isEmpty();
  }

  /**
   * A replica with corrupt entries can still vote, because comparing logs requires only the entry
   * headers (Raft paper §5.4.1).
   */
  @Test
  void votesDespiteCorruptEntries() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1, 2).corruptSlots(2, 3).start();
    assertThat(replica.status().role()).isEqualTo(Role.FOLLOWER);
    replica.receive(N2, requestVote(3, 2, 2)).persist();
    assertThat(replica.lastSentTo(N2, VoteReply.class).granted()).isFalse();
    replica.receive(N3, requestVote(4, 3, 2)).persist();
    assertThat(replica.lastSentTo(N3, VoteReply.class).granted()).isTrue();
  }

  /** A replica with corrupt entries lets healthy replicas campaign first. */
  @Test
  void delaysCampaignWithCorruptEntries() {
    long longest = RaftConfig.defaults().timing().electionTimeoutMax().toMillis();
    RaftFixture sound = RaftFixture.ofThree().log(1, 1, 1).start().advanceClock(longest).tick();
    assertThat(sound.status().phase()).isEqualTo("pre-candidate");
    RaftFixture damaged = damaged(2).advanceClock(2 * longest).tick();
    assertThat(damaged.status().phase()).isEqualTo("follower");
    damaged.advanceClock(longest).tick();
    assertThat(damaged.status().phase()).isEqualTo("pre-candidate");
  }

  /** A corrupt entry is not acknowledged unless it is known to be committed. */
  @Test
  void damagedEntriesAreNotAcknowledged() {
    RaftFixture replica = damaged(2);
    long[] longer = {1, 1, 1, 1};
    replica.receive(N2, append(1, 3, 4, 0, longer)).persist();
    assertThat(replica.lastSentTo(N2, AppendOk.class).match()).isEqualTo(1);
    replica.receive(N2, replyWith(1, entries(longer).get(1))).persist();
    replica.receive(N2, append(1, 4, 0, longer));
    assertThat(replica.lastSentTo(N2, AppendOk.class).match()).isEqualTo(4);
  }

  /** A committed entry stays committed even if one copy is corrupt. */
  @Test
  void acknowledgesCorruptEntryIfCommitted() {
    RaftFixture replica = damaged(2);
    replica.receive(N2, append(1, 3, 3, 1, 1, 1));
    replica.receive(N2, append(1, 3, 3, 1, 1, 1));
    assertThat(replica.lastSentTo(N2, AppendOk.class).match()).isEqualTo(3);
    assertThat(replica.status().commitSlot()).isEqualTo(3);
  }

  @Test
  void servesRepairsFromMemoryOrDisk() {
    RaftFixture inMemory = RaftFixture.ofThree().log(1, 1, 1).start();
    inMemory.receive(N2, new FetchEntries(1, faultySlots(THREE, 1, 3)));
    assertThat(inMemory.lastSentTo(N2, FetchReply.class).entries()).hasSize(2);

    RaftFixture onDisk = RaftFixture.ofThree().log(1, 1, 1).withTailEntries(1).start();
    onDisk.receive(N2, new FetchEntries(1, faultySlots(THREE, 1, 2)));
    assertThat(onDisk.sentTo(N2, FetchReply.class)).isEmpty();
    assertThat(onDisk.out().loads).hasSize(1);
    long loadId = onDisk.out().loads.get(0).loadId();
    onDisk.step(new Event.Loaded(loadId, entries(THREE).subList(0, 2)));
    assertThat(onDisk.lastSentTo(N2, FetchReply.class).entries())
        .extracting(Entry::slot)
        .containsExactly(1L, 2L);
  }

  /** An entry that is corrupt, compacted or possibly lost is never reported as absent. */
  @Test
  void neverNacksCorruptEntry() {
    RaftFixture replica = damaged(2);
    replica.receive(N2, new FetchEntries(1, faultySlots(THREE, 2)));
    assertThat(replica.lastSentTo(N2, FetchReply.class))
        .isEqualTo(new FetchReply(1, List.of(), List.of(), faultySlots(THREE, 2), List.of()));

    RaftFixture behind = RaftFixture.ofThree().logAfterSnapshot(snapshotOf(4, 1, 1)).start();
    behind.receive(N2, new FetchEntries(1, faultySlots(THREE, 2)));
    assertThat(behind.lastSentTo(N2, FetchReply.class))
        .isEqualTo(compactedReply(1, faultySlots(THREE, 2)));

    RaftFixture uncertain = RaftFixture.ofThree().log(1).uncertainHead().start();
    uncertain.receive(N2, new FetchEntries(1, faultySlots(THREE, 2)));
    assertThat(uncertain.lastSentTo(N2, FetchReply.class).absent()).isEmpty();
  }

  /**
   * Reporting an entry as absent (a nack) is a promise not to accept it in this term, so the nack
   * is sent only after the term is durable.
   */
  @Test
  void nackWaitsForDurableTerm() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1).start();
    replica.receive(N2, new FetchEntries(2, faultySlots(THREE, 3)));
    assertThat(replica.sentTo(N2, FetchReply.class)).isEmpty();
    replica.persist();
    assertThat(replica.lastSentTo(N2, FetchReply.class))
        .isEqualTo(absentReply(2, faultySlots(THREE, 3)));
    // An entry is also reported as absent if the log has a different entry at the same slot.
    replica.receive(N2, new FetchEntries(2, faultySlots(new long[] {1, 2}, 2)));
    assertThat(replica.lastSentTo(N2, FetchReply.class).absent()).hasSize(1);
    replica.receive(N2, new FetchEntries(1, faultySlots(THREE, 3)));
    assertThat(replica.lastSentTo(N2, StaleTerm.class).term()).isEqualTo(2);
  }

  /** Replication pauses at a corrupt entry and resumes after the repair. */
  @Test
  void leaderRepairsEntryBeforeReplicatingIt() {
    RaftFixture leader = damagedLeader(2);
    leader.clearOutputs().receive(N2, RaftFixture.reject(2, 3, 0, 0, 0));
    assertThat(leader.sentTo(N2, AppendEntries.class)).isEmpty();
    long loadId = leader.out().loads.get(0).loadId();
    assertThat(leader.out().loads.get(0).through())
        .as("reads up to the corrupt entry")
        .isEqualTo(1);
    leader.step(new Event.Loaded(loadId, entries(THREE).subList(0, 1)));
    leader.acknowledge(N2, 1);
    assertThat(leader.out().loads).hasSize(1);
    leader.receive(N3, replyWith(2, entries(THREE).get(1)));
    assertThat(leader.out().loads).as("not yet durable").hasSize(1);
    leader.persist();
    assertThat(leader.out().loads).hasSize(2);
    assertThat(leader.out().loads.get(1).from()).isEqualTo(2);
  }

  /**
   * A corrupt entry on the leader does not count towards the commit quorum, but intact copies on
   * followers do.
   */
  @Test
  void leaderDoesNotCountItsCorruptCopy() {
    RaftFixture leader = damagedLeader(2);
    leader.acknowledge(N2, leader.status().lastSlot());
    assertThat(leader.status().commitSlot()).isZero();
    leader.receive(N2, replyWith(2, entries(THREE).get(1))).persist();
    assertThat(leader.status().commitSlot()).isEqualTo(leader.status().lastSlot());
  }

  /**
   * With n voters and a quorum of q, n − q + 1 nacks prove that an entry was never committed. The
   * leader discards it and steps down.
   */
  @Test
  void discardsEntryAfterNackQuorum() {
    RaftFixture leader = damagedLeader(3);
    leader.receive(N2, absentReply(2, faultySlots(THREE, 3))).tick();
    assertThat(leader.status().role()).as("one nack is not enough").isEqualTo(Role.LEADER);
    leader.receive(N3, absentReply(2, faultySlots(THREE, 3))).tick();
    long loadId = leader.out().loads.get(leader.out().loads.size() - 1).loadId();
    leader.step(new Event.Loaded(loadId, entries(THREE).subList(1, 2)));
    assertThat(leader.status().role()).isEqualTo(Role.FOLLOWER);
    assertThat(leader.out().writes.get(leader.out().writes.size() - 1).truncateFrom()).isEqualTo(3);
    leader.persist();
    assertThat(leader.status().lastSlot()).isEqualTo(2);
    assertThat(leader.status().details()).doesNotContainKey("faulty_slots");
  }

  /**
   * A report that an entry is absent (a nack) is counted only by the leader, and only in the term
   * in which it was sent.
   */
  @Test
  void ignoresNacksFromOtherTerms() {
    RaftFixture replica = damaged(3);
    replica
        .receive(N2, absentReply(1, faultySlots(THREE, 3)))
        .receive(N3, absentReply(1, faultySlots(THREE, 3)));
    replica.tick().tick();
    assertThat(replica.status().lastSlot()).as("a follower discards nothing").isEqualTo(3);
    replica.advanceClock(60_000).becomeLeader().persist();
    replica.receive(N2, absentReply(2, faultySlots(THREE, 3))).tick().tick();
    assertThat(replica.status().role()).isEqualTo(Role.LEADER);
  }

  /**
   * If a repaired entry becomes corrupt again, earlier reports from peers that lacked the entry are
   * no longer counted.
   */
  @Test
  void repairClearsNacks() {
    RaftFixture leader = damagedLeader(3);
    leader.receive(N2, absentReply(2, faultySlots(THREE, 3)));
    leader.receive(N3, replyWith(2, entries(THREE).get(2))).persist();
    leader.step(new Event.Damaged(faultySlots(THREE, 3)));
    leader.receive(N3, absentReply(2, faultySlots(THREE, 3))).tick().tick();
    assertThat(leader.status().role()).isEqualTo(Role.LEADER);
    assertThat(leader.status().lastSlot()).isGreaterThan(3);
  }

  @Test
  void repairsFromMemory() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1, 1).start();
    replica.step(new Event.Damaged(faultySlots(THREE, 2)));
    assertThat(replica.out().writes.get(0).repair())
        .extracting(Entry::hash)
        .containsExactly(entries(THREE).get(1).hash());
    replica.persist();
    assertThat(detail(replica, "repaired_slots")).isEqualTo("1");
  }

  /** A corruption report for an entry that is not in the log is stale and must be ignored. */
  @Test
  void ignoresStaleCorruptionReports() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1, 1).withTailEntries(1).start();
    replica.step(new Event.Damaged(faultySlots(new long[] {1, 2}, 2)));
    replica.step(new Event.Damaged(faultySlots(new long[] {1, 1, 1, 1}, 4)));
    assertThat(replica.status().details()).doesNotContainKey("faulty_slots");
    replica.step(new Event.Damaged(faultySlots(THREE, 2)));
    assertThat(detail(replica, "faulty_slots")).isEqualTo("1");
  }

  /** A corrupt entry that peers have compacted is dropped if a local snapshot covers it. */
  @Test
  void localSnapshotReplacesCompactedEntry() {
    SnapshotRef snapshot = snapshotOf(4, 1, 1);
    RaftFixture replica =
        RaftFixture.ofThree().log(1, 1, 1).snapshot(snapshot).corruptSlots(2).start();
    replica.receive(N2, compactedReply(1, faultySlots(THREE, 2)));
    assertThat(replica.status().firstSlot()).isEqualTo(3);
    assertThat(replica.status().details()).doesNotContainKey("faulty_slots");
  }

  /** A repaired entry is not written to disk if it is compacted before the write is issued. */
  @Test
  void doesNotRepairCompactedEntry() {
    SnapshotRef snapshot = snapshotOf(4, 1, 1);
    RaftFixture replica =
        RaftFixture.ofThree().log(1, 1, 1).snapshot(snapshot).corruptSlots(1, 2).start();
    List<Entry> first = entries(1, 1, 1).subList(0, 1);
    replica.receive(N2, new FetchReply(1, first, List.of(), List.of(), faultySlots(THREE, 2)));
    DurableWrite write = replica.out().writes.getLast();
    assertThat(write.base()).isEqualTo(snapshot.base());
    assertThat(write.repair()).isEmpty();
  }

  /**
   * If peers have compacted a corrupt entry, the follower installs a snapshot and keeps later
   * entries.
   */
  @Test
  void leaderSnapshotReplacesCorruptEntry() {
    RaftFixture replica = damaged(2);
    replica.receive(N2, append(1, 3, 3, 1, 1, 1));
    replica.receive(N3, compactedReply(1, faultySlots(THREE, 2)));
    assertThat(replica.lastSentTo(N2, SnapshotWanted.class)).isEqualTo(new SnapshotWanted(1, 2));
    SnapshotRef snapshot = snapshotOf(4, 1, 1);
    replica.receive(N2, new InstallSnapshot(1, snapshot, 0, new byte[4]));
    assertThat(replica.sentTo(N2, SnapshotAck.class)).isEmpty();
    replica.step(new Event.SnapshotReceived(snapshot, 4, true));
    assertThat(replica.out().installs).containsExactly(snapshot);
    assertThat(replica.status().firstSlot()).isEqualTo(3);
    assertThat(replica.status().lastSlot()).isEqualTo(3);
    assertThat(replica.status().commitSlot()).isEqualTo(3);
    assertThat(replica.status().details()).doesNotContainKey("faulty_slots");
  }

  /**
   * The leader sends a requested snapshot, and resets the follower's match index until it is
   * installed.
   */
  @Test
  void leaderSendsRequestedSnapshot() {
    SnapshotRef snapshot = snapshotOf(4, 1, 1);
    RaftFixture leader =
        RaftFixture.ofThree().logAfterSnapshot(snapshot).start().becomeLeaderAndCommit();
    leader.receive(N2, new SnapshotWanted(2, 9));
    leader.receive(N2, new SnapshotWanted(2, 2));
    assertThat(leader.out().chunkReads).hasSize(1);
    assertThat(leader.status().peers().get(0).mode()).isEqualTo("snapshot");
  }

  /** A leader that needs a snapshot transfers leadership to a replica that has one. */
  @Test
  void leaderThatNeedsSnapshotTransfersLeadership() {
    RaftFixture leader = damagedLeader(2);
    leader.acknowledge(N3, leader.status().lastSlot());
    leader.receive(N3, compactedReply(2, faultySlots(THREE, 2)));
    assertThat(leader.sentTo(N3, TimeoutNow.class)).hasSize(1);
  }

  /**
   * The only replica of a group halts if an entry is corrupt, because it has no peer to fetch a
   * copy from.
   */
  @Test
  void singleNodeHaltsOnCorruptEntry() {
    RaftFixture alone = RaftFixture.ofGroup(1).log(1, 1, 1).corruptSlots(2).start();
    assertThat(alone.out().halts).hasSize(1);
    assertThat(alone.out().halts.get(0)).contains("damaged at slot 2");
    RaftFixture later = RaftFixture.ofGroup(1).log(1, 1, 1).start();
    later.step(new Event.Damaged(faultySlots(THREE, 3)));
    assertThat(later.out().halts).hasSize(1);
  }

  @Test
  void ignoresRepairRequestsFromUnknownPeers() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1, 1).start();
    replica.receive(NodeId.of("n9"), new FetchEntries(1, faultySlots(THREE, 1)));
    assertThat(replica.out().sent).isEmpty();
  }

  @Test
  public void snapshotRestoresCorruptConfiguration() {
    SnapshotRef snapshot = LearnerLogFixture.snapshot();
    RaftFixture replica =
        RaftFixture.ofThree().log(LearnerLogFixture.entries()).corruptSlots(2).start();
    replica.receive(
        N2, new AppendEntries(1, 3, 1, snapshot.hash(), 3, 1, Long.MAX_VALUE, 0, 0, List.of()));
    assertThat(replica.status().commitSlot()).isEqualTo(3);
    assertThat(replica.out().members).doesNotContain(LearnerLogFixture.MEMBERS);
    replica.receive(N2, new InstallSnapshot(1, snapshot, 0, new byte[4]));
    replica.step(new Event.SnapshotReceived(snapshot, 4, true));
    assertThat(replica.out().members)
        .as("members after the snapshot")
        .endsWith(LearnerLogFixture.MEMBERS);
  }
}
