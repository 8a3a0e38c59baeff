// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static io.quorate.vsr.protocol.VsrFixture.entries;
import static io.quorate.vsr.protocol.VsrFixture.snapshotOf;
import static io.quorate.vsr.protocol.VsrFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.sim.contract.RecordingProtocolOutput.ChunkRead;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.VsrConfig.Pipeline;
import io.quorate.vsr.VsrConfig.Snapshots;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StateAck;
import io.quorate.vsr.message.VsrMessage.StateChunk;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests state transfer (VRR §5.2) and log compaction at checkpoints (§5.1). */
public final class StateTransferTest {
  private static final VsrConfig SMALL = VsrConfig.defaults().with(new Snapshots(4, 0));
  private static final Entry FOURTH = entries(1, 1, 1, 2).get(3);

  /** A log with ops of views 1, 1, 1 and 2, whose first three ops are compacted. */
  private static final LogSummary COMPACTED_LOG =
      new LogSummary(3, 1, List.of(new LogSummary.Run(4, 2)), 4, FOURTH.hash());

  private static VsrConfig pipeline(int prepareBytesMax, long logWindowBytes) {
    Pipeline p = Pipeline.defaults();
    return VsrConfig.defaults()
        .with(
            new Pipeline(
                prepareBytesMax,
                p.aheadBytesMax(),
                p.batchesInFlightMax(),
                p.uncommittedBytesMax(),
                logWindowBytes));
  }

  private static Commit commit(long view, long op, long commit, long checkpoint) {
    return new Commit(view, op, commit, checkpoint, 1, Long.MAX_VALUE, 0, 0);
  }

  /** Returns the primary of view 3, whose log starts after op 3. */
  private static VsrFixture primaryWithCompactedLog(SnapshotRef ref) {
    VsrFixture n1 = new VsrFixture().config(SMALL).storedAfterSnapshot(ref, 3, 2, FOURTH).start();
    return n1.receive(N2, new DoViewChange(3, 2, 3, COMPACTED_LOG, 4, List.of(), List.of()))
        .persist();
  }

  /**
   * Returns a backup that has received StartView for view 2, but is missing ops that the primary
   * has already compacted.
   */
  private static VsrFixture backupNeedingSnapshot() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1).start();
    n1.receive(N2, commit(1, 2, 1, 0)).persist().clearOutputs();
    return n1.receive(N3, new StartView(2, 3, COMPACTED_LOG, 0)).persist();
  }

  @Test // A NewState reply contains only the requested ops, up to the message size limit.
  void servesOpsFromMemory() {
    VsrFixture n1 = VsrFixture.servingPrimary(1, 1, 1);
    n1.receive(N3, new GetState(3, 2, Long.MAX_VALUE)).receive(N3, new GetState(3, 1, 2));
    assertThat(n1.sentTo(N3, NewState.class))
        .extracting(answer -> answer.entries().size())
        .containsExactly(3, 2);
    VsrFixture small = VsrFixture.servingPrimary(pipeline(1, 1 << 20), 1, 1, 1);
    small.receive(N3, new GetState(3, 2, Long.MAX_VALUE));
    assertThat(small.lastSentTo(N3, NewState.class).entries())
        .extracting(Entry::hash)
        .containsExactly(entries(1, 1).get(1).hash());
    small.clearOutputs().receive(N3, new GetState(3, 5, Long.MAX_VALUE));
    assertThat(small.out().sent).as("the range is past the last op").isEmpty();
  }

  @Test // At most one disk read per peer is in progress.
  void servesOpsFromDisk() {
    VsrFixture n1 = VsrFixture.servingPrimary(pipeline(1 << 20, 1), 1, 1, 1);
    GetState request = new GetState(3, 1, 2);
    n1.receive(N3, request).receive(N3, request);
    assertThat(n1.out().loads).hasSize(1);
    assertThat(n1.out().loads.getFirst().from()).isEqualTo(1);
    assertThat(n1.out().loads.getFirst().through()).isEqualTo(2);
    n1.step(new Event.Loaded(n1.out().loads.getFirst().loadId(), entries(1, 1)));
    assertThat(n1.lastSentTo(N3, NewState.class).entries()).hasSize(2);
    n1.receive(N3, request);
    assertThat(n1.out().loads).hasSize(2);
  }

  @Test
  void backupFetchesUntilCaughtUp() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1).start();
    n1.receive(N2, commit(1, 4, 0, 0)).run(5);
    n1.receive(N2, new NewState(1, entries(1, 1, 1).subList(1, 3)));
    assertThat(n1.sentTo(N2, GetState.class))
        .containsExactly(new GetState(1, 2, Long.MAX_VALUE), new GetState(1, 4, Long.MAX_VALUE));
    n1.persist();
    assertThat(n1.lastSentTo(N2, PrepareOk.class).op()).isEqualTo(3);
    n1.run(60);
    assertThat(n1.sentTo(N2, GetState.class)).as("the unanswered request is retried").hasSize(3);
  }

  @Test // A slow backup fetches ops at its own pace, so the primary does not queue them.
  void laggingBackupReceivesOnlyRequestedOps() {
    Pipeline narrow = new Pipeline(1 << 20, 1 << 20, 32, 100, 1 << 20);
    VsrFixture n1 = VsrFixture.servingPrimary(VsrConfig.defaults().with(narrow)).acknowledge(N3, 1);
    for (long op = 2; op <= 9; op++) {
      n1.propose("x").acknowledge(N2, op).persist();
    }
    assertThat(n1.sentTo(N2, Prepare.class)).as("n2 is not delayed by n3").hasSize(8);
    int unasked = n1.sentTo(N3, Prepare.class).size();
    assertThat(unasked).isBetween(1, 3);
    assertThat(n1.status().commitSlot()).isEqualTo(9);

    long next = unasked + 2;
    n1.acknowledge(N3, next - 1).receive(N3, new GetState(3, next, Long.MAX_VALUE));
    assertThat(n1.lastSentTo(N3, NewState.class).entries()).hasSize(8 - unasked);
    n1.propose("y");
    assertThat(n1.lastSentTo(N3, Prepare.class).entry().slot())
        .as("n3 has caught up")
        .isEqualTo(10);
  }

  // A backup retries GetState with backoff, because duplicate replies would saturate a slow link.
  @Test
  void fetchRetriesBackOff() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1).start();
    for (int beat = 0; beat < 10; beat++) {
      n1.receive(N2, commit(1, 4, 0, 0)).run(50);
    }
    assertThat(n1.sentTo(N2, GetState.class)).as("requests in 500 ms").hasSizeBetween(2, 5);
    n1.clearOutputs().receive(N2, new NewState(1, entries(1, 1).subList(1, 2)));
    for (int beat = 0; beat < 10; beat++) {
      n1.receive(N2, commit(1, 4, 0, 0)).run(50);
    }
    assertThat(n1.sentTo(N2, GetState.class)).containsExactly(new GetState(1, 3, Long.MAX_VALUE));
  }

  @Test // A request for compacted ops is answered with a snapshot.
  void sendsSnapshotInChunks() {
    SnapshotRef ref = snapshotOf(10, 1, 1, 1);
    VsrFixture n1 = primaryWithCompactedLog(ref).receive(N3, new GetState(3, 1, Long.MAX_VALUE));
    n1.receive(N3, new GetState(3, 1, Long.MAX_VALUE));
    assertThat(n1.out().chunkReads).containsExactly(new ChunkRead(N3, ref, 0, 4));
    n1.step(new Event.SnapshotChunk(N3, ref, 0, new byte[4]));
    assertThat(n1.lastSentTo(N3, StateChunk.class).offset()).isZero();
    n1.receive(N3, new StateAck(3, ref.id(), 4));
    assertThat(n1.out().chunkReads).extracting(ChunkRead::offset).containsExactly(0L, 4L, 8L);
    n1.receive(N3, new StateAck(3, "another", 8));
    assertThat(n1.wasIgnored(N3, StateAck.class)).isTrue();
  }

  // The primary resends an unacknowledged chunk until the backup reports that it has the snapshot.
  @Test
  void resendsChunkUntilSnapshotIsInstalled() {
    SnapshotRef ref = snapshotOf(10, 1, 1, 1);
    VsrFixture n1 = primaryWithCompactedLog(ref).receive(N3, new GetState(3, 1, Long.MAX_VALUE));
    n1.step(new Event.SnapshotChunk(N3, ref, 0, new byte[4]));
    for (int i = 0; i < 7; i++) {
      n1.run(50).acknowledge(N2, 4);
    }
    assertThat(n1.out().chunkReads).hasSize(2);
    n1.receive(N3, new PrepareOk(3, 3, ref.hash(), 3));
    n1.clearOutputs().step(new Event.SnapshotChunk(N3, ref, 0, new byte[4]));
    assertThat(n1.sentTo(N3, StateChunk.class)).isEmpty();
  }

  // An acknowledgement must not end the snapshot transfer, because a backup that needs to repair a
  // corrupt op may already have acknowledged later ops.
  @Test
  void transferContinuesUntilCheckpointCoversMissingOp() {
    SnapshotRef ref = snapshotOf(10, 1, 1, 1);
    VsrFixture n1 = primaryWithCompactedLog(ref).receive(N3, new GetState(3, 1, 1));
    n1.receive(N3, new PrepareOk(3, 3, ref.hash(), 0));
    n1.step(new Event.SnapshotChunk(N3, ref, 0, new byte[4]));
    assertThat(n1.sentTo(N3, StateChunk.class)).hasSize(1);
  }

  @Test // Until the snapshot arrives, the backup keeps its old log and acknowledges nothing.
  void keepsOldLogWhileAwaitingSnapshot() {
    VsrFixture n1 = backupNeedingSnapshot();
    assertThat(n1.status().phase()).isEqualTo("state-transfer");
    assertThat(n1.sentTo(N3, GetState.class)).containsExactly(new GetState(2, 2, Long.MAX_VALUE));
    n1.receive(N3, commit(2, 4, 4, 3)).persist();
    assertThat(n1.out().sent).noneMatch(each -> each.message() instanceof PrepareOk);
    assertThat(n1.epochs()).containsExactly(1L, 1L);
    assertThat(n1.status().commitSlot()).isEqualTo(1);
  }

  @Test
  void reportsOldLogWhileAwaitingSnapshot() {
    VsrFixture n1 = backupNeedingSnapshot().receive(N2, commit(4, 4, 4, 3)).persist();
    assertThat(n1.lastSentTo(N2, DoViewChange.class))
        .isEqualTo(new DoViewChange(4, 1, 1, summary(1, 1), 2, List.of(), List.of()));
  }

  @Test // Chunks are written in order, and each reply carries the next offset.
  void receivesChunksInOrder() {
    SnapshotRef ref = snapshotOf(8, 1, 1, 1);
    VsrFixture n1 = backupNeedingSnapshot();
    n1.receive(N3, new StateChunk(2, ref, 4, new byte[4]));
    assertThat(n1.lastSentTo(N3, StateAck.class).nextOffset()).isZero();
    n1.receive(N3, new StateChunk(2, ref, 0, new byte[4]));
    assertThat(n1.out().chunkWrites).hasSize(1);
    n1.step(new Event.SnapshotReceived(ref, 4, false));
    assertThat(n1.lastSentTo(N3, StateAck.class)).isEqualTo(new StateAck(2, ref.id(), 4));
    n1.receive(N3, new StateChunk(2, ref, 0, new byte[4]));
    assertThat(n1.out().chunkWrites).as("a duplicate chunk is ignored").hasSize(1);
  }

  // Installing a snapshot updates the start of the log and the last normal view in a single write.
  @Test
  void snapshotReplacesLog() {
    SnapshotRef ref = snapshotOf(4, 1, 1, 1);
    VsrFixture n1 = backupNeedingSnapshot();
    n1.receive(N3, new StateChunk(2, ref, 0, new byte[4])).clearOutputs();
    n1.step(new Event.SnapshotReceived(ref, 4, true));
    assertThat(n1.out().installs).containsExactly(ref);
    assertThat(n1.out().writes.getFirst().base()).isEqualTo(ref.base());
    assertThat(n1.out().writes.getFirst().hardState()).isNotNull();
    assertThat(n1.sentTo(N3, PrepareOk.class)).isEmpty();
    n1.persist();
    assertThat(n1.status().role()).isEqualTo(Role.FOLLOWER);
    assertThat(n1.lastSentTo(N3, PrepareOk.class)).isEqualTo(new PrepareOk(2, 3, ref.hash(), 3));
    n1.run(5);
    assertThat(n1.sentTo(N3, GetState.class)).contains(new GetState(2, 4, Long.MAX_VALUE));
    n1.receive(N3, new NewState(2, List.of(FOURTH))).persist();
    assertThat(n1.lastSentTo(N3, PrepareOk.class).op()).isEqualTo(4);
  }

  @Test // If the log contains the snapshot's last op, the ops after it are kept.
  void matchingSnapshotOnlyCompactsLog() {
    SnapshotRef ref = snapshotOf(4, 1, 1);
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1, 1).start().receive(N2, commit(1, 3, 0, 0));
    n1.receive(N2, new StateChunk(1, ref, 0, new byte[4]));
    n1.step(new Event.SnapshotReceived(ref, 4, true)).persist();
    assertThat(n1.out().installs).containsExactly(ref);
    assertThat(n1.status().firstSlot()).isEqualTo(3);
    assertThat(n1.status().lastSlot()).isEqualTo(3);
    assertThat(n1.status().commitSlot()).isEqualTo(2);
  }

  @Test // A snapshot of already committed ops is acknowledged without being stored.
  void redundantSnapshotEndsTransfer() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1).start().receive(N2, commit(1, 2, 2, 0));
    n1.clearOutputs().receive(N2, new StateChunk(1, snapshotOf(4, 1, 1), 0, new byte[4])).persist();
    assertThat(n1.wasIgnored(N2, StateChunk.class)).isTrue();
    assertThat(n1.out().chunkWrites).isEmpty();
    assertThat(n1.lastSentTo(N2, PrepareOk.class).op()).isEqualTo(2);
  }

  @Test // A snapshot is not installed if the view changes before its transfer completes.
  void ignoresSnapshotFromEarlierView() {
    SnapshotRef ref = snapshotOf(4, 1, 1, 1);
    VsrFixture n1 = backupNeedingSnapshot();
    n1.receive(N3, new StateChunk(2, ref, 0, new byte[4]));
    n1.receive(N2, commit(4, 4, 4, 3)).step(new Event.SnapshotReceived(ref, 4, true)).persist();
    assertThat(n1.out().installs).isEmpty();
    assertThat(n1.status().firstSlot()).isEqualTo(1);
  }

  @Test // Compaction requires both a local snapshot and snapshots on a quorum (VRR §5.1).
  void primaryCompactsUpToQuorumCheckpoint() {
    VsrFixture n1 = VsrFixture.servingPrimary(SMALL, 1, 1);
    n1.step(new Event.Applied(3)).step(new Event.SnapshotSaved(snapshotOf(4, 1, 1)));
    n1.run(50).acknowledge(N3, 3);
    assertThat(n1.status().firstSlot()).as("only one of three has a snapshot").isEqualTo(1);
    n1.acknowledge(N3, 3, 1).run(50).acknowledge(N2, 3);
    assertThat(n1.status().firstSlot()).isEqualTo(2);
    n1.acknowledge(N3, 3, 3).run(50);
    assertThat(n1.status().firstSlot()).as("limited by the local snapshot").isEqualTo(3);
    assertThat(n1.lastSentTo(N2, Commit.class).checkpoint()).isEqualTo(2);
  }

  @Test // Snapshots on peers alone do not allow compaction (VRR §5.1).
  void doesNotCompactWithoutLocalSnapshot() {
    VsrFixture n1 =
        VsrFixture.servingPrimary(SMALL, 1, 1).acknowledge(N2, 3, 2).acknowledge(N3, 3, 2);
    n1.run(100);
    assertThat(n1.status().firstSlot()).isEqualTo(1);
    assertThat(n1.lastSentTo(N2, Commit.class).checkpoint()).isEqualTo(2);
  }

  @Test // The primary announces up to which op a quorum has snapshots (VRR §5.1).
  void backupCompactsUpToAnnouncedCheckpoint() {
    VsrFixture n1 = new VsrFixture().config(SMALL).stored(1, 1, 1, 1, 1).start();
    n1.receive(N2, commit(1, 3, 3, 0)).step(new Event.Applied(3));
    n1.step(new Event.SnapshotSaved(snapshotOf(4, 1, 1, 1)));
    assertThat(n1.status().firstSlot()).isEqualTo(1);
    n1.receive(N2, commit(1, 3, 3, 2));
    assertThat(n1.status().firstSlot()).isEqualTo(3);
    assertThat(n1.out().writes.getLast().base()).isEqualTo(snapshotOf(4, 1, 1).base());
  }

  @Test // Extra ops are retained for backups that lag slightly.
  void retainsConfiguredSlots() {
    VsrConfig keepsOne = VsrConfig.defaults().with(new Snapshots(4, 1));
    VsrFixture n1 = new VsrFixture().config(keepsOne).stored(1, 1, 1, 1, 1).start();
    n1.receive(N2, commit(1, 3, 3, 0)).step(new Event.Applied(3));
    n1.step(new Event.SnapshotSaved(snapshotOf(4, 1, 1, 1))).receive(N2, commit(1, 3, 3, 3));
    assertThat(n1.status().firstSlot()).isEqualTo(3);
  }

  // The primary retains the ops that follow a snapshot it has sent. Otherwise a backup on a slow
  // link would need one snapshot after another.
  @Test
  public void retainsLogAfterSentSnapshot() {
    SnapshotRef ref = snapshotOf(4, 1, 1, 1);
    VsrFixture n1 = primaryWithCompactedLog(ref).receive(N3, new GetState(3, 1, Long.MAX_VALUE));
    n1.acknowledge(N2, 4, 4).step(new Event.Applied(4));
    n1.step(new Event.SnapshotSaved(snapshotOf(4, 1, 1, 1, 2)));
    n1.receive(N3, new PrepareOk(3, 3, ref.hash(), 3)).run(50);
    assertThat(n1.status().firstSlot()).as("first retained slot").isEqualTo(4);
    n1.acknowledge(N3, 4, 3).run(50);
    assertThat(n1.status().firstSlot()).isEqualTo(5);
  }
}
