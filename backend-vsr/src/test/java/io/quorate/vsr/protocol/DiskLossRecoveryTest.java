// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N1;
import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static io.quorate.vsr.protocol.VsrFixture.commit;
import static io.quorate.vsr.protocol.VsrFixture.entries;
import static io.quorate.vsr.protocol.VsrFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.protocol.Outgoing;
import io.quorate.vsr.message.RecoveryCount;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.GetMembers;
import io.quorate.vsr.message.VsrMessage.Members;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.Recovery;
import io.quorate.vsr.message.VsrMessage.RecoveryResponse;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests both sides of the recovery protocol after a disk loss (VRR §4.3). */
public final class DiskLossRecoveryTest {

  private static VsrFixture replicaAfterDiskLoss() {
    return new VsrFixture().lostDisk().start().persist();
  }

  private static Recovery lastRequest(VsrFixture n1) {
    return n1.lastSentTo(N2, Recovery.class);
  }

  private static RecoveryResponse recoveryResponse(
      VsrFixture n1, long view, boolean primary, RecoveryCount... known) {
    Recovery request = lastRequest(n1);
    return new RecoveryResponse(
        view, request.recoveryCount(), request.nonce(), true, primary, List.of(known));
  }

  /**
   * Returns a recovering replica that has received a RecoveryResponse from both peers. They are in
   * view 1, whose primary is n2.
   */
  private static VsrFixture replicaWithResponses() {
    VsrFixture n1 = replicaAfterDiskLoss();
    n1.receive(N3, recoveryResponse(n1, 1, false)).persist();
    return n1.receive(N2, recoveryResponse(n1, 1, true)).persist();
  }

  // A replica that has lost its disk sends only Recovery messages, and keeps resending them to all
  // peers (VRR §4.3 step 1).
  @Test
  public void sendsOnlyRecoveryRequests() {
    VsrFixture n1 = replicaAfterDiskLoss();
    assertThat(lastRequest(n1)).isEqualTo(n1.lastSentTo(N3, Recovery.class));
    assertThat(lastRequest(n1).recoveryCount()).isEqualTo(1);
    assertThat(lastRequest(n1).nonce()).isNotZero();
    n1.receive(N3, new StartViewChange(0, 1, false)).persist();
    n1.receive(N2, commit(1, 2, 0)).persist();
    n1.receive(N2, new StartView(1, 0, summary(1), 0)).persist();
    n1.receive(N2, new StartView(1, 0, summary(1), lastRequest(n1).nonce())).persist();
    n1.receive(N2, new Prepare(1, 0, entries(1).get(0))).persist();
    n1.receive(N3, new DoViewChange(3, 1, 0, summary(1), 1, List.of(), List.of()))
        .persist()
        .run(2_000);
    n1.persist();
    for (Outgoing sent : n1.out().sent) {
      assertThat(sent.message()).isInstanceOf(Recovery.class);
    }
    assertThat(n1.sentTo(N3, Recovery.class)).hasSizeGreaterThan(10);
    assertThat(n1.status().role()).isEqualTo(Role.RECOVERING);
    assertThat(n1.status().phase()).isEqualTo("recovering");
    assertThat(n1.status().lastSlot()).isZero();
  }

  // Recovery needs responses from a view-change quorum, because fewer replicas may not know the
  // latest view (VRR §4.3 step 3).
  @Test
  public void requiresQuorumOfResponses() {
    VsrFixture n1 = replicaAfterDiskLoss();
    n1.receive(N2, recoveryResponse(n1, 1, true)).persist();
    n1.receive(N2, commit(1, 2, 0)).receive(N2, recoveryResponse(n1, 1, true)).persist();
    assertThat(n1.sentTo(N2, RequestStartView.class)).isEmpty();
    assertThat(n1.status().roleReason())
        .contains("the disk was lost", "until 2 of n2, n3 reply", "replies so far: n2");
  }

  @Test // VRR §4.3 step 3: the primary of the latest view must be among the responders.
  public void requiresResponseFromPrimary() {
    VsrFixture n1 = replicaAfterDiskLoss();
    n1.receive(N2, recoveryResponse(n1, 1, true)).persist();
    n1.receive(N3, recoveryResponse(n1, 2, false)).persist();
    assertThat(n1.sentTo(N3, RequestStartView.class)).isEmpty();
    n1.receive(N3, recoveryResponse(n1, 2, true)).persist();
    assertThat(n1.lastSentTo(N3, RequestStartView.class).view()).isEqualTo(2);
  }

  @Test // VRR §4.3 step 3: the replica rejoins quorums once it has fetched the entire log.
  public void fetchesLogFromPrimary() {
    VsrFixture n1 = replicaWithResponses();
    assertThat(n1.status().phase()).isEqualTo("recovering-head");
    long nonce = n1.lastSentTo(N2, RequestStartView.class).nonce();
    n1.receive(N2, new StartView(1, 1, summary(1, 1), nonce)).persist();
    n1.receive(N3, new StartViewChange(1, 2, false)).persist();
    assertThat(n1.sentTo(N2, PrepareOk.class)).isEmpty();
    n1.receive(N2, new NewState(1, entries(1))).persist();
    n1.receive(N2, commit(1, 2, 1)).persist();
    assertThat(n1.sentTo(N2, CommitOk.class)).isEmpty();
    assertThat(n1.status().role()).isEqualTo(Role.RECOVERING);
    n1.receive(N2, new NewState(1, entries(1, 1).subList(1, 2))).persist();
    assertThat(n1.status().role()).isEqualTo(Role.FOLLOWER);
    assertThat(n1.lastSentTo(N2, PrepareOk.class).op()).isEqualTo(2);
  }

  @Test
  public void asksForMembersIfAnUnexpectedReplicaIsPrimary() {
    VsrFixture n1 = replicaAfterDiskLoss();

    n1.receive(N3, commit(1, 2, 0)).persist();

    assertThat(n1.sentTo(N3, GetMembers.class)).hasSize(1);
  }

  @Test
  public void staysRecoveringAfterCrash() {
    VsrFixture n1 = replicaAfterDiskLoss();
    n1.receive(N2, recoveryResponse(n1, 1, true)).persist().crashAndStart().persist();
    assertThat(n1.status().phase()).isEqualTo("recovering");
    assertThat(lastRequest(n1).view()).as("the latest view seen").isEqualTo(1);
    VsrFixture later = replicaWithResponses();
    later.crashAndStart().persist().run(2_000);
    assertThat(later.status().phase()).isEqualTo("recovering-head");
    assertThat(later.out().sent).isEmpty();
  }

  // A response to a request sent before the restart is ignored, because the replica may have taken
  // part in later views since then.
  @Test
  public void ignoresResponseToRequestBeforeRestart() {
    VsrFixture n1 = replicaAfterDiskLoss();
    n1.receive(N3, recoveryResponse(n1, 1, false)).persist();
    n1.receive(N2, new RecoveryResponse(1, 1, lastRequest(n1).nonce() + 2, true, true, List.of()));
    n1.persist();
    assertThat(n1.sentTo(N2, RequestStartView.class)).isEmpty();
  }

  @Test // A recovery count used before a restart is not reused.
  public void retriesWithUnusedRecoveryCount() {
    VsrFixture n1 = replicaAfterDiskLoss();
    n1.receive(N3, recoveryResponse(n1, 1, false)).persist();
    long nonce = lastRequest(n1).nonce();
    n1.receive(N2, new RecoveryResponse(1, 4, nonce, false, false, List.of())).persist().tick();
    n1.persist();
    assertThat(lastRequest(n1)).isEqualTo(new Recovery(1, 5, nonce));
    n1.receive(N2, recoveryResponse(n1, 1, true)).persist();
    assertThat(n1.sentTo(N2, RequestStartView.class))
        .as("n3 has not granted recovery count 5")
        .isEmpty();
    n1.receive(N3, recoveryResponse(n1, 1, false)).persist();
    assertThat(n1.sentTo(N2, RequestStartView.class)).hasSize(1);
  }

  @Test // Rule: Assign a new recovery count to each recovery
  public void usesHigherRecoveryCountAfterRestart() {
    VsrFixture n1 = replicaAfterDiskLoss();
    n1.receive(N2, new RecoveryResponse(1, 4, lastRequest(n1).nonce(), false, false, List.of()));
    n1.persist().tick().persist();
    long known = lastRequest(n1).recoveryCount();

    assertThat(lastRequest(n1.crashAndStart().persist()).recoveryCount()).isGreaterThan(known);
  }

  @Test // Rule: Count only responses from current voters
  public void usesHigherRecoveryCountAfterReconfiguration() {
    NodeId n4 = NodeId.of("n4");
    Configuration next = Configuration.ofVoters(List.of(N1, N2, n4)).from(1_000_000);
    VsrFixture n1 =
        replicaAfterDiskLoss()
            .receive(N2, new Members(1_000_000, new GroupView(7, next)))
            .persist();
    n1.run(100).persist();
    assertThat(n1.lastSentTo(n4, Recovery.class).recoveryCount()).isGreaterThan(1_000_000);
  }

  @Test // Rule: Count only responses from current voters
  public void discardsResponsesAfterReconfiguration() {
    NodeId n4 = NodeId.of("n4");
    Configuration next = Configuration.ofVoters(List.of(N1, N2, n4)).from(1_000_000);
    VsrFixture n1 = replicaAfterDiskLoss();
    n1.receive(N3, recoveryResponse(n1, 1, false)).persist();
    n1.receive(N2, new Members(1_000_000, new GroupView(7, next))).persist().run(100).persist();

    n1.receive(N2, recoveryResponse(n1, 1_000_000, true)).persist();
    assertThat(n1.sentTo(N2, RequestStartView.class)).as("requests after one response").isEmpty();
    n1.receive(n4, recoveryResponse(n1, 1_000_000, false)).persist();
    assertThat(n1.sentTo(N2, RequestStartView.class)).hasSize(1);
  }

  @Test // A response is invalid if its sender has since lost its own disk.
  public void ignoresResponseFromBeforeDiskLoss() {
    VsrFixture n1 = replicaAfterDiskLoss();
    n1.receive(N3, recoveryResponse(n1, 1, false)).persist();
    n1.receive(N2, recoveryResponse(n1, 1, true, new RecoveryCount(N3, 1, 9))).persist();
    assertThat(n1.sentTo(N2, RequestStartView.class)).isEmpty();
    n1.receive(N3, recoveryResponse(n1, 1, false, new RecoveryCount(N3, 1, 9))).persist();
    assertThat(n1.sentTo(N2, RequestStartView.class)).hasSize(1);
  }

  @Test // VRR §4.3 step 2: a backup responds after persisting the sender's new recovery count.
  public void backupRespondsToRecovery() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1, 1).start().persist();
    n1.receive(N3, new Recovery(0, 1, 77));
    assertThat(n1.sentTo(N3, RecoveryResponse.class)).isEmpty();
    n1.persist();
    RecoveryCount known = new RecoveryCount(N3, 1, 77);
    assertThat(n1.lastSentTo(N3, RecoveryResponse.class))
        .isEqualTo(new RecoveryResponse(1, 1, 77, true, false, List.of(known)));
    n1.crashAndStart().receive(N3, new Recovery(0, 1, 78)).persist();
    assertThat(n1.lastSentTo(N3, RecoveryResponse.class).granted()).isFalse();
    n1.receive(N3, new Recovery(0, 1, 77)).persist();
    assertThat(n1.lastSentTo(N3, RecoveryResponse.class).granted())
        .as("a retry is granted")
        .isTrue();
  }

  @Test // VRR §4.3 step 2: only replicas in normal operation respond.
  public void doesNotRespondOutsideNormalOperation() {
    VsrFixture n1 = new VsrFixture().stored(2, 1, 1, 1).start().persist();
    n1.receive(N2, new Recovery(0, 1, 77)).persist();
    assertThat(n1.wasIgnored(N2, Recovery.class)).isTrue();
    VsrFixture other = replicaAfterDiskLoss().receive(N2, new Recovery(0, 1, 77)).persist();
    assertThat(other.wasIgnored(N2, Recovery.class)).isTrue();
  }

  @Test // The primary discards the acknowledgements that a backup sent before it lost its disk.
  public void primaryDiscardsAcksOfRecoveringBackup() {
    VsrFixture n1 = VsrFixture.servingPrimary().propose("x").acknowledge(N2, 2);
    n1.receive(N2, new Recovery(3, 1, 77)).persist();
    assertThat(n1.lastSentTo(N2, RecoveryResponse.class).primary()).isTrue();
    assertThat(n1.status().commitSlot()).isEqualTo(1);
  }

  @Test // The new primary ignores a DoViewChange whose sender has since lost its disk.
  public void ignoresDoViewChangeFromBeforeDiskLoss() {
    VsrFixture n1 = new VsrFixture().stored(2, 2, 2, 2).start().persist();
    n1.receive(N2, new Recovery(0, 1, 77)).persist();
    DoViewChange before = new DoViewChange(3, 2, 0, summary(2), 1, List.of(), List.of());
    n1.receive(N2, before).persist();
    assertThat(n1.status().role()).as("only one valid log").isEqualTo(Role.CANDIDATE);
    List<RecoveryCount> own = List.of(new RecoveryCount(N2, 1, 77));
    n1.receive(N2, new DoViewChange(3, 2, 0, summary(2, 2), 2, List.of(), own)).persist();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
  }

  // A DoViewChange sent before a disk loss is ignored, even if the new primary learns of the loss
  // only from another replica's DoViewChange.
  @Test
  public void ignoresDoViewChangeIfPeerReportsDiskLoss() {
    VsrFixture n1 = new VsrFixture().stored(2, 2, 2, 2).start().persist();
    NodeId lost = N3;
    List<RecoveryCount> known = List.of(new RecoveryCount(lost, 1, 77));
    n1.receive(N2, new DoViewChange(3, 2, 0, summary(2, 2), 2, List.of(), known));
    n1.receive(lost, new DoViewChange(3, 2, 0, summary(2, 2, 2), 3, List.of(), List.of()))
        .persist();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
    assertThat(n1.epochs()).as("op 3 of the stale log is not selected").containsExactly(2L, 2L, 3L);
  }
}
