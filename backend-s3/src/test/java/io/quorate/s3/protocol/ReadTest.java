// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.protocol.S3TestHarness.A;
import static io.quorate.s3.protocol.S3TestHarness.B;
import static io.quorate.s3.protocol.S3TestHarness.CONFIG;
import static io.quorate.s3.protocol.S3TestHarness.slot;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.s3.S3Config;
import io.quorate.s3.protocol.S3TestHarness.TestReplica;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests reads on leaders and followers. */
class ReadTest {
  private static final S3Config LEASED =
      CONFIG.with(new S3Config.Reads(Duration.ofSeconds(5), 0.01, S3Config.ReadBarrier.COMMITTED));

  private static final S3Config COMMITTED =
      CONFIG.with(new S3Config.Reads(Duration.ZERO, 0.01, S3Config.ReadBarrier.COMMITTED));

  private S3TestHarness harness;

  private TestReplica leader(S3Config config, NodeId... members) {
    harness = new S3TestHarness(config, members);
    return harness.startLeader();
  }

  private TestReplica follower() {
    TestReplica b = harness.start(B);
    harness.run(Duration.ofSeconds(1));
    return b;
  }

  @Test
  void readWaitsForNewRootRead() {
    TestReplica a = leader(CONFIG, A);
    a.held = true;
    long first = a.read(ReadConsistency.LINEARIZABLE);
    var get = a.takeRequest(ObjectRequest.Get.class, "root");
    long second = a.read(ReadConsistency.LINEARIZABLE);
    long third = a.read(ReadConsistency.LINEARIZABLE);
    // No new request is sent, because a read of the root manifest is already in flight.
    assertThat(a.out.storeRequests).isEmpty();
    assertThat(a.execute(get)).isInstanceOf(ObjectResult.Unchanged.class);
    assertThat(a.out.readSlots).containsOnlyKeys(first);
    a.execute(a.takeRequest(ObjectRequest.Get.class, "root"));
    assertThat(a.out.readSlots).containsKeys(second, third);
    assertThat(a.out.storeRequests).isEmpty();
  }

  @Test
  void slowRootReadIsHedged() {
    TestReplica a = leader(CONFIG, A);
    a.held = true;
    long read = a.read(ReadConsistency.LINEARIZABLE);
    final var lost = a.takeRequest(ObjectRequest.Get.class, "root");
    a.wait(Duration.ofMillis(200));
    a.execute(a.takeRequest(ObjectRequest.Get.class, "root"));
    assertThat(a.out.readSlots).containsOnlyKeys(read);
    // Deliver the delayed response to the first request.
    a.execute(lost);
    assertThat(a.out.storeRequests).isEmpty();
    long next = a.read(ReadConsistency.LINEARIZABLE);
    assertThat(a.out.readSlots).doesNotContainKey(next);
    a.execute(a.takeRequest(ObjectRequest.Get.class, "root"));
    assertThat(a.out.readSlots).containsKey(next);
  }

  @Test
  void readSeesAcknowledgedWrites() {
    TestReplica a = leader(COMMITTED, A);
    a.submit();
    a.submit();
    a.execute(a.takeRequest(ObjectRequest.Create.class, slot(1, 2)));
    long read = a.read(ReadConsistency.LINEARIZABLE);
    a.execute(a.takeRequest(ObjectRequest.Get.class, "root"));
    assertThat(a.out.readSlots).containsEntry(read, 2L);
  }

  @Test
  void sentBarrierWaitsForInFlightWrites() {
    TestReplica a =
        leader(CONFIG.with(new S3Config.Reads(Duration.ZERO, 0.01, S3Config.ReadBarrier.SENT)), A);
    a.submit();
    long read = a.read(ReadConsistency.LINEARIZABLE);
    a.execute(a.takeRequest(ObjectRequest.Get.class, "root"));
    assertThat(a.out.readSlots).containsEntry(read, 2L);
  }

  /**
   * A bounded-staleness read on the leader must wait for an entry that has been in flight for
   * longer than the bound, because a follower may already have served that entry to a client.
   */
  @Test
  void boundedReadWaitsForWritesOlderThanBound() {
    TestReplica a = leader(CONFIG, A);
    a.submit();
    harness.advance(Duration.ofMillis(100));
    long lenient = a.read(ReadConsistency.bounded(Duration.ofMillis(101)));
    long strict = a.read(ReadConsistency.bounded(Duration.ofMillis(100)));
    a.runUntilIdle();
    assertThat(a.out.readSlots).containsEntry(lenient, 1L).containsEntry(strict, 2L);
  }

  @Test
  void deposedLeaderRejectsReads() {
    TestReplica a = leader(CONFIG, A, B);
    follower();
    a.partitioned = true;
    a.held = true;
    harness.run(Duration.ofSeconds(8));
    assertThat(harness.root().epoch()).isEqualTo(2);
    long read = a.read(ReadConsistency.LINEARIZABLE);
    a.runUntilIdle();
    assertThat(a.out.readSlots).doesNotContainKey(read);
    assertThat(a.out.rejectedReads.get(read).code()).isEqualTo(RefusalCode.NOT_LEADER);
  }

  @Test
  void leaseReadsAreOffUnlessConfigured() {
    TestReplica a = leader(CONFIG, A);
    long read = a.read(ReadConsistency.LEASE);
    assertThat(a.out.rejectedReads.get(read).code()).isEqualTo(RefusalCode.UNSUPPORTED);
  }

  @Test
  void leaseIsMeasuredFromFirstAttempt() {
    TestReplica a = leader(LEASED, A);
    a.held = true;
    a.submit();
    var create = a.takeRequest(ObjectRequest.Create.class, slot(1, 2));
    // The store executes the write, but the leader sees a timeout.
    a.loseResponse(create);
    var readBack = a.takeRequest(ObjectRequest.Get.class, slot(1, 2));
    harness.advance(Duration.ofMillis(5_100));
    a.execute(readBack);
    assertThat(a.committed()).isEqualTo(2);
    long read = a.read(ReadConsistency.LEASE);
    // The read is not served immediately, because the lease has expired.
    assertThat(a.out.readSlots).doesNotContainKey(read);
    a.runUntilIdle();
    // The read is served after the leader has checked the root manifest.
    assertThat(a.out.readSlots).containsKey(read);
  }

  @Test
  void leaseReadSendsNoRequest() {
    TestReplica a = leader(LEASED, A);
    a.append(1);
    harness.advance(Duration.ofSeconds(4));
    long read = a.read(ReadConsistency.LEASE);
    assertThat(a.out.readSlots).containsEntry(read, 2L);
    assertThat(a.out.storeRequests).isEmpty();
    harness.advance(Duration.ofMillis(1_001));
    long late = a.read(ReadConsistency.LEASE);
    assertThat(a.out.readSlots).doesNotContainKey(late);
    assertThat(a.hasPending(ObjectRequest.Get.class, "root")).isTrue();
  }

  @Test
  void followerGetsReadIndexFromLeader() {
    TestReplica a = leader(CONFIG, A, B);
    TestReplica b = follower();
    a.submit();
    a.runUntilIdle();
    long read = b.read(ReadConsistency.LINEARIZABLE);
    harness.runUntilIdle();
    assertThat(b.out.readSlots).containsEntry(read, 2L);
  }

  @Test
  void followerRedirectsReadsWithCommittedBarrier() {
    // The follower may have read a slot from the bucket that the leader does not yet know is
    // durable.
    leader(COMMITTED, A, B);
    TestReplica b = follower();
    long read = b.read(ReadConsistency.LINEARIZABLE);
    harness.runUntilIdle();
    assertThat(b.out.rejectedReads.get(read).code()).isEqualTo(RefusalCode.NOT_LEADER);
    assertThat(b.out.rejectedReads.get(read).leader()).isEqualTo(A);
  }

  @Test
  void followerReadTimesOutWithoutLeader() {
    TestReplica a = leader(CONFIG, A, B);
    TestReplica b = follower();
    a.partitioned = true;
    a.held = true;
    long read = b.read(ReadConsistency.LINEARIZABLE);
    harness.run(Duration.ofSeconds(8));
    assertThat(b.out.rejectedReads).containsKey(read);
  }

  @Test
  void boundedReadReusesRecentLogPoll() {
    TestReplica a = leader(CONFIG, A, B);
    TestReplica b = follower();
    b.partitioned = true;
    a.append(1);
    harness.advance(Duration.ofSeconds(1));
    long read = b.read(ReadConsistency.bounded(Duration.ofMillis(900)));
    assertThat(b.out.readSlots).doesNotContainKey(read);
    harness.runUntilIdle();
    // The follower served the read from the bucket without contacting the leader.
    assertThat(b.out.readSlots).containsEntry(read, 2L);
    long again = b.read(ReadConsistency.bounded(Duration.ofMillis(900)));
    assertThat(b.out.readSlots).containsEntry(again, 2L);
    assertThat(b.out.storeRequests).isEmpty();
  }

  @Test
  void rejectsBoundedReadWhenStoreIsUnresponsive() {
    leader(CONFIG, A, B);
    TestReplica b = follower();
    b.held = true;
    harness.advance(Duration.ofSeconds(1));
    long read = b.read(ReadConsistency.bounded(Duration.ofMillis(500)));
    harness.run(Duration.ofSeconds(4));
    assertThat(b.out.rejectedReads.get(read).code()).isEqualTo(RefusalCode.NOT_READY);
  }

  @Test
  void readsWriteNothing() {
    TestReplica a = leader(CONFIG, A, B);
    TestReplica b = follower();
    harness.bucket.executed.clear();
    for (int i = 0; i < 100; i++) {
      a.read(ReadConsistency.LINEARIZABLE);
      b.read(ReadConsistency.LINEARIZABLE);
      b.read(ReadConsistency.bounded(Duration.ofMillis(1)));
      harness.run(Duration.ofMillis(5));
    }
    assertThat(harness.bucket.executed).allMatch(r -> r instanceof ObjectRequest.Get);
  }
}
