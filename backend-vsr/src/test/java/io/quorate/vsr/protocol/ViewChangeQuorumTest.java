// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static io.quorate.vsr.protocol.VsrFixture.backup;
import static io.quorate.vsr.protocol.VsrFixture.commit;
import static io.quorate.vsr.protocol.VsrFixture.entries;
import static io.quorate.vsr.protocol.VsrFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.protocol.Event;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.LogSummary;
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

/** Tests vote counting, log collection and failed view changes (VRR §4.2). */
final class ViewChangeQuorumTest {

  private static DoViewChange doViewChange(
      long lastNormalView, long commit, LogSummary log, long bodies) {
    return new DoViewChange(3, lastNormalView, commit, log, bodies, List.of(), List.of());
  }

  /** Returns a replica that has entered view 2 but has not received its log. */
  private static VsrFixture inViewChange(long... viewsOfOrigin) {
    return backup(viewsOfOrigin).receive(N2, new StartViewChange(1, 2, true)).persist();
  }

  @Test // Votes expire, so stale votes cannot form a quorum (VRR §4.2 step 1).
  void ignoresExpiredVote() {
    VsrFixture n1 = backup(1).receive(N3, new StartViewChange(1, 2, false)).run(310);
    assertThat(n1.status().epoch()).isEqualTo(1);
    assertThat(n1.sentTo(N3, StartViewChange.class)).isNotEmpty();
  }

  @Test // Only votes for the same view form a quorum (VRR §4.2 step 1).
  void doesNotCombineVotesForDifferentViews() {
    VsrFixture n1 = VsrFixture.servingPrimary().acknowledge(N3, 1);
    n1.transfer(N3);
    assertThat(n1.lastSentTo(N2, StartViewChange.class).proposed()).isEqualTo(5);
    n1.receive(N2, new StartViewChange(3, 4, false));
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
    n1.receive(N2, new StartViewChange(3, 5, false));
    assertThat(n1.status().epoch()).isEqualTo(5);
  }

  // A replica that is voting for a view changes its vote if a peer proposes a later view (VRR §4.2
  // step 1).
  @Test
  void joinsVoteForLaterView() {
    VsrFixture n1 = backup(1).run(310).clearOutputs().receive(N3, new StartViewChange(1, 5, false));
    assertThat(n1.sentTo(N2, StartViewChange.class))
        .containsExactly(new StartViewChange(1, 5, false));
    assertThat(n1.status().epoch()).isEqualTo(5);
  }

  // DoViewChange is sent once the new view is durable, and is resent until the view starts (VRR
  // §4.2 steps 1 and 2).
  @Test
  void resendsDoViewChangeUntilViewStarts() {
    VsrFixture n1 = inViewChange(1, 1);
    assertThat(n1.sentTo(N3, DoViewChange.class)).hasSize(1);
    n1.clearOutputs().run(110);
    assertThat(n1.sentTo(N3, DoViewChange.class))
        .hasSize(2)
        .containsOnly(new DoViewChange(2, 1, 0, summary(1, 1), 2, List.of(), List.of()));
    n1.receive(N3, new StartView(2, 0, summary(1, 1), 0)).persist().clearOutputs().run(110);
    assertThat(n1.sentTo(N3, DoViewChange.class)).isEmpty();
  }

  @Test // Ops from the old view are no longer appended or acknowledged (VRR §4.2 step 2).
  void ignoresOldPrimaryDuringViewChange() {
    VsrFixture n1 = inViewChange(1).clearOutputs();
    n1.receive(N2, new Prepare(1, 1, entries(1, 1).get(1))).receive(N2, commit(1, 2, 2)).persist();
    assertThat(n1.sentTo(N2, PrepareOk.class)).isEmpty();
    assertThat(n1.sentTo(N2, CommitOk.class)).isEmpty();
    assertThat(n1.status().lastSlot()).isEqualTo(1);
    assertThat(n1.status().commitSlot()).isZero();
  }

  @Test // The quorum must include the new primary's own durable log (VRR §4.2 step 3).
  void newPrimaryWaitsForDoViewChangeQuorum() {
    VsrFixture n1 = backup(1).receive(N2, new StartViewChange(1, 3, true));
    n1.receive(N2, doViewChange(1, 0, summary(1), 1));
    assertThat(n1.out().writes).as("no log is selected yet").hasSize(1);
    n1.persist();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
    VsrFixture alone = backup(1).receive(N2, new StartViewChange(1, 3, true)).persist();
    assertThat(alone.status().role()).isEqualTo(Role.CANDIDATE);
  }

  // An op that no replica stores was never committed if a quorum reports it as absent (VRR §4.2
  // step 3).
  @Test
  void truncatesMissingOpAfterNackQuorum() {
    VsrFixture n1 = new VsrFixture().stored(3, 2, 2).start();
    n1.receive(N2, doViewChange(2, 0, summary(2, 2), 1)).persist();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
    assertThat(n1.lastSentTo(N3, StartView.class).log().op()).isEqualTo(1);
  }

  // A missing op can be fetched from a replica with an earlier last normal view (VRR §4.2 step 3).
  @Test
  void fetchesOpFromAnyReplica() {
    VsrFixture n1 = new VsrFixture().stored(3, 2, 1).start();
    n1.receive(N3, doViewChange(1, 0, summary(1, 1, 1), 3)).persist();
    assertThat(n1.status().role()).as("n1 already has the selected log").isEqualTo(Role.LEADER);
    VsrFixture named = new VsrFixture().stored(3, 1, 1).start();
    named.receive(N2, doViewChange(2, 2, summary(1, 1, 2), 1)).persist();
    assertThat(named.status().role())
        .as("committed op 2 is not available yet")
        .isEqualTo(Role.CANDIDATE);
    named.receive(N3, doViewChange(1, 0, summary(1, 1), 2)).persist().run(60);
    assertThat(named.sentTo(N3, GetState.class)).isNotEmpty();
    named.receive(N3, new NewState(3, entries(1, 1).subList(1, 2))).persist();
    assertThat(named.status().role()).isEqualTo(Role.LEADER);
    assertThat(named.lastSentTo(N2, StartView.class).log().op()).isEqualTo(2);
  }

  @Test // Fetched ops must match the selected log (VRR §4.2 step 3).
  void ignoresFetchedOpFromDifferentLog() {
    VsrFixture n1 = new VsrFixture().stored(3, 1, 1, 1).start();
    n1.receive(N2, doViewChange(2, 0, summary(1, 2), 2)).persist();
    n1.receive(N3, new NewState(3, entries(1, 1).subList(1, 2))).persist();
    assertThat(n1.status().role()).isEqualTo(Role.CANDIDATE);
    n1.receive(N2, new NewState(3, entries(1, 2).subList(1, 2))).persist();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
    assertThat(n1.epochs()).containsExactly(1L, 2L, 3L);
  }

  // A DoViewChange that arrives after the new primary has selected a log does not change the
  // selection (VRR §4.2 step 3).
  @Test
  void lateDoViewChangeDoesNotChangeSelectedLog() {
    VsrFixture n1 = new VsrFixture().stored(3, 1, 1).start();
    n1.receive(N2, doViewChange(2, 0, summary(1, 2), 2)).persist();
    n1.receive(N3, doViewChange(2, 0, summary(1, 2, 2), 3)).persist();
    n1.receive(N2, new NewState(3, entries(1, 2).subList(1, 2))).persist();
    assertThat(n1.lastSentTo(N3, StartView.class).log()).isEqualTo(summary(1, 2));
  }

  // Ops up to the highest reported commit-number need no new acknowledgements (VRR §4.2 step 3).
  @Test
  void adoptsHighestCommitNumber() {
    VsrFixture n1 = VsrFixture.newPrimary(VsrConfig.defaults(), 2, 1, 2, 2);
    assertThat(n1.status().commitSlot()).isEqualTo(2);
    assertThat(n1.out().commits).containsExactly(2L);
    n1.acknowledge(N3, 3);
    assertThat(n1.out().commits).containsExactly(2L, 3L);
  }

  // The new primary persists a summary of the selected log before it fetches the missing ops (VRR
  // §4.2 step 3).
  @Test
  void selectedLogSurvivesCrash() {
    VsrFixture n1 = new VsrFixture().stored(3, 1, 1, 1).start();
    n1.receive(N2, doViewChange(2, 0, summary(1, 2), 2)).persist();
    n1.crashAndStart().receive(N2, new StartViewChange(3, 4, false)).persist();
    DoViewChange offered = n1.lastSentTo(N2, DoViewChange.class);
    assertThat(offered.lastNormalView()).isEqualTo(3);
    assertThat(offered.log()).isEqualTo(summary(1, 2));
    assertThat(offered.bodies()).isEqualTo(1);
  }

  // If the ops that a new primary is missing have been compacted, it gives up and proposes the next
  // view.
  @Test
  void primaryThatNeedsSnapshotGivesUpView() {
    LogSummary behind = new LogSummary(3, 1, List.of(new LogSummary.Run(4, 2)), 4, null);
    VsrFixture n1 = new VsrFixture().stored(3, 1, 1).start();
    n1.receive(N2, doViewChange(2, 3, behind, 4)).persist();
    assertThat(n1.status().role()).isEqualTo(Role.CANDIDATE);
    assertThat(n1.lastSentTo(N3, StartViewChange.class)).isEqualTo(new StartViewChange(3, 4, true));
    assertThat(n1.epochs()).containsExactly(1L);
  }

  @Test // The log of a view is installed only once (VRR §4.2 step 5).
  void ignoresDuplicateStartView() {
    VsrFixture n1 = inViewChange(1, 1).receive(N3, new StartView(2, 0, summary(1, 1), 0)).persist();
    n1.clearOutputs().receive(N3, new StartView(2, 0, summary(1, 1), 0));
    assertThat(n1.out().writes).isEmpty();
    assertThat(n1.out().sent).isEmpty();
  }

  @Test // The log of every later view must contain all committed ops (VRR §4.2 step 5).
  void backupHaltsIfViewLacksCommittedOps() {
    VsrFixture n1 = backup(1, 1).receive(N2, commit(1, 2, 2));
    n1.clearOutputs().receive(N3, new StartView(2, 0, summary(1, 2), 0));
    assertThat(n1.out().halts)
        .singleElement()
        .asString()
        .contains("slot 2 of epoch 1 was committed");
    assertThat(n1.out().writes).allMatch(write -> write.truncateFrom() == 0);
  }

  @Test // The last matching op is read from disk if it is no longer in memory (VRR §4.2 step 5).
  void loadsLastCommonOpFromDisk() {
    VsrConfig.Pipeline p = VsrConfig.Pipeline.defaults();
    VsrConfig small =
        VsrConfig.defaults()
            .with(
                new VsrConfig.Pipeline(
                    p.prepareBytesMax(),
                    p.aheadBytesMax(),
                    p.batchesInFlightMax(),
                    p.uncommittedBytesMax(),
                    1));
    VsrFixture n1 = new VsrFixture().config(small).stored(1, 1, 1, 1, 1, 1).start();
    n1.receive(N2, commit(1, 4, 3)).persist().receive(N3, commit(2, 4, 3)).persist();
    n1.receive(N3, new StartView(2, 3, summary(1, 1, 1, 2), 0));
    assertThat(n1.out().writes).isEmpty();
    n1.step(new Event.Loaded(n1.out().loads.getFirst().loadId(), entries(1, 1, 1).subList(2, 3)));
    n1.receive(N3, new StartView(2, 3, summary(1, 1, 1, 2), 0));
    assertThat(n1.out().loads).hasSize(1);
    n1.persist();
    assertThat(n1.status().lastSlot()).isEqualTo(3);
    assertThat(n1.lastSentTo(N3, PrepareOk.class).op()).isEqualTo(3);
  }

  @Test // If the new primary is also down, the replicas move on to the next view.
  void triesNextViewIfViewChangeTimesOut() {
    VsrFixture n1 = inViewChange(1).clearOutputs();
    n1.run(290);
    assertThat(n1.sentTo(N2, StartViewChange.class)).as("the timeout has doubled").isEmpty();
    n1.run(310);
    assertThat(n1.sentTo(N2, StartViewChange.class)).contains(new StartViewChange(2, 3, false));
    n1.receive(N2, new StartViewChange(2, 3, false)).persist();
    n1.receive(N2, doViewChange(1, 0, summary(1), 1)).persist();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
    assertThat(n1.status().epoch()).isEqualTo(3);
  }

  @Test // A recovering replica does not vote, count votes or collect logs.
  void recoveringReplicaIgnoresViewChange() {
    VsrFixture n1 = new VsrFixture().stored(3, 1, 1).uncertainHead().start().persist();
    n1.receive(N2, doViewChange(1, 0, summary(1), 1))
        .receive(N3, doViewChange(1, 0, summary(1), 1))
        .persist();
    n1.receive(N2, new StartViewChange(3, 4, false)).receive(N3, new StartViewChange(3, 4, true));
    assertThat(n1.status().role()).isEqualTo(Role.RECOVERING);
    assertThat(n1.status().epoch()).isEqualTo(3);
    assertThat(n1.out().sent).isEmpty();
  }
}
