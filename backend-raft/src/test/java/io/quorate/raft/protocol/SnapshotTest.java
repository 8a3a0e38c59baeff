// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N1;
import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.append;
import static io.quorate.raft.protocol.RaftFixture.reject;
import static io.quorate.raft.protocol.RaftFixture.snapshotOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.RaftConfig.Snapshots;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.InstallSnapshot;
import io.quorate.raft.message.RaftMessage.SnapshotAck;
import io.quorate.sim.contract.LogFixture;
import io.quorate.sim.contract.RecordingProtocolOutput;
import org.junit.jupiter.api.Test;

/** Tests snapshots and log compaction (paper §7; dissertation §5.1 to §5.3). */
public class SnapshotTest {
  private static final RaftConfig SMALL_CHUNKS = RaftConfig.defaults().with(new Snapshots(4, 0, 0));

  private static InstallSnapshot chunk(long term, SnapshotRef ref, long offset, int length) {
    return new InstallSnapshot(term, ref, offset, new byte[length]);
  }

  /**
   * Returns a leader that must send a snapshot to n3. The leader has compacted its log up to slot
   * 3, and n3 has just rejected an append.
   */
  private static RaftFixture leaderSendingSnapshot(SnapshotRef ref) {
    RaftFixture leader =
        RaftFixture.ofThree()
            .config(SMALL_CHUNKS)
            .logAfterSnapshot(ref)
            .start()
            .becomeLeader()
            .persist();
    return leader.clearOutputs().receive(N3, reject(2, 3, 0, 0, 0));
  }

  /** Raft paper §7: a follower that needs discarded entries is sent the snapshot, in chunks. */
  @Test
  void sendsASnapshotInChunks() {
    SnapshotRef ref = snapshotOf(10, 1, 1, 1);
    RaftFixture leader = leaderSendingSnapshot(ref);
    assertThat(leader.status().peers().get(1).mode()).isEqualTo("snapshot");
    assertThat(leader.out().chunkReads)
        .containsExactly(new RecordingProtocolOutput.ChunkRead(N3, ref, 0, 4));
    leader.step(new Event.SnapshotChunk(N3, ref, 0, new byte[4]));
    assertThat(leader.sentTo(N3, InstallSnapshot.class)).hasSize(1);
    assertThat(leader.out().chunkReads).as("the first chunk is sent alone").hasSize(1);
    leader.receive(N3, new SnapshotAck(2, ref.id(), 4));
    assertThat(leader.out().chunkReads.get(1).offset()).isEqualTo(4);
    leader.receive(N3, new SnapshotAck(2, ref.id(), 4)).assertIgnored("SnapshotAck");
    leader.receive(N3, new SnapshotAck(2, "other", 8)).assertIgnored("SnapshotAck");
  }

  /**
   * Once the follower has installed the snapshot, replication resumes without a second snapshot.
   */
  @Test
  void resumesReplicationAfterSnapshot() {
    SnapshotRef ref = snapshotOf(4, 1, 1, 1);
    RaftFixture leader = leaderSendingSnapshot(ref);
    leader.step(new Event.SnapshotChunk(N3, ref, 0, new byte[4])).clearOutputs();
    leader.acknowledge(N3, 3);
    assertThat(leader.status().peers().get(1).mode()).isEqualTo("replicate");
    assertThat(leader.lastSentTo(N3, AppendEntries.class).prevSlot()).isEqualTo(3);
    assertThat(leader.out().chunkReads).isEmpty();
  }

  /**
   * During a snapshot transfer, heartbeats use a {@code prevSlot} of 0 so that they pass the
   * follower's log consistency check.
   */
  @Test
  void heartbeatsContinueDuringSnapshotTransfer() {
    SnapshotRef ref = snapshotOf(4, 1, 1, 1);
    RaftFixture leader = leaderSendingSnapshot(ref).clearOutputs().tick();
    assertThat(leader.lastSentTo(N3, AppendEntries.class).prevSlot()).isZero();
    assertThat(leader.lastSentTo(N3, AppendEntries.class).entries()).isEmpty();
    leader.acknowledge(N3, 0);
    assertThat(leader.status().peers().get(1).mode()).isEqualTo("snapshot");
  }

  /** A lost chunk is resent without restarting the transfer. */
  @Test
  void resendsLostChunk() {
    SnapshotRef ref = snapshotOf(10, 1, 1, 1);
    RaftFixture leader = leaderSendingSnapshot(ref);
    leader.step(new Event.SnapshotChunk(N3, ref, 0, new byte[4]));
    leader.receive(N3, new SnapshotAck(2, ref.id(), 4));
    leader.step(new Event.SnapshotChunk(N3, ref, 4, new byte[4]));
    leader.step(new Event.SnapshotChunk(N3, ref, 8, new byte[2])).clearOutputs();
    for (int i = 0; i < 7; i++) {
      leader.tick().acknowledge(N2, 3);
    }
    assertThat(leader.out().chunkReads).isNotEmpty();
    assertThat(leader.out().chunkReads).allSatisfy(r -> assertThat(r.offset()).isEqualTo(4));
  }

  /** If the snapshot is deleted during its transfer, the leader sends the newest one. */
  @Test
  void prunedSnapshotIsReplaced() {
    SnapshotRef ref = snapshotOf(10, 1, 1, 1);
    RaftFixture leader = leaderSendingSnapshot(ref);
    leader.acknowledge(N2, leader.status().lastSlot()).step(new Event.Applied(4));
    SnapshotRef newer = LogFixture.snapshotAt(leader.entry(4), new byte[0], 8);
    leader.step(new Event.SnapshotSaved(newer));
    leader.step(new Event.SnapshotChunk(N3, ref, 0, new byte[0]));
    assertThat(leader.out().chunkReads.get(1).snapshot()).isEqualTo(newer);
  }

  /** Raft paper Figure 13: chunks are written in order, and each reply carries the next offset. */
  @Test
  void receivesChunksInOrder() {
    SnapshotRef ref = snapshotOf(10, 1, 1, 1);
    RaftFixture follower = RaftFixture.ofThree().start().receive(N2, append(1, 0, 0)).persist();
    follower.receive(N2, chunk(1, ref, 4, 4));
    assertThat(follower.lastSentTo(N2, SnapshotAck.class).nextOffset())
        .as("the first chunk is missing")
        .isZero();
    follower.receive(N2, chunk(1, ref, 0, 4)).receive(N2, chunk(1, ref, 0, 4));
    assertThat(follower.out().chunkWrites).as("a duplicate chunk is ignored").hasSize(1);
    follower.step(new Event.SnapshotReceived(ref, 4, false));
    assertThat(follower.lastSentTo(N2, SnapshotAck.class))
        .isEqualTo(new SnapshotAck(1, ref.id(), 4));
    follower.receive(N2, chunk(1, ref, 0, 4));
    assertThat(follower.lastSentTo(N2, SnapshotAck.class).nextOffset())
        .as("a restarted transfer resumes at the last offset")
        .isEqualTo(4);
    assertThat(follower.out().chunkWrites).hasSize(1);
  }

  /**
   * Raft paper Figure 13, rule 7: the log is discarded in one write before the state machine is
   * reset.
   */
  @Test
  void completeSnapshotReplacesTheLog() {
    SnapshotRef ref = snapshotOf(4, 1, 1, 3, 3, 3);
    RaftFixture follower = RaftFixture.ofThree().log(1, 1, 2, 2, 2, 2).start();
    follower.receive(N2, append(3, 0, 0)).persist().receive(N2, chunk(3, ref, 0, 4)).clearOutputs();
    follower.step(new Event.SnapshotReceived(ref, 4, true));
    DurableWrite write = follower.out().writes.get(0);
    assertThat(write.truncateFrom()).isEqualTo(1);
    assertThat(write.base()).isEqualTo(new LogBase(5, 3, ref.hash()));
    assertThat(follower.out().installs).containsExactly(ref);
    assertThat(follower.status().commitSlot()).isEqualTo(5);
    assertThat(follower.status().firstSlot()).isEqualTo(6);
    assertThat(follower.sentTo(N2, AppendOk.class)).isEmpty();
    follower.persist();
    assertThat(follower.lastSentTo(N2, AppendOk.class).match()).isEqualTo(5);
    assertThat(follower.status().durableSlot()).isEqualTo(5);
    follower.receive(N2, append(3, 5, 0, 1, 1, 3, 3, 3, 3));
    assertThat(follower.epochs()).containsExactly(3L);
  }

  /** Raft paper Figure 13, rule 6: a log that has the snapshot's last entry is kept. */
  @Test
  void keepsLogThatMatchesSnapshot() {
    SnapshotRef ref = snapshotOf(4, 1, 1);
    RaftFixture follower = RaftFixture.ofThree().log(1, 1, 1).start();
    follower.receive(N2, chunk(1, ref, 0, 4)).persist();
    assertThat(follower.out().commits).containsExactly(2L);
    assertThat(follower.out().chunkWrites).isEmpty();
    assertThat(follower.epochs()).containsExactly(1L, 1L, 1L);
    assertThat(follower.lastSentTo(N2, AppendOk.class).match()).isEqualTo(2);
  }

  /** A snapshot of already committed entries is acknowledged without being stored. */
  @Test
  void acknowledgesStaleSnapshot() {
    RaftFixture follower =
        RaftFixture.ofThree().log(1, 1, 1).start().receive(N2, append(1, 3, 3, 1, 1, 1));
    follower.receive(N2, chunk(1, snapshotOf(4, 1), 0, 4)).persist();
    assertThat(follower.out().chunkWrites).isEmpty();
    assertThat(follower.out().installs).isEmpty();
    assertThat(follower.lastSentTo(N2, AppendOk.class).match()).isEqualTo(1);
  }

  /** A snapshot is not installed if the log catches up during the transfer. */
  @Test
  void skipsSnapshotIfLogCatchesUp() {
    SnapshotRef ref = snapshotOf(4, 1, 1);
    RaftFixture follower = RaftFixture.ofThree().start().receive(N2, append(1, 0, 0)).persist();
    follower.receive(N2, chunk(1, ref, 0, 4)).receive(N2, append(1, 0, 2, 1, 1, 1));
    follower.step(new Event.SnapshotReceived(ref, 4, true));
    assertThat(follower.out().installs).isEmpty();
    assertThat(follower.epochs()).containsExactly(1L, 1L, 1L);
    follower.step(new Event.SnapshotReceived(ref, 4, true));
    assertThat(follower.out().traces).as("a duplicate completion is traced").isNotEmpty();
  }

  /**
   * Raft paper §7: compaction drops entries covered by a snapshot, unless live followers need them.
   */
  @Test
  void compactionRetainsEntriesForLiveFollowers() {
    RaftConfig config = RaftConfig.defaults().with(new Snapshots(4, 1 << 20, 1));
    RaftFixture leader =
        RaftFixture.ofThree().config(config).log(1, 1, 1, 1, 1).start().becomeLeader().persist();
    leader.acknowledge(N2, 7).acknowledge(N3, 4).step(new Event.Applied(7)).clearOutputs();
    SnapshotRef ref = snapshotOf(4, 1, 1, 1, 1, 1);
    leader.step(new Event.SnapshotSaved(ref));
    assertThat(leader.status().firstSlot())
        .as("retains one slot before n3's next slot")
        .isEqualTo(4);
    assertThat(leader.out().writes.get(0).base()).isNotNull();
    leader.advanceClock(10_000).acknowledge(N2, 7).step(new Event.SnapshotSaved(ref));
    assertThat(leader.status().firstSlot()).as("n3 is unresponsive").isEqualTo(6);
  }

  /** The log retained for lagging followers has a size limit. */
  @Test
  void limitsSizeOfRetainedLog() {
    RaftConfig config = RaftConfig.defaults().with(new Snapshots(4, 0, 1000));
    RaftFixture leader =
        RaftFixture.ofThree().config(config).log(1, 1, 1, 1, 1).start().becomeLeaderAndCommit();
    leader.step(new Event.Applied(7)).step(new Event.SnapshotSaved(snapshotOf(4, 1, 1, 1, 1, 1)));
    assertThat(leader.status().firstSlot()).isEqualTo(6);
  }

  /**
   * The hash of the last entry to be compacted is read from disk if that entry is no longer in
   * memory.
   */
  @Test
  void compactionLoadsHashFromDisk() {
    RaftConfig config = RaftConfig.defaults().with(new Snapshots(4, 1 << 20, 3));
    RaftFixture leader =
        RaftFixture.ofThree()
            .config(config)
            .log(1, 1, 1, 1, 1, 1, 1, 1)
            .withTailEntries(1)
            .start()
            .becomeLeaderAndCommit();
    leader.step(new Event.Applied(10));
    leader.acknowledge(N3, 6).clearOutputs();
    leader.step(new Event.SnapshotSaved(snapshotOf(4, 1, 1, 1, 1, 1, 1, 1)));
    RecordingProtocolOutput.LoadRequest load = leader.out().loads.get(0);
    assertThat(load.from()).isEqualTo(3);
    leader.step(
        new Event.Loaded(
            load.loadId(), leader.disk().openLog().read(load.from(), load.through(), 1)));
    assertThat(leader.status().firstSlot()).isEqualTo(4);
  }

  /**
   * While a snapshot is being transferred, the leader retains the entries that follow it, so that
   * the follower does not need a second snapshot.
   */
  @Test
  void compactionWaitsForATransfer() {
    SnapshotRef ref = snapshotOf(10, 1, 1, 1);
    RaftFixture leader = leaderSendingSnapshot(ref);
    leader.acknowledge(N2, 4).step(new Event.Applied(4));
    SnapshotRef newer = LogFixture.snapshotAt(leader.entry(4), new byte[0], 8);
    leader.step(new Event.SnapshotSaved(newer));
    assertThat(leader.status().firstSlot()).isEqualTo(4);
    assertThat(leader.status().self()).isEqualTo(N1);
  }

  /** Takes a snapshot at slot 5 while n3 is unresponsive, and compacts the log up to it. */
  private static SnapshotRef compactPastTransfer(RaftFixture leader) {
    leader.propose("x").persist().acknowledge(N2, 5).advanceClock(1000).step(new Event.Applied(5));
    SnapshotRef newer = LogFixture.snapshotAt(leader.entry(5), new byte[0], 8);
    leader.step(new Event.SnapshotSaved(newer)).clearOutputs();
    assertThat(leader.status().firstSlot()).isEqualTo(6);
    return newer;
  }

  /** A follower that has already installed the outdated snapshot receives the newer one. */
  @Test
  void compactionDuringTransferTriggersSecondSnapshot() {
    RaftFixture leader = leaderSendingSnapshot(snapshotOf(4, 1, 1, 1));
    SnapshotRef newer = compactPastTransfer(leader);
    leader.acknowledge(N3, 3);
    assertThat(leader.out().chunkReads.get(0).snapshot()).isEqualTo(newer);
    leader.acknowledge(N3, 5);
    assertThat(leader.status().peers().get(1).mode()).isEqualTo("replicate");
  }

  /** A follower that was down for two snapshots receives only the second one. */
  @Test
  public void replacesTransferOfOutdatedSnapshot() {
    SnapshotRef ref = snapshotOf(10, 1, 1, 1);
    RaftFixture leader = leaderSendingSnapshot(ref);
    leader.step(new Event.SnapshotChunk(N3, ref, 0, new byte[4]));
    SnapshotRef newer = compactPastTransfer(leader);
    leader.acknowledge(N2, 5).tick().tick();
    assertThat(leader.out().chunkReads)
        .as("chunks read after the compaction")
        .containsExactly(new RecordingProtocolOutput.ChunkRead(N3, newer, 0, 4));
  }

  /**
   * The leader retains the entries that follow a snapshot it has sent. Otherwise a follower on a
   * slow link would need one snapshot after another.
   */
  @Test
  public void retainsLogAfterSentSnapshot() {
    RaftFixture leader = leaderSendingSnapshot(snapshotOf(4, 1, 1, 1));
    leader.acknowledge(N2, 4).step(new Event.Applied(4)).acknowledge(N3, 3);
    SnapshotRef newer = LogFixture.snapshotAt(leader.entry(4), new byte[0], 8);
    leader.step(new Event.SnapshotSaved(newer));
    assertThat(leader.status().firstSlot()).as("first retained slot").isEqualTo(4);
  }
}
