// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static io.quorate.vsr.protocol.VsrFixture.backup;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.VsrConfig.Safeguards;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.ReadIndex;
import io.quorate.vsr.message.VsrMessage.ReadIndexReply;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests reads on the primary and on backups. */
public final class ReadTest {
  private static final VsrConfig LEASES =
      VsrConfig.defaults().with(new Safeguards(true, 0.1, Duration.ofMillis(500), 0, 0));

  private static Commit commit(long round, long quorumAgeNanos, long echoedRound) {
    return new Commit(1, 1, 1, 0, round, quorumAgeNanos, echoedRound, 0);
  }

  // A new primary may not know which ops its predecessor committed, so it delays reads until it has
  // committed all ops of earlier views.
  @Test
  void readsWaitForInheritedOpsToCommit() {
    VsrFixture n1 = VsrFixture.newPrimary(VsrConfig.defaults(), 0, 1, 2);
    long read = n1.read();
    n1.answerHeartbeat(N2, 0).persist().answerHeartbeat(N3, 0).answerHeartbeat(N3, 1);
    assertThat(n1.status().commitSlot()).isEqualTo(1);
    assertThat(n1.out().readSlots).isEmpty();
    n1.clearOutputs().acknowledge(N2, 2);
    assertThat(n1.out().readSlots).as("needs a new heartbeat round").isEmpty();
    n1.answerHeartbeat(N3, 1);
    assertThat(n1.out().readSlots).as("does not wait for op 3").containsEntry(read, 2L);
  }

  @Test // A backup sends one ReadIndex request at a time, and ignores replies to earlier requests.
  void backupRequestsReadIndex() {
    VsrFixture n1 = backup(1);
    long first = n1.read();
    long second = n1.read();
    ReadIndex request = n1.lastSentTo(N2, ReadIndex.class);
    assertThat(n1.sentTo(N2, ReadIndex.class)).hasSize(1);
    n1.receive(N2, new ReadIndexReply(1, request.requestId(), 7));
    assertThat(n1.out().readSlots).containsOnlyKeys(first).containsValue(7L);
    n1.receive(N2, new ReadIndexReply(1, request.requestId(), 9));
    assertThat(n1.wasIgnored(N2, ReadIndexReply.class)).isTrue();
    n1.receive(N2, new ReadIndexReply(1, n1.lastSentTo(N2, ReadIndex.class).requestId(), 8));
    assertThat(n1.out().readSlots).containsEntry(second, 8L);
  }

  @Test // The primary answers a ReadIndex request after a heartbeat round.
  void primaryAnswersReadIndex() {
    VsrFixture n1 = VsrFixture.servingPrimary(1).receive(N3, new ReadIndex(3, 77));
    assertThat(n1.sentTo(N3, ReadIndexReply.class)).isEmpty();
    n1.answerHeartbeat(N2, 2);
    assertThat(n1.sentTo(N3, ReadIndexReply.class))
        .isEqualTo(List.of(new ReadIndexReply(3, 77, 2)));
  }

  @Test // Only the primary can confirm a linearizable read.
  void rejectsReadsWithoutPrimary() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1).start();
    long read = n1.read();
    assertThat(n1.out().rejectedReads.get(read).code()).isEqualTo(RefusalCode.NOT_LEADER);
    n1.receive(N2, new ReadIndex(1, 1));
    assertThat(n1.wasIgnored(N2, ReadIndex.class)).isTrue();
  }

  @Test // Lease grants are not persisted, so a restarted backup assumes that it just granted one.
  void restartedBackupWaitsForLeaseExpiry() {
    VsrFixture with = new VsrFixture().config(LEASES).stored(1, 1, 1).start().persist();
    with.receive(N3, new StartViewChange(1, 2, false));
    assertThat(with.status().epoch()).isEqualTo(1);
    with.advanceClock(149).receive(N3, new StartViewChange(1, 2, false));
    assertThat(with.status().epoch()).isEqualTo(1);
    with.advanceClock(1).receive(N3, new StartViewChange(1, 2, false));
    assertThat(with.status().epoch()).isEqualTo(2);
    VsrFixture without = new VsrFixture().stored(1, 1, 1).start().persist();
    without.receive(N3, new StartViewChange(1, 2, false));
    assertThat(without.status().epoch()).isEqualTo(2);
  }

  @Test // After a restart, this replica can lead view 3 while its vote is still in flight.
  void forfeitDoesNotEndALaterLease() {
    var compacted = new LogSummary(3, 1, List.of(new LogSummary.Run(4, 2)), 4, null);
    VsrFixture f = new VsrFixture().config(LEASES).stored(3, 2, 1).start();
    f.receive(N2, new DoViewChange(3, 2, 3, compacted, 4, List.of(), List.of())).persist();
    assertThat(f.lastSentTo(N3, StartViewChange.class)).isEqualTo(new StartViewChange(3, 4, false));
  }

  // A backup that learns of a later view does not enter it until the primary's lease has expired.
  @Test
  public void leaseDelaysEnteringLaterView() {
    VsrFixture n1 =
        new VsrFixture().config(LEASES).stored(1, 1, 1).start().persist().advanceClock(200);
    n1.receive(N2, commit(1, Long.MAX_VALUE, 0)).persist();
    n1.advanceClock(100).receive(N3, new StartViewChange(2, 3, false));
    assertThat(n1.status().epoch()).isEqualTo(1);
    n1.clearOutputs().receive(N2, commit(2, Long.MAX_VALUE, 0)).persist();
    assertThat(n1.sentTo(N2, CommitOk.class)).as("the lease is not renewed").isEmpty();
    n1.run(49);
    assertThat(n1.status().epoch()).isEqualTo(1);
    n1.run(1);
    assertThat(n1.status().epoch()).isEqualTo(2);
  }

  // A backup can immediately enter a later view that has already started, because a quorum has then
  // waited for the lease to expire.
  @Test
  void leaseDoesNotDelayStartedView() {
    VsrFixture n1 = new VsrFixture().config(LEASES).stored(1, 1, 1).start().persist();
    n1.receive(N2, commit(1, Long.MAX_VALUE, 0)).persist();
    n1.receive(N3, new Commit(2, 1, 1, 0, 1, Long.MAX_VALUE, 0, 0));
    assertThat(n1.status().epoch()).isEqualTo(2);
  }

  // Each heartbeat identifies the last reply that the primary received from the backup. The
  // heartbeat must have been sent after that reply, which gives the backup an upper bound on its
  // age.
  @Test
  void backupMeasuresStalenessFromEchoedRound() {
    VsrFixture n1 = backup(1).receive(N2, commit(2, 0, 1)).advanceClock(30);
    n1.receive(N2, commit(3, Duration.ofMillis(10).toNanos(), 2)).advanceClock(5);
    long fresh = n1.read(ReadConsistency.bounded(Duration.ofMillis(45)));
    long stale = n1.read(ReadConsistency.bounded(Duration.ofMillis(44)));
    assertThat(n1.out().readSlots).containsOnlyKeys(fresh);
    assertThat(n1.out().rejectedReads.get(stale).code()).isEqualTo(RefusalCode.NOT_READY);
  }
}
