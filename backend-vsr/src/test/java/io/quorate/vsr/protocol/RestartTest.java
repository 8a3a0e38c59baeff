// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static io.quorate.vsr.protocol.VsrFixture.commit;
import static io.quorate.vsr.protocol.VsrFixture.entries;
import static io.quorate.vsr.protocol.VsrFixture.snapshotOf;
import static io.quorate.vsr.protocol.VsrFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import io.quorate.vsr.message.VsrMessage.StateChunk;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests restarts from disk, which replace the diskless recovery of VRR §4.3. */
public final class RestartTest {

  /**
   * Returns a replica that may have lost ops and has received one heartbeat from its primary, n2.
   */
  private static VsrFixture recoveringReplica() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1).uncertainHead().start().persist();
    return n1.receive(N2, commit(1, 3, 0)).persist();
  }

  private static long nonce(VsrFixture n1) {
    return n1.lastSentTo(N2, RequestStartView.class).nonce();
  }

  @Test // A backup with an intact log of the current view resumes normal operation.
  void backupResumesAfterRestart() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1).start();
    assertThat(n1.status().role()).isEqualTo(Role.FOLLOWER);
    assertThat(n1.status().leader()).isNull();
    assertThat(n1.status().commitSlot()).as("the commit-number is not restored").isZero();
    n1.receive(N2, commit(1, 2, 2));
    assertThat(n1.lastSentTo(N2, CommitOk.class).op()).isEqualTo(2);
    assertThat(n1.out().commits).containsExactly(2L);
  }

  @Test // A replica that restarts during a view change resends DoViewChange.
  void viewChangeResumesAfterRestart() {
    VsrFixture n1 = new VsrFixture().stored(2, 1, 1, 1).start();
    assertThat(n1.status().role()).isEqualTo(Role.CANDIDATE);
    n1.persist();
    assertThat(n1.sentTo(N3, DoViewChange.class))
        .containsExactly(new DoViewChange(2, 1, 0, summary(1, 1), 2, List.of(), List.of()));
  }

  // A restarted primary does not resume its old view, but still reports that view as its last
  // normal view.
  @Test
  void restartedPrimaryReportsItsLogToNextPrimary() {
    VsrFixture n1 = new VsrFixture().stored(3, 3, 3, 3).start();
    n1.receive(N2, new PrepareOk(3, 2, n1.hashOf(2), 0));
    assertThat(n1.wasIgnored(N2, PrepareOk.class)).isTrue();
    n1.receive(N2, new DoViewChange(3, 2, 0, summary(3), 1, List.of(), List.of()));
    assertThat(n1.wasIgnored(N2, DoViewChange.class)).isTrue();
    n1.receive(N3, new StartViewChange(3, 4, false)).persist();
    assertThat(n1.sentTo(N2, DoViewChange.class))
        .containsExactly(new DoViewChange(4, 3, 0, summary(3, 3), 2, List.of(), List.of()));
  }

  @Test
  void recoveryStateSurvivesRestart() {
    VsrFixture n1 = recoveringReplica().crashAndStart();
    assertThat(n1.status().role()).isEqualTo(Role.RECOVERING);
    n1.run(1_000);
    assertThat(n1.out().sent).isEmpty();
  }

  // A replica generates a new nonce at startup, so it ignores responses to requests that it sent
  // before the restart.
  @Test
  void ignoresResponseToRequestBeforeRestart() {
    VsrFixture n1 = recoveringReplica();
    n1.receive(N2, new StartView(1, 2, summary(1, 1, 1), 0)).persist();
    n1.receive(N2, new StartView(1, 2, summary(1, 1, 1), nonce(n1) + 2)).persist();
    assertThat(n1.status().role()).isEqualTo(Role.RECOVERING);
    n1.receive(N2, new NewState(1, entries(1, 1, 1).subList(2, 3))).persist();
    assertThat(n1.status().lastSlot()).as("no ops are appended").isEqualTo(2);
    n1.receive(N2, new StartView(1, 2, summary(1, 1), nonce(n1))).persist();
    assertThat(n1.status().role()).isEqualTo(Role.FOLLOWER);
    assertThat(n1.status().commitSlot()).isEqualTo(2);
  }

  @Test // A recovering replica appends ops, but does not acknowledge them.
  void recoveringReplicaDoesNotAcknowledge() {
    VsrFixture n1 = recoveringReplica();
    n1.receive(N2, new StartView(1, 0, summary(1, 1, 1, 1), nonce(n1))).persist().clearOutputs();
    n1.receive(N2, new NewState(1, entries(1, 1, 1).subList(2, 3))).persist();
    n1.receive(N2, commit(1, 4, 3)).persist();
    assertThat(n1.status().commitSlot()).isEqualTo(3);
    assertThat(n1.sentTo(N2, PrepareOk.class)).isEmpty();
    assertThat(n1.sentTo(N2, CommitOk.class)).isEmpty();
    n1.receive(N2, new Prepare(1, 3, entries(1, 1, 1, 1).get(3))).persist();
    assertThat(n1.lastSentTo(N2, PrepareOk.class).op()).isEqualTo(4);
    assertThat(n1.status().role()).isEqualTo(Role.FOLLOWER);
  }

  // If the view changes during recovery, the replica discards the previous primary's last op and
  // queries the new primary.
  @Test
  void recoveryRestartsInLaterView() {
    VsrFixture n1 = recoveringReplica();
    long nonce = nonce(n1);
    n1.receive(N2, new StartView(1, 0, summary(1, 1, 1), nonce)).persist();
    n1.receive(N3, commit(2, 4, 0)).run(60).receive(N3, commit(2, 4, 0)).persist();
    assertThat(n1.lastSentTo(N3, RequestStartView.class)).isEqualTo(new RequestStartView(2, nonce));
    assertThat(n1.sentTo(N3, DoViewChange.class)).isEmpty();
    n1.receive(N2, new NewState(1, entries(1, 1, 1).subList(2, 3))).persist();
    assertThat(n1.status().role()).isEqualTo(Role.RECOVERING);
  }

  // A recovering replica that is in a later view than the primary must notify the primary, because
  // no other replica may know of that view.
  @Test
  void recoveringReplicaNotifiesStalePrimary() {
    VsrFixture n1 = new VsrFixture().stored(2, 1, 1).uncertainHead().start().persist();
    n1.receive(N2, commit(1, 1, 0)).receive(N2, commit(1, 1, 0)).persist();
    assertThat(n1.sentTo(N2, RequestStartView.class)).hasSize(1);
    assertThat(n1.lastSentTo(N2, RequestStartView.class).view()).isEqualTo(2);
    n1.advanceClock(50).receive(N2, commit(1, 1, 0));
    assertThat(n1.sentTo(N2, RequestStartView.class)).hasSize(2);
  }

  @Test // The primary discards a backup's earlier acknowledgements when the backup starts recovery.
  void primaryDiscardsAcksOfRecoveringBackup() {
    VsrFixture n1 = VsrFixture.servingPrimary().propose("x").acknowledge(N2, 2);
    n1.receive(N2, new RequestStartView(3, 77)).persist();
    assertThat(n1.status().commitSlot()).isEqualTo(1);
    StartView startView = n1.lastSentTo(N2, StartView.class);
    assertThat(startView.nonce()).isEqualTo(77);
    assertThat(startView.log().op()).isEqualTo(2);
    n1.acknowledge(N2, 2);
    assertThat(n1.status().commitSlot()).isEqualTo(2);
  }

  @Test // A RequestStartView without a nonce does not indicate data loss.
  void primaryKeepsAcksOfHealthyBackup() {
    VsrFixture n1 = VsrFixture.servingPrimary().propose("x").acknowledge(N2, 2);
    n1.receive(N2, new RequestStartView(3, 0)).persist();
    assertThat(n1.status().commitSlot()).isEqualTo(2);
    assertThat(n1.lastSentTo(N2, StartView.class).nonce()).isZero();
  }

  @Test
  void recoveringReplicaRejectsReads() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1).uncertainHead().start().persist();
    long read = n1.read();
    assertThat(n1.out().rejectedReads.get(read).code()).isEqualTo(RefusalCode.NOT_LEADER);
  }

  // Installing a snapshot does not complete recovery if the snapshot ends before the last op that
  // the primary reported.
  @Test
  void snapshotAloneDoesNotCompleteRecovery() {
    SnapshotRef ref = snapshotOf(4, 1, 1, 1);
    Entry fourth = entries(1, 1, 1, 1).get(3);
    LogSummary behind = new LogSummary(3, 1, List.of(new LogSummary.Run(4, 1)), 4, fourth.hash());
    VsrFixture n1 = recoveringReplica();
    n1.receive(N2, new StartView(1, 3, behind, nonce(n1))).persist();
    assertThat(n1.lastSentTo(N2, GetState.class).fromOp()).isEqualTo(1);
    n1.receive(N2, new StateChunk(1, ref, 0, new byte[4]));
    n1.step(new Event.SnapshotReceived(ref, 4, true)).persist();
    assertThat(n1.status().firstSlot()).isEqualTo(4);
    assertThat(n1.status().role()).as("it may have acknowledged op 4").isEqualTo(Role.RECOVERING);
    assertThat(n1.sentTo(N2, PrepareOk.class)).isEmpty();
    n1.receive(N2, new NewState(1, List.of(fourth))).persist();
    assertThat(n1.status().role()).isEqualTo(Role.FOLLOWER);
    assertThat(n1.lastSentTo(N2, PrepareOk.class).op()).isEqualTo(4);
  }

  // A snapshot that was sent before the restart must not be mistaken for a response to the recovery
  // request.
  @Test
  public void staleSnapshotDoesNotCompleteRecovery() {
    SnapshotRef ref = snapshotOf(4, 1, 1, 1);
    VsrFixture n1 = recoveringReplica().receive(N2, new StateChunk(1, ref, 0, new byte[4]));
    n1.step(new Event.SnapshotReceived(ref, 4, true)).persist();
    assertThat(n1.status().role()).isEqualTo(Role.RECOVERING);
    assertThat(n1.sentTo(N2, PrepareOk.class)).isEmpty();
  }
}
