// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.protocol.S3TestHarness.A;
import static io.quorate.s3.protocol.S3TestHarness.B;
import static io.quorate.s3.protocol.S3TestHarness.C;
import static io.quorate.s3.protocol.S3TestHarness.slot;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.s3.S3Config;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.S3TestHarness.TestReplica;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests group creation, takeover and leadership transfer. */
public class TakeoverTest {
  private final S3TestHarness harness = new S3TestHarness(A, B, C);

  /** Starts a group with leader A and followers B and C, and returns A. */
  private TestReplica startGroup() {
    TestReplica a = harness.startLeader();
    harness.start(B);
    harness.start(C);
    harness.run(Duration.ofSeconds(2));
    assertThat(a.isLeader()).isTrue();
    return a;
  }

  private TestReplica member(NodeId id) {
    return harness.running.get(id);
  }

  @Test
  void exactlyOneReplicaCreatesTheGroup() {
    harness.start(A);
    harness.start(B);
    harness.start(C);
    harness.run(Duration.ofSeconds(2));
    assertThat(harness.running.values().stream().filter(TestReplica::isLeader)).hasSize(1);
    assertThat(harness.root().epoch()).isEqualTo(1);
    harness.running.values().forEach(m -> assertThat(m.committed()).isEqualTo(1));
  }

  @Test
  void creatorRecognizesItsRootAfterLostResponse() {
    TestReplica a = harness.start(A);
    a.execute(a.takeRequest(ObjectRequest.Get.class, "root"));
    assertThat(a.phase()).isEqualTo("BOOTSTRAP");
    a.execute(a.takeRequest(ObjectRequest.List.class, "log"));
    a.execute(a.takeRequest(ObjectRequest.List.class, "snap"));
    a.loseResponse(a.takeRequest(ObjectRequest.Create.class, "root"));
    a.runUntilIdle();
    assertThat(a.isLeader()).isTrue();
    assertThat(harness.root().version()).isEqualTo(1);
  }

  @Test
  void noTakeoverWhilePeerReachesLeader() {
    TestReplica a = startGroup();
    // Drop messages from A to B, so that B receives messages only from C.
    for (int i = 0; i < 100; i++) {
      a.out.sent.removeIf(m -> m.to().equals(B));
      harness.run(Duration.ofMillis(100));
      a.out.sent.removeIf(m -> m.to().equals(B));
    }
    assertThat(harness.root().epoch()).isEqualTo(1);
    assertThat(a.isLeader()).isTrue();
  }

  /**
   * After a long pause, the failure timeout fires before any message arrives. The leader must get a
   * chance to respond.
   */
  @Test
  void pausedFollowerWaitsForHeartbeatBeforeTakeover() {
    startGroup();
    TestReplica b = member(B);
    b.held = true;
    harness.advance(Duration.ofSeconds(10));
    b.step(Event.Tick.INSTANCE);
    assertThat(b.phase()).isEqualTo("SUSPECT");
    b.step(new Event.Received(A, new S3Message.Heartbeat(1, 1, 1, 0, 0, Map.of())));
    assertThat(b.phase()).isEqualTo("FOLLOWER");
    assertThat(b.out.storeRequests)
        .noneMatch(asked -> asked.request() instanceof ObjectRequest.Create);
  }

  @Test
  void indirectContactIsNotRelayed() {
    startGroup();
    harness.running.remove(A);
    TestReplica c = member(C);
    harness.run(Duration.ofSeconds(1));
    // C reports that it has heard from the leader. B must not claim to have heard from the leader
    // based on that report.
    TestReplica b = member(B);
    harness.advance(Duration.ofSeconds(1));
    b.step(new Event.Received(C, new S3Message.Pong(1, true, 0, 0)));
    b.out.sent.clear();
    b.step(new Event.Received(C, new S3Message.Ping(1)));
    assertThat(b.out.sent)
        .extracting(m -> m.message())
        .containsExactly(
            new S3Message.Pong(
                1, false, b.committed(), harness.root().group().getLeastSignificantBits()));
    assertThat(c.isLeader()).isFalse();
  }

  @Test
  void noTakeoverFromPartitionedLeaderThatStillWrites() {
    TestReplica a = startGroup();
    a.partitioned = true;
    for (int i = 0; i < 20; i++) {
      a.submit();
      harness.run(Duration.ofMillis(500));
    }
    assertThat(harness.root().epoch()).isEqualTo(1);
    assertThat(a.isLeader()).isTrue();
    // B has read the new entries from the bucket.
    assertThat(member(B).committed()).isGreaterThan(10);
  }

  private TestReplica candidateWithPendingRootUpdate() {
    startGroup();
    harness.running.remove(A);
    harness.running.remove(C);
    TestReplica b = member(B);
    b.held = true;
    b.runUntil(() -> b.hasPending(ObjectRequest.Replace.class, "root"));
    return b;
  }

  @Test
  void ambiguousRootUpdateIsResolvedByNonce() {
    TestReplica b = candidateWithPendingRootUpdate();
    b.loseResponse(b.takeRequest(ObjectRequest.Replace.class, "root"));
    assertThat(b.phase()).isEqualTo("CASING");
    b.runUntilIdle();
    assertThat(b.isLeader()).isTrue();
    assertThat(harness.root().epoch()).isEqualTo(2);
    assertThat(harness.bucket.executed)
        .filteredOn(ObjectRequest.Replace.class::isInstance)
        .hasSize(1);
  }

  @Test
  void unexecutedRootUpdateIsRetriedWithSameBytes() {
    TestReplica b = candidateWithPendingRootUpdate();
    var first = b.takeRequest(ObjectRequest.Replace.class, "root");
    b.respond(first, new ObjectResult.Unclear("timeout"));
    b.execute(b.takeRequest(ObjectRequest.Get.class, "root"));
    b.wait(Duration.ofSeconds(1));
    var second = b.takeRequest(ObjectRequest.Replace.class, "root");
    assertThat(((ObjectRequest.Replace) second.request()).bytes())
        .isEqualTo(((ObjectRequest.Replace) first.request()).bytes());
    b.execute(second);
    b.runUntilIdle();
    assertThat(b.isLeader()).isTrue();
  }

  /**
   * Restarts the leader, and stores its delayed write to slot 2 between the new process's log scan
   * and its fence markers. Returns the new process, which has yet to read that slot back.
   */
  private TestReplica startTakeoverThatRacesWithWrite() {
    TestReplica old = harness.startLeader();
    old.submit();
    TestReplica candidate = harness.start(A);
    while (!candidate.hasPending(ObjectRequest.Create.class, slot(1, 2))) {
      candidate.execute(candidate.out.storeRequests.removeFirst());
    }
    harness.bucket.execute(old.takeRequest(ObjectRequest.Create.class, slot(1, 2)).request());
    return candidate;
  }

  @Test
  void takeoverToleratesOneCorruptRead() {
    TestReplica candidate = startTakeoverThatRacesWithWrite();
    harness.bucket.flipBit(harness.keys.slot(1, 2), -1);
    candidate.runUntilIdle();
    harness.bucket.flipBit(harness.keys.slot(1, 2), -1);
    assertThat(candidate.out.halts).isEmpty();
    harness.run(Duration.ofSeconds(1));
    assertThat(candidate.isLeader()).isTrue();
    assertThat(harness.root().endOf(1).end()).isEqualTo(3);
  }

  @Test
  void takeoverHaltsOnPersistentCorruption() {
    TestReplica candidate = startTakeoverThatRacesWithWrite();
    harness.bucket.flipBit(harness.keys.slot(1, 2), -1);
    harness.run(Duration.ofSeconds(4));
    assertThat(candidate.out.halts).isEmpty();
    harness.run(Duration.ofSeconds(10));
    assertThat(candidate.out.halts).singleElement().asString().contains(slot(1, 2), "checksum");
    assertThat(harness.root().epoch()).isEqualTo(1);
  }

  @Test
  void lostTakeoverDoesNotRetryAfterCorruptRead() {
    TestReplica candidate = startTakeoverThatRacesWithWrite();
    harness.bucket.flipBit(harness.keys.slot(1, 2), -1);
    candidate.runUntilIdle();
    harness.bucket.flipBit(harness.keys.slot(1, 2), -1);
    // B takes over before the candidate's retry is due.
    TestReplica b = harness.start(B);
    b.runUntilIdle();
    b.step(new Event.Received(A, new S3Message.HandOver(1, 3, B)));
    b.runUntilIdle();
    candidate.step(new Event.Received(B, new S3Message.Heartbeat(2, 2, 3, 0, 0, Map.of())));
    harness.runUntilIdle();
    assertThat(candidate.phase()).isEqualTo("FOLLOWER");
    harness.bucket.executed.clear();
    harness.run(Duration.ofSeconds(10));
    assertThat(harness.bucket.executed).noneMatch(r -> r instanceof ObjectRequest.Create);
    assertThat(candidate.out.halts).isEmpty();
  }

  @Test
  void deposedLeaderReportsOutcomeOfEachCommand() {
    TestReplica a = startGroup();
    a.held = true;
    a.submit();
    a.submit();
    harness.bucket.execute(a.takeRequest(ObjectRequest.Create.class, slot(1, 2)).request());
    var lost = a.takeRequest(ObjectRequest.Create.class, slot(1, 3));
    a.partitioned = true;
    harness.run(Duration.ofSeconds(8));
    assertThat(harness.root().endOf(1).end()).isEqualTo(3);
    int roles = a.out.roles.size();
    a.applyPaused = true;
    a.respond(lost, new ObjectResult.Unclear("timeout"));
    a.runUntilIdle(); // The old leader finds a fence marker in its slot and then reads the new root
    // manifest.
    assertThat(a.out.notCommitted).singleElement().matches(n -> n.fromSlot() == 3);
    assertThat(a.out.commits.getLast()).isGreaterThanOrEqualTo(2);
    // The role changes only after the results of committed slots have been delivered.
    assertThat(a.out.roles).hasSize(roles);
    assertThat(a.phase()).isEqualTo("RESOLVING");
    a.resumeApplying();
    assertThat(a.phase()).isEqualTo("FOLLOWER");
  }

  @Test
  void newLeaderWaitsForLeaseExpiry() {
    S3Config leased =
        S3TestHarness.CONFIG.with(
            new S3Config.Reads(Duration.ofSeconds(5), 0.01, S3Config.ReadBarrier.COMMITTED));
    S3TestHarness two = new S3TestHarness(leased, A, B);
    two.startLeader();
    TestReplica b = two.start(B);
    two.run(Duration.ofSeconds(1));
    two.running.remove(A);
    while (!b.phase().equals("WAIT_LEASE")) {
      two.run(Duration.ofMillis(10));
    }
    long puts = two.bucket.keys().stream().filter(k -> k.contains(slot(2, 2))).count();
    two.run(Duration.ofSeconds(5));
    assertThat(b.phase()).isEqualTo("WAIT_LEASE");
    assertThat(puts).isZero();
    assertThat(two.bucket.has(two.keys.slot(2, 2))).isFalse();
    two.run(Duration.ofMillis(200));
    assertThat(b.isLeader()).isTrue();
  }

  @Test
  void leadershipTransferSkipsFailureTimeout() {
    TestReplica a = startGroup();
    a.submit();
    a.transferLeadership(7, C);
    harness.run(Duration.ofMillis(900));
    assertThat(member(C).isLeader()).isTrue();
    assertThat(harness.root().epoch()).isEqualTo(2);
    assertThat(a.phase()).isEqualTo("FOLLOWER");
    assertThat(a.out.adminResults).containsEntry(7L, "done");
    assertThat(a.out.notCommitted).isEmpty();
    assertThat(harness.root().endOf(1).end()).isEqualTo(3);
    // A leadership transfer writes only one fence marker, so the following slot stays empty.
    assertThat(harness.bucket.keys()).noneMatch(k -> k.endsWith(slot(1, 4)));
  }

  @Test
  void transferWithoutTargetPicksLiveFollower() {
    TestReplica a = startGroup();
    harness.running.remove(B);
    harness.run(Duration.ofSeconds(5));
    a.transferLeadership(8, null);
    harness.run(Duration.ofMillis(900));
    assertThat(member(C).isLeader()).isTrue();
  }

  @Test
  void singleNodeRejectsTransfer() {
    S3TestHarness alone = new S3TestHarness(A);
    TestReplica a = alone.startLeader();
    a.transferLeadership(9, null);
    assertThat(a.out.adminResults).containsEntry(9L, RefusalCode.UNSUPPORTED.name());
    assertThat(a.isLeader()).isTrue();
  }

  @Test
  void transferToUnresponsiveTargetIsIndeterminate() {
    TestReplica a = startGroup();
    harness.running.remove(B);
    a.transferLeadership(10, B);
    harness.run(Duration.ofSeconds(4));
    assertThat(a.out.adminResults).containsEntry(10L, RefusalCode.INDETERMINATE.name());
    harness.run(Duration.ofSeconds(5));
    assertThat(harness.root().epoch()).isEqualTo(2);
    assertThat(a.isLeader() || member(C).isLeader()).isTrue();
  }

  @Test
  void logSurvivesLossOfAllReplicas() {
    TestReplica a = startGroup();
    a.append(10);
    harness.running.clear();
    harness.advance(Duration.ofHours(1));
    harness.start(B);
    harness.start(C);
    harness.run(Duration.ofSeconds(8));
    assertThat(harness.root().epoch()).isEqualTo(2);
    assertThat(member(B).committed()).isEqualTo(12);
    assertThat(member(C).committed()).isEqualTo(12);
  }

  @Test
  void storeRejectionIsReportedAndRetried() {
    TestReplica a = harness.start(A);
    for (int i = 0; i < 5; i++) {
      a.respond(
          a.takeRequest(ObjectRequest.Get.class, "root"),
          new ObjectResult.Refused("no bucket of this name"));
      a.wait(Duration.ofSeconds(10));
    }
    assertThat(a.core.status().roleReason()).contains("no bucket of this name");
    assertThat(a.out.halts).isEmpty();
    a.runUntilIdle();
    assertThat(a.isLeader()).isTrue();
    assertThat(a.core.status().roleReason()).doesNotContain("no bucket");
  }
}
