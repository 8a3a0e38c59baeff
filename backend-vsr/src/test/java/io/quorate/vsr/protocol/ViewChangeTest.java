// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N1;
import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static io.quorate.vsr.protocol.VsrFixture.commit;
import static io.quorate.vsr.protocol.VsrFixture.entries;
import static io.quorate.vsr.protocol.VsrFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests view changes (VRR §4.2) and restarts. */
public final class ViewChangeTest {

  private static DoViewChange doViewChange(
      long view, long lastNormalView, long commit, LogSummary log) {
    return new DoViewChange(view, lastNormalView, commit, log, log.op(), List.of(), List.of());
  }

  /** Returns a backup in view 1, whose primary is n2. */
  private static VsrFixture backup(long... viewsOfOrigin) {
    VsrFixture n1 = new VsrFixture().stored(1, 1, viewsOfOrigin).start();
    return n1.receive(N2, commit(1, viewsOfOrigin.length, 0)).persist();
  }

  @Test // A vote is resent, but does not change the voter's view or disk (VRR §4.2 step 1).
  void votingDoesNotAdvanceView() {
    VsrFixture n1 = backup(1, 1);
    n1.drainSent(StartViewChange.class);
    n1.run(600);
    assertThat(n1.drainSent(StartViewChange.class))
        .hasSizeGreaterThan(4)
        .containsOnly(new StartViewChange(1, 2, false));
    assertThat(n1.status().epoch()).isEqualTo(1);
    assertThat(n1.out().writes).isEmpty();
  }

  @Test
  void lateHeartbeatsDoNotMultiplyTheBackoff() {
    VsrFixture n1 = backup(1);
    n1.run(2_000).receive(N2, commit(1, 1, 0));
    for (long view = 2; view <= 5; view++) {
      n1.receive(N2, new RequestStartView(view, 0)).persist();
    }

    n1.run(6_100);

    assertThat(n1.drainSent(StartViewChange.class))
        .as("the vote for the next view")
        .contains(new StartViewChange(5, 6, false));
  }

  @Test // A backup withdraws its vote when heartbeats resume (VRR §4.2 step 1).
  void withdrawsVoteOnPrimaryContact() {
    VsrFixture n1 = backup(1);
    n1.run(310).receive(N2, commit(1, 1, 0));
    n1.drainSent(StartViewChange.class);
    n1.receive(N3, new StartViewChange(1, 2, false));
    assertThat(n1.status().epoch()).isEqualTo(1);
    assertThat(n1.drainSent(StartViewChange.class)).isEmpty();
  }

  // A backup with an active primary votes only if that primary is stepping down (VRR §4.2 step 1).
  @Test
  void votesOnlyIfPrimaryIsSilentOrSteppingDown() {
    VsrFixture n1 = backup(1);
    n1.receive(N3, new StartViewChange(1, 2, false)).persist();
    assertThat(n1.status().epoch()).isEqualTo(1);
    n1.receive(N2, new StartViewChange(1, 2, false)).persist();
    assertThat(n1.status().epoch()).as("a stale vote from the current primary").isEqualTo(1);
    n1.receive(N2, new StartViewChange(1, 2, true)).persist();
    assertThat(n1.status().epoch()).isEqualTo(2);
  }

  @Test // DoViewChange is sent only after the view is durable (VRR §4.2 step 2).
  void persistsViewBeforeSendingDoViewChange() {
    VsrFixture n1 = backup(1, 1);
    n1.run(310).receive(N3, new StartViewChange(1, 2, false));
    assertThat(n1.status().epoch()).isEqualTo(2);
    assertThat(n1.drainSent(DoViewChange.class)).isEmpty();
    n1.persist();
    assertThat(n1.drainSent(DoViewChange.class))
        .containsExactly(doViewChange(2, 1, 0, summary(1, 1)));
  }

  @Test // Votes are resent, so two backups form a quorum even if they time out at different times.
  void staggeredTimeoutsFormQuorum() {
    VsrFixture n1 = backup(1);
    n1.advanceClock(140).receive(N3, new StartViewChange(1, 2, false));
    assertThat(n1.status().epoch()).isEqualTo(1);
    n1.advanceClock(20).receive(N3, new StartViewChange(1, 2, false));
    assertThat(n1.status().epoch()).isEqualTo(2);
  }

  // The new primary selects the log with the highest last normal view, and fetches all of its ops
  // before it sends StartView (VRR §4.2 step 3).
  @Test
  void newPrimaryFetchesSelectedLogBeforeStartView() {
    VsrFixture n1 = new VsrFixture().stored(3, 1, 1, 1, 1).start();
    n1.persist();
    n1.receive(N2, doViewChange(3, 2, 1, summary(1, 2))).persist();
    assertThat(n1.status().role()).isEqualTo(Role.CANDIDATE);
    assertThat(n1.drainSent(StartView.class)).isEmpty();
    n1.step(io.quorate.core.protocol.Event.Tick.INSTANCE);
    n1.receive(N2, new NewState(3, entries(1, 2).subList(1, 2)));
    assertThat(n1.drainSent(StartView.class)).as("the log is not durable yet").isEmpty();
    n1.persist();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
    assertThat(n1.drainSent(StartView.class))
        .containsOnly(new StartView(3, 0, summary(1, 2), 0))
        .hasSize(2);
  }

  @Test // The new primary requests the ops that it lacks (VRR §4.2 step 3).
  void newPrimaryFetchesMissingOps() {
    VsrFixture n1 = new VsrFixture().stored(3, 1, 1).start();
    n1.persist();
    n1.receive(N3, doViewChange(3, 2, 1, summary(1, 2, 2))).persist();
    assertThat(n1.out().sent)
        .filteredOn(each -> each.message() instanceof GetState)
        .allSatisfy(each -> assertThat(each.to()).isEqualTo(N3))
        .isNotEmpty();
  }

  // A backup installs the log in one write and acknowledges the matching prefix (VRR §4.2 step 5).
  @Test
  void backupInstallsLogAndKeepsMatchingPrefix() {
    VsrFixture n1 = backup(1, 1, 1, 1);
    n1.receive(N3, new StartView(2, 1, summary(1, 1, 2, 2), 0));
    assertThat(n1.out().writes)
        .anySatisfy(write -> {
          assertThat(write.truncateFrom()).isEqualTo(3);
          assertThat(write.hardState()).isNotNull();
        });
    n1.persist();
    assertThat(n1.drainSent(PrepareOk.class))
        .containsExactly(new PrepareOk(2, 2, entries(1, 1).get(1).hash(), 0));
    assertThat(n1.status().commitSlot()).isEqualTo(1);
    n1.receive(N3, new NewState(2, entries(1, 1, 2, 2).subList(2, 4))).persist();
    assertThat(n1.drainSent(PrepareOk.class))
        .containsExactly(new PrepareOk(2, 4, entries(1, 1, 2, 2).get(3).hash(), 0));
  }

  @Test // After a crash, the replica still knows which ops of the view's log it lacks.
  void installedLogSummarySurvivesCrash() {
    VsrFixture n1 = backup(1, 1, 1, 1);
    n1.receive(N3, new StartView(2, 1, summary(1, 1, 2, 2), 0)).persist();
    n1.crashAndStart().persist();
    n1.receive(N3, new StartViewChange(3, 4, false)).persist();
    n1.receive(N2, new StartViewChange(4, 5, false)).persist();
    DoViewChange offered = n1.drainSent(DoViewChange.class).getLast();
    assertThat(offered.lastNormalView()).isEqualTo(2);
    assertThat(offered.bodies()).isEqualTo(2);
    assertThat(offered.log()).isEqualTo(summary(1, 1, 2, 2));
  }

  @Test
  void ignoresPrepareFromEarlierView() {
    VsrFixture n1 = backup(1);
    n1.receive(N3, commit(2, 1, 0)).persist();
    n1.drainSent(PrepareOk.class);
    n1.receive(N2, new Prepare(1, 0, entries(1, 1).get(1))).persist();
    assertThat(n1.drainSent(PrepareOk.class)).isEmpty();
    assertThat(n1.status().lastSlot()).isEqualTo(1);
  }

  @Test
  void restartedPrimaryStepsDown() {
    VsrFixture n1 = new VsrFixture().stored(3, 3, 3, 3).start();
    assertThat(n1.status().role()).isEqualTo(Role.CANDIDATE);
    assertThat(n1.drainSent(StartViewChange.class)).contains(new StartViewChange(3, 4, true));
  }

  // No replica starts as the primary of view 0, because an empty disk does not prove that the
  // replica has never been primary.
  @Test
  void viewZeroHasNoPrimary() {
    VsrFixture n1 = new VsrFixture().start();
    assertThat(n1.status().role()).isEqualTo(Role.CANDIDATE);
    assertThat(n1.drainSent(StartViewChange.class)).contains(new StartViewChange(0, 1, true));
  }

  @Test // A replica that may have lost ops does not vote, report its log or acknowledge ops.
  void recoveringReplicaOnlyRequestsStartView() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1).uncertainHead().start();
    n1.persist().run(1_000);
    n1.receive(N3, new StartViewChange(1, 2, true)).persist();
    n1.receive(N2, commit(1, 3, 0)).persist();
    n1.receive(N2, new Prepare(1, 0, entries(1, 1, 1).get(2))).persist();
    assertThat(n1.out().sent)
        .extracting(each -> each.message().name())
        .containsOnly("RequestStartView");
    assertThat(n1.status().role()).isEqualTo(Role.RECOVERING);
  }

  @Test // Recovery ends once the log is durable up to the last op that the primary reported.
  void recoversLostTailFromPrimary() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1).uncertainHead().start();
    n1.persist().receive(N2, commit(1, 3, 0)).persist();
    long nonce =
        n1.drainSent(io.quorate.vsr.message.VsrMessage.RequestStartView.class).getLast().nonce();
    n1.receive(N2, new StartView(1, 0, summary(1, 1, 1), nonce + 2)).persist();
    assertThat(n1.status().role()).isEqualTo(Role.RECOVERING);
    n1.receive(N2, new StartView(1, 0, summary(1, 1, 1), nonce)).persist();
    assertThat(n1.drainSent(PrepareOk.class)).isEmpty();
    n1.receive(N2, new NewState(1, entries(1, 1, 1).subList(2, 3)));
    assertThat(n1.status().role()).isEqualTo(Role.RECOVERING);
    n1.persist();
    assertThat(n1.status().role()).isEqualTo(Role.FOLLOWER);
    assertThat(n1.drainSent(PrepareOk.class)).extracting(PrepareOk::op).contains(3L);
  }

  // A replica reports a corrupt op as faulty rather than absent, and can repair it from any peer.
  @Test
  void reportsAndRepairsCorruptOp() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1, 1);
    n1.corruptSlots(2);
    n1.start().persist();
    n1.receive(N2, commit(1, 3, 0)).persist();
    assertThat(n1.status().details()).containsEntry("faulty_slots", "1");
    n1.receive(N3, new StartViewChange(1, 2, false)).run(310);
    n1.receive(N3, new StartViewChange(1, 2, false)).persist();
    assertThat(n1.drainSent(DoViewChange.class).getLast().faulty()).containsExactly(2L);
    n1.receive(N3, new NewState(2, entries(1, 1).subList(1, 2))).persist();
    assertThat(n1.status().details())
        .containsEntry("faulty_slots", "0")
        .containsEntry("repaired_slots", "1");
    assertThat(n1.status().leader()).isNotEqualTo(N1);
  }
}
