// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N1;
import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static io.quorate.vsr.protocol.VsrFixture.backup;
import static io.quorate.vsr.protocol.VsrFixture.commit;
import static io.quorate.vsr.protocol.VsrFixture.entries;
import static io.quorate.vsr.protocol.VsrFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.api.Role;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.VsrConfig.Pipeline;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests normal operation (VRR §4.1), from Prepare to commit. */
final class NormalOperationTest {

  private static Prepare prepare(long commit, long op) {
    long[] views = new long[(int) op];
    java.util.Arrays.fill(views, 1);
    return new Prepare(1, commit, entries(views).get((int) op - 1));
  }

  @Test // The primary sends ops in order, in parallel with its own write (VRR §4.1 step 3).
  void opsAreSentInOrderBeforeTheyAreDurable() {
    VsrFixture n1 = VsrFixture.servingPrimary(1).propose("a").propose("b");
    assertThat(n1.sentTo(N3, Prepare.class))
        .extracting(prepare -> prepare.entry().slot())
        .containsExactly(3L, 4L);
    Prepare second = n1.lastSentTo(N2, Prepare.class);
    assertThat(second.view()).isEqualTo(3);
    assertThat(second.entry().epoch()).isEqualTo(3);
    assertThat(second.entry().parentHash()).isEqualTo(n1.hashOf(3));
    assertThat(n1.out().writes).hasSize(2);
    assertThat(n1.status().commitSlot()).isEqualTo(2);
  }

  @Test // Large ops must not delay heartbeats (VRR §4.1 step 6).
  void heartbeatsOvertakeLargeEntries() {
    VsrFixture n1 = VsrFixture.servingPrimary().propose("x".repeat(100_000)).clearOutputs().tick();
    assertThat(n1.sentTo(N2, Commit.class))
        .extracting(Commit::op, Commit::mayOvertake)
        .as("an overtaking heartbeat has no op-number, so ops in flight are not requested")
        .containsExactly(tuple(0L, true), tuple(2L, false));
    n1.acknowledge(N2, 2).clearOutputs().tick();
    assertThat(n1.sentTo(N2, Commit.class)).extracting(Commit::op).containsExactly(2L);
  }

  @Test
  void heartbeatWithoutOpNumberTriggersNoFetch() {
    VsrFixture n1 = backup(1, 1).receive(N2, commit(1, 0, 0));
    assertThat(n1.sentTo(N2, CommitOk.class)).extracting(CommitOk::op).containsExactly(2L);
    assertThat(n1.run(40).sentTo(N2, GetState.class)).isEmpty();
  }

  @Test // An op must be durable on a quorum, which need not include the primary (VRR §4.1 step 5).
  void commitsWhenDurableOnQuorum() {
    VsrFixture n1 = VsrFixture.servingPrimary().propose("a");
    n1.acknowledge(N2, 2);
    assertThat(n1.status().commitSlot()).as("durable on one of three").isEqualTo(1);
    n1.acknowledge(N2, 2);
    assertThat(n1.status().commitSlot()).as("duplicate acknowledgement").isEqualTo(1);
    n1.acknowledge(N3, 2);
    assertThat(n1.status().commitSlot()).as("durable on both backups").isEqualTo(2);
    n1.persist().propose("b").persist();
    assertThat(n1.status().commitSlot()).as("durable only on the primary").isEqualTo(2);
    n1.acknowledge(N3, 3);
    assertThat(n1.out().commits).containsExactly(2L, 3L);
  }

  @Test // An acknowledgement also covers all earlier ops (VRR §4.1 step 5).
  void acknowledgementsAreCumulative() {
    VsrFixture n1 = VsrFixture.servingPrimary().propose("a").propose("b").propose("c").persist();
    n1.acknowledge(N3, 4);
    assertThat(n1.out().commits).containsExactly(4L);
    n1.acknowledge(N3, 3);
    assertThat(n1.status().commitSlot()).as("reordered acknowledgement").isEqualTo(4);
  }

  @Test // The replication quorum can be configured to exceed a majority.
  void waitsForConfiguredReplicationQuorum() {
    VsrConfig all =
        VsrConfig.defaults()
            .with(new VsrConfig.Safeguards(false, 0.01, java.time.Duration.ofMillis(500), 3, 0));
    VsrFixture n1 =
        VsrFixture.newPrimary(all, 0).answerHeartbeat(N2, 0).persist().acknowledge(N2, 1);
    assertThat(n1.status().commitSlot()).isZero();
    n1.acknowledge(N3, 1);
    assertThat(n1.status().commitSlot()).isEqualTo(1);
  }

  @Test // The primary ignores acknowledgements from other views (VRR §4.1 step 5).
  void ignoresAckFromEarlierView() {
    VsrFixture n1 = VsrFixture.newPrimary(VsrConfig.defaults(), 0, 1, 2);
    n1.receive(N3, new PrepareOk(2, 2, n1.hashOf(2), 0));
    assertThat(n1.wasIgnored(N3, PrepareOk.class)).isTrue();
    assertThat(n1.status().commitSlot()).isZero();
    n1.acknowledge(N3, 2);
    assertThat(n1.status().commitSlot()).as("acknowledged in the current view").isEqualTo(2);
  }

  // An acknowledgement includes the op's hash, so the primary can detect a backup whose log has
  // diverged.
  @Test
  void primaryHaltsOnAckForDifferentLog() {
    VsrFixture n1 = VsrFixture.servingPrimary().propose("a");
    assertThatThrownBy(() -> n1.receive(N2, new PrepareOk(3, 2, ChainHash.ROOT, 0)))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("n2 acknowledged op 2 with a hash that differs from the primary's");
  }

  @Test // A backup cannot have an op that the primary has not prepared (VRR §4.1 step 5).
  void primaryHaltsOnAckBeyondLog() {
    VsrFixture n1 = VsrFixture.servingPrimary();
    assertThatThrownBy(() -> n1.receive(N2, new PrepareOk(3, 2, null, 0)))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("acknowledged op 2, but the primary's log ends at op");
  }

  @Test // Only the primary counts acknowledgements (VRR §4.1 step 5).
  void backupIgnoresAcks() {
    VsrFixture n1 = backup(1);
    n1.receive(N3, new PrepareOk(1, 1, n1.hashOf(1), 0));
    assertThat(n1.wasIgnored(N3, PrepareOk.class)).isTrue();
    assertThat(n1.status().commitSlot()).isZero();
  }

  @Test // Backups learn of a commit from the next Prepare or heartbeat (VRR §4.1 step 6).
  void commitIsPiggybackedOnNextMessage() {
    VsrFixture n1 =
        VsrFixture.servingPrimary().propose("a").persist().clearOutputs().acknowledge(N2, 2);
    assertThat(n1.out().sent).as("no separate commit message").isEmpty();
    n1.propose("b");
    assertThat(n1.lastSentTo(N3, Prepare.class).commit()).isEqualTo(2);
    n1.persist().acknowledge(N2, 3).run(50);
    Commit heartbeat = n1.lastSentTo(N3, Commit.class);
    assertThat(heartbeat.op()).isEqualTo(3);
    assertThat(heartbeat.commit()).isEqualTo(3);
  }

  @Test // PrepareOk is sent only after the op is durable (VRR §4.1 step 4).
  void backupAcknowledgesOnlyDurableOps() {
    VsrFixture n1 = backup(1).receive(N2, prepare(0, 2));
    assertThat(n1.sentTo(N2, PrepareOk.class)).isEmpty();
    n1.persist();
    assertThat(n1.sentTo(N2, PrepareOk.class))
        .containsExactly(new PrepareOk(1, 2, prepare(0, 2).entry().hash(), 0));
  }

  @Test // Ops are appended in order, and out-of-order ops are buffered (VRR §4.1 step 4).
  void backupAppendsOpsInOrder() {
    VsrFixture n1 = backup().receive(N2, prepare(0, 3)).receive(N2, prepare(0, 2));
    assertThat(n1.status().lastSlot()).isZero();
    n1.persist();
    assertThat(n1.sentTo(N2, PrepareOk.class)).isEmpty();
    n1.receive(N2, prepare(0, 1)).persist();
    assertThat(n1.epochs()).containsExactly(1L, 1L, 1L);
    assertThat(n1.sentTo(N2, PrepareOk.class)).extracting(PrepareOk::op).containsExactly(3L);
  }

  @Test // Missing ops may still be in flight, so the backup waits briefly before requesting them.
  void requestsMissingOpsAfterDelay() {
    VsrFixture n1 = backup(1).receive(N2, prepare(0, 3));
    assertThat(n1.sentTo(N2, GetState.class)).isEmpty();
    n1.run(5);
    assertThat(n1.sentTo(N2, GetState.class)).containsExactly(new GetState(1, 2, Long.MAX_VALUE));
    n1.receive(N2, new NewState(1, List.of(prepare(0, 2).entry()))).persist().run(100);
    assertThat(n1.status().lastSlot()).isEqualTo(3);
    assertThat(n1.sentTo(N2, GetState.class)).as("requested only once").hasSize(1);
  }

  @Test
  void outOfOrderBufferIsBounded() {
    Pipeline p = Pipeline.defaults();
    VsrConfig none =
        VsrConfig.defaults()
            .with(
                new Pipeline(
                    p.prepareBytesMax(),
                    0,
                    p.batchesInFlightMax(),
                    p.uncommittedBytesMax(),
                    p.logWindowBytes()));
    VsrFixture n1 =
        new VsrFixture().config(none).stored(1, 1, 1).start().receive(N2, commit(1, 1, 0));
    n1.receive(N2, prepare(0, 3)).receive(N2, prepare(0, 2));
    assertThat(n1.status().lastSlot()).isEqualTo(2);
    n1.clearOutputs().run(60);
    assertThat(n1.sentTo(N2, GetState.class)).contains(new GetState(1, 3, Long.MAX_VALUE));
  }

  @Test // The network may duplicate messages, so a repeated Prepare must have no effect (VRR §4.1).
  void ignoresDuplicatePrepare() {
    VsrFixture n1 = backup(1).receive(N2, prepare(0, 2)).persist().clearOutputs();
    n1.receive(N2, prepare(0, 2));
    assertThat(n1.out().writes).isEmpty();
    assertThat(n1.out().sent).isEmpty();
  }

  @Test // A backup commits its stored ops up to the primary's commit-number (VRR §4.1 step 7).
  void backupCommitsOnlyStoredOps() {
    VsrFixture n1 = backup(1).receive(N2, prepare(1, 2));
    assertThat(n1.out().commits).containsExactly(1L);
    n1.receive(N2, commit(1, 4, 4));
    assertThat(n1.status().commitSlot()).isEqualTo(2);
    n1.receive(N2, prepare(2, 3));
    n1.receive(N2, new NewState(1, List.of(prepare(0, 4).entry())));
    assertThat(n1.status().commitSlot()).as("the highest commit-number is kept").isEqualTo(4);
  }

  // A backup detects lost Prepare messages from the op-number in a heartbeat (VRR §4.1 step 6).
  @Test
  void heartbeatRevealsLostOps() {
    VsrFixture n1 = backup(1).receive(N2, commit(1, 3, 1)).run(5);
    assertThat(n1.sentTo(N2, GetState.class)).containsExactly(new GetState(1, 2, Long.MAX_VALUE));
  }

  @Test // A heartbeat is answered immediately with the last durable op (VRR §4.1 step 6).
  void heartbeatReplyDoesNotWaitForDisk() {
    VsrFixture n1 = backup(1).receive(N2, prepare(0, 2)).receive(N2, commit(1, 2, 0));
    CommitOk response = n1.lastSentTo(N2, CommitOk.class);
    assertThat(response.op()).isEqualTo(1);
    assertThat(response.hash()).isEqualTo(n1.hashOf(1));
  }

  @Test // VRR §4: a message from an earlier view is dropped, and its sender gets StartView.
  void answersStaleViewWithStartView() {
    VsrFixture n1 = VsrFixture.servingPrimary(1);
    n1.receive(N2, new Prepare(1, 0, entries(1, 1).get(1)));
    assertThat(n1.sentTo(N2, StartView.class)).extracting(StartView::view).containsExactly(3L);
    n1.receive(N3, new StartViewChange(2, 3, false)).receive(N3, commit(2, 5, 5));
    assertThat(n1.sentTo(N3, StartView.class)).hasSize(2);
    assertThat(n1.sentTo(N3, CommitOk.class)).isEmpty();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
  }

  @Test // VRR §4: a replica enters a later view, but accepts no ops until it has the view's log.
  void requestsLogOfLaterView() {
    VsrFixture n1 = backup(1, 1);
    n1.receive(N3, new Prepare(2, 2, entries(1, 1, 2).get(2))).receive(N3, commit(2, 3, 2));
    assertThat(n1.out().sent).as("before the view is durable").isEmpty();
    n1.persist();
    assertThat(n1.status().epoch()).isEqualTo(2);
    assertThat(n1.status().leader()).isEqualTo(N3);
    assertThat(n1.status().lastSlot()).isEqualTo(2);
    assertThat(n1.status().commitSlot()).isZero();
    assertThat(n1.sentTo(N3, DoViewChange.class))
        .as("prompts the primary to send StartView")
        .hasSize(1);
    n1.receive(N3, new StartView(2, 2, summary(1, 1, 2), 0)).persist();
    assertThat(n1.status().commitSlot()).isEqualTo(2);
    assertThat(n1.lastSentTo(N3, PrepareOk.class).op()).isEqualTo(2);
  }

  @Test // The primary answers a late DoViewChange with StartView (VRR §4.2 step 4).
  void answersLateDoViewChangeWithStartView() {
    VsrFixture n1 = VsrFixture.servingPrimary(1, 1);
    n1.receive(N3, new DoViewChange(3, 1, 0, summary(1), 1, List.of(), List.of()));
    StartView start = n1.lastSentTo(N3, StartView.class);
    assertThat(start.commit()).isEqualTo(3);
    assertThat(start.log().op()).isEqualTo(3);
    assertThat(start.log().viewAt(3)).isEqualTo(3);
  }

  @Test // Each view has exactly one primary.
  void commitFromNonPrimaryIsViolation() {
    VsrFixture n1 = backup(1);
    assertThatThrownBy(() -> n1.receive(N3, commit(1, 1, 1)))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("n3 sent")
        .hasMessageContaining("is not the primary of the current view");
  }

  // Each op contains the hash of its predecessor, so a backup can detect an op that does not extend
  // its log.
  @Test
  void backupHaltsOnBrokenHashChain() {
    VsrFixture n1 = backup(1);
    Entry unlinked = entries(0, 1).get(1);
    assertThatThrownBy(() -> n1.receive(N2, new Prepare(1, 0, unlinked)))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("has a parent hash that differs");
  }

  @Test // Only the primary accepts requests (VRR §4.1 step 2).
  void backupRedirectsToPrimary() {
    VsrFixture n1 = backup(1).propose("a");
    assertThat(n1.out().rejected.getFirst().code()).isEqualTo(RefusalCode.NOT_LEADER);
    assertThat(n1.out().rejected.getFirst().leader()).isEqualTo(N2);
  }

  @Test
  void uncommittedBatchesAreBounded() {
    Pipeline p = Pipeline.defaults();
    VsrConfig two =
        VsrConfig.defaults()
            .with(
                new Pipeline(
                    p.prepareBytesMax(),
                    p.aheadBytesMax(),
                    2,
                    p.uncommittedBytesMax(),
                    p.logWindowBytes()));
    VsrFixture n1 = VsrFixture.servingPrimary(two).propose("a");
    assertThat(n1.isSaturated()).isFalse();
    n1.propose("b");
    assertThat(n1.isSaturated()).isTrue();
    n1.propose("c").propose("d").propose("e");
    assertThat(n1.out().rejected)
        .extracting(each -> each.code())
        .containsExactly(RefusalCode.OVERLOADED);
    n1.persist().acknowledge(N3, 5);
    assertThat(n1.isSaturated()).isFalse();
  }

  @Test
  void viewStartsWithAnOpThatRenewsSessions() {
    VsrFixture n1 = VsrFixture.newPrimary(VsrConfig.defaults(), 0, 1);
    assertThat(n1.status().lastSlot()).isEqualTo(2);
    assertThat(n1.lastSentTo(N2, Prepare.class).entry().kind()).isEqualTo(EntryKind.TAKEOVER);
  }

  @Test
  void primaryWithoutQuorumStepsDown() {
    VsrFixture n1 = VsrFixture.servingPrimary(1).run(50).answerHeartbeat(N2, 2).run(610);
    assertThat(n1.status().role()).isEqualTo(Role.CANDIDATE);
    assertThat(n1.status().roleReason()).contains("no quorum responded");
    assertThat(n1.sentTo(N2, StartViewChange.class)).contains(new StartViewChange(3, 4, true));
    n1.clearOutputs().receive(N2, new PrepareOk(3, 2, n1.hashOf(2), 0));
    assertThat(n1.wasIgnored(N2, PrepareOk.class)).isTrue();
    n1.run(100);
    assertThat(n1.sentTo(N2, Commit.class)).as("heartbeats have stopped").isEmpty();
  }

  // A primary with a stalled disk steps down, even though the backups alone form a replication
  // quorum.
  @Test
  void primaryWithStalledDiskStepsDown() {
    VsrFixture n1 =
        VsrFixture.servingPrimary(1).propose("stuck").acknowledge(N2, 3).acknowledge(N3, 3);
    assertThat(n1.out().commits).containsExactly(3L);
    for (int i = 0; i < 41; i++) {
      n1.run(50);
      if (n1.status().role() == Role.LEADER) {
        n1.acknowledge(N2, 3).acknowledge(N3, 3);
      }
    }
    assertThat(n1.status().roleReason()).contains("disk");
    assertThat(n1.status().leader()).isNotEqualTo(N1);
  }
}
