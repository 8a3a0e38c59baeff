// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.protocol.S3TestHarness.A;
import static io.quorate.s3.protocol.S3TestHarness.B;
import static io.quorate.s3.protocol.S3TestHarness.C;
import static io.quorate.s3.protocol.S3TestHarness.slot;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.S3TestHarness.TestReplica;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests how followers receive entries from the leader and from the bucket. */
class FollowerCatchUpTest {
  private final S3TestHarness harness = new S3TestHarness(A, B, C);

  private TestReplica follower() {
    TestReplica b = harness.start(B);
    harness.run(Duration.ofSeconds(2));
    assertThat(b.phase()).isEqualTo("FOLLOWER");
    return b;
  }

  private long countReads(String part) {
    return harness.bucket.executed.stream()
        .filter(r -> r instanceof ObjectRequest.Get && r.key().contains(part))
        .count();
  }

  @Test
  void pushedEntriesAreNotReadFromBucket() {
    TestReplica a = harness.startLeader();
    TestReplica b = follower();
    long before = countReads("log/");
    for (int i = 0; i < 20; i++) {
      a.submit();
      harness.run(Duration.ofMillis(100));
    }
    assertThat(b.committed()).isEqualTo(21);
    assertThat(countReads("log/")).isEqualTo(before);
  }

  @Test
  void missingEntriesAreReadFromBucket() {
    TestReplica a = harness.startLeader();
    a.append(40);
    TestReplica b = harness.start(B);
    harness.run(Duration.ofSeconds(1));
    assertThat(b.committed()).isEqualTo(41);
  }

  @Test
  void recoversFromLostPush() {
    TestReplica a = harness.startLeader();
    TestReplica b = follower();
    b.partitioned = true;
    a.append(1);
    b.partitioned = false;
    a.append(1);
    assertThat(b.committed()).isEqualTo(1);
    harness.run(Duration.ofSeconds(2));
    assertThat(b.committed()).isEqualTo(3);
  }

  @Test
  void duplicatePushIsAppliedOnce() {
    harness.startLeader();
    TestReplica b = follower();
    Entry second = takeoverAfter(harness.entry(1, 1), 1);
    S3Message.Push push = new S3Message.Push(1, 1, second);
    b.step(new Event.Received(A, push));
    b.step(new Event.Received(A, push));
    assertThat(b.committed()).isEqualTo(2);
    assertThat(b.out.commits).containsOnlyOnce(2L);
  }

  private static Entry takeoverAfter(Entry before, long epoch) {
    return Entry.control(
        EntryKind.TAKEOVER,
        before.slot() + 1,
        epoch,
        before.lastIndex() + 1,
        before.timeFloorNanos(),
        before.hash(),
        new byte[0]);
  }

  @Test
  void missingSlotTriggersRootRead() {
    harness.startLeader();
    TestReplica b = harness.start(B);
    b.execute(b.takeRequest(ObjectRequest.Get.class, "root"));
    b.execute(b.takeRequest(ObjectRequest.Get.class, slot(1, 1)));
    assertThat(b.committed()).isEqualTo(1);
    b.execute(b.takeRequest(ObjectRequest.Get.class, slot(1, 2)));
    assertThat(b.hasPending(ObjectRequest.Get.class, "root")).isTrue();
    assertThat(b.hasPending(ObjectRequest.Get.class, slot(1, 2))).isFalse();
    assertThat(b.committed()).isEqualTo(1);
  }

  @Test
  void continuesInNextSegmentAfterFenceMarker() {
    TestReplica a = harness.startLeader();
    TestReplica b = follower();
    b.partitioned = true;
    b.held = true;
    a.append(1);
    a.transferLeadership(1, C);
    harness.start(C);
    harness.run(Duration.ofSeconds(1));
    harness.run(Duration.ofSeconds(8));
    assertThat(harness.root().epoch()).isGreaterThanOrEqualTo(2);
    long end = harness.root().endOf(1).end();
    b.held = false;
    harness.run(Duration.ofSeconds(3));
    assertThat(b.committed()).isGreaterThanOrEqualTo(end);
    assertThat(b.out.halts).isEmpty();
  }

  @Test
  void haltsOnMissingSlotInFencedSegment() {
    writeTwoEpochsAndStop();
    harness.bucket.remove(harness.keys.slot(1, 2));
    TestReplica b = harness.startAndSettle(B);
    assertThat(b.out.halts)
        .first()
        .asString()
        .contains(harness.keys.slot(1, 2), "is missing", "Restore the object");
  }

  @Test
  void toleratesBrieflyMissingSlot() {
    writeTwoEpochsAndStop();
    String key = harness.keys.slot(1, 2);
    byte[] slot = harness.bucket.get(key);
    harness.bucket.remove(key);
    TestReplica b = harness.start(B);
    b.wait(Duration.ofSeconds(1));
    b.runUntilIdle();
    harness.bucket.put(key, slot);
    harness.run(Duration.ofSeconds(20));
    assertThat(b.out.halts).isEmpty();
    assertThat(b.committed()).isGreaterThanOrEqualTo(3);
  }

  @Test
  void haltsOnCorruptSlot() {
    TestReplica a = harness.startLeader();
    a.append(1);
    harness.bucket.flipBit(harness.keys.slot(1, 2), 100);
    TestReplica b = harness.start(B);
    b.partitioned = true;
    harness.run(Duration.ofSeconds(20));
    assertThat(b.out.halts).first().asString().contains(harness.keys.slot(1, 2));
    assertThat(b.committed()).isEqualTo(1);
  }

  @Test
  void partitionedFollowerPollsBucket() {
    TestReplica a = harness.startLeader();
    TestReplica b = follower();
    b.partitioned = true;
    a.submit();
    harness.run(Duration.ofSeconds(1));
    assertThat(b.committed()).isEqualTo(2);
  }

  @Test
  void retriesFailedReads() {
    harness.startLeader();
    TestReplica b = harness.start(B);
    b.held = true;
    for (ObjectResult result :
        new ObjectResult[] {
          new ObjectResult.Unclear("reset"),
          new ObjectResult.Throttled(),
          new ObjectResult.Refused("no permission"),
          new ObjectResult.Conflict()
        }) {
      b.respond(b.takeRequest(ObjectRequest.Get.class, "root"), result);
      b.wait(Duration.ofSeconds(6));
    }
    b.execute(b.takeRequest(ObjectRequest.Get.class, "root"));
    for (int i = 0; i < 3; i++) {
      b.respond(
          b.takeRequest(ObjectRequest.Get.class, slot(1, 1)), new ObjectResult.Unclear("reset"));
      b.wait(Duration.ofMillis(400));
    }
    b.runUntilIdle();
    assertThat(b.committed()).isEqualTo(1);
  }

  @Test
  void haltsOnLocalSnapshotFromAnotherLog() {
    TestReplica a = harness.startLeader();
    a.append(1);
    TestReplica b =
        harness.startAndSettle(
            B, S3TestHarness.disk(null, TestSnapshots.at(2, 1, new ChainHash(1, 2), 5, 1L, 10)));
    assertThat(b.out.halts).first().asString().contains("another log");
  }

  private void writeTwoEpochsAndStop() {
    harness.startLeader().append(2);
    harness.startLeader();
    assertThat(harness.root().epoch()).isEqualTo(2);
    harness.running.clear();
  }
}
