// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.protocol.S3TestHarness.A;
import static io.quorate.s3.protocol.S3TestHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.ChainHash;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.FakeBucket;
import io.quorate.s3.S3Config;
import io.quorate.s3.codec.S3Codec;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.S3TestHarness.TestReplica;
import io.quorate.s3.protocol.log.HardState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each kind of evidence for a lost object, on a log with 30 entries. */
public final class LostObjectTest {
  private final S3TestHarness harness =
      new S3TestHarness(
          S3TestHarness.CONFIG.with(new S3Config.Snapshots(1000, 64, 2, Duration.ofMinutes(1))),
          A,
          B);
  private final FakeBucket bucket = harness.bucket;
  private final ObjectKeys keys = harness.keys;
  private final TestReplica leader = harness.startLeader();

  public LostObjectTest() {
    leader.append(29);
  }

  @Test
  void oneLaterEntryRevealsGap() {
    bucket.remove(keys.slot(1, 29));
    assertRefusesToStart(keys.slot(1, 29));
  }

  @Test
  void entriesOfEarlierReleasesRevealGapSixteenSlotsBack() {
    removeCommitDistances();
    bucket.remove(keys.slot(1, 14));
    assertRefusesToStart(keys.slot(1, 14));
  }

  @Test
  void keepsEntriesAfterUndetectableGapForever() {
    removeCommitDistances();
    bucket.remove(keys.slot(1, 15));
    TestReplica last = leader;
    for (int restarts : List.of(1, RootManifest.HISTORY_MAX)) {
      for (int i = 0; i < restarts; i++) {
        last = harness.start(A);
        harness.runUntilIdle();
        last.completeSnapshotIo();
        harness.runUntilIdle();
      }
      last.append(30);
      last.publish(last.committed() - 1);
      last.publish(last.committed());
      harness.run(Duration.ofMinutes(2));
      assertThat(last.out.halts).isEmpty();
      assertThat(bucket.keys())
          .contains(keys.slot(1, 16), keys.slot(1, 30))
          .doesNotContain(keys.slot(1, 14));
    }
  }

  @Test
  void transferFenceMarkerRevealsLostLastEntry() {
    leader.transferLeadership(1, B);
    harness.runUntilIdle();
    bucket.remove(keys.slot(1, 30));
    assertRefusesToStart(keys.slot(1, 30));
  }

  @Test
  void unreferencedSnapshotRevealsLostLastEntry() {
    byte[] root = bucket.get(keys.root());
    leader.publish(30);
    bucket.put(keys.root(), root);
    bucket.remove(keys.slot(1, 30));
    assertRefusesToStart(keys.slot(1, 30));
  }

  @Test
  void runningPeerRevealsLostLastEntry() {
    harness.addresses.putAll(Map.of(A, "a:1", B, "b:1"));
    TestReplica peer = harness.start(B);
    harness.run(Duration.ofSeconds(1));
    peer.held = true;
    bucket.remove(keys.slot(1, 30));
    TestReplica again = harness.startAndSettle(A);
    assertThat(bucket.has(keys.slot(1, 30))).as("the gap is fenced").isFalse();
    assertThat(again.out.halts.getFirst()).contains(keys.slot(1, 30));
  }

  /** A crash can leave a downloaded snapshot without the record of its root. */
  @Test
  void snapshotOfAnUnknownLogIsNoEvidence() {
    harness.addresses.putAll(Map.of(A, "a:1", B, "b:1"));
    var other = TestSnapshots.at(99, 1, ChainHash.ROOT, 98, 0, 200);
    TestReplica peer = harness.start(B, S3TestHarness.disk(null, other));
    harness.run(Duration.ofSeconds(1));

    TestReplica again = harness.startAndSettle(A);

    assertThat(again.out.halts).as("the halts of the intact replica").isEmpty();
    assertThat(peer.out.halts.getFirst()).contains("does not match");
    assertThat(peer.out.writes).as("the hard state of the other replica").isEmpty();
  }

  @Test
  void snapshotThatMatchedTheLogIsEvidence() {
    harness.addresses.putAll(Map.of(A, "a:1", B, "b:1"));
    var own = harness.snapshotAt(30);
    leader.partitioned = true;
    leader.held = true;
    harness.start(B, S3TestHarness.disk(null, own));
    harness.run(Duration.ofMillis(300));

    bucket.remove(keys.slot(1, 30));
    TestReplica again = harness.start(A);
    harness.run(Duration.ofSeconds(30));

    assertThat(again.out.halts)
        .as("the halts of the restarted leader")
        .anyMatch(halt -> halt.contains(keys.slot(1, 30)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyPeersOfThisLogAreEvidence(boolean sameLog) throws Exception {
    long tag = harness.root().group().getLeastSignificantBits() + (sameLog ? 0 : 1);
    var codec = new S3Codec();
    for (S3Message message :
        List.of(
            new S3Message.Pong(1, false, 99, tag),
            new S3Message.Heartbeat(9, 9, 0, 0, tag, Map.of()))) {
      TestReplica again = harness.start(A);
      again.step(new Event.Received(B, new S3Message.Ping(7)));
      again.execute(again.takeRequest(ObjectRequest.Get.class, "root"));
      again.step(new Event.Received(B, new S3Message.Ping(7)));
      again.step(new Event.Received(B, codec.decode(codec.encode(message))));
      harness.run(Duration.ofSeconds(20));
      assertThat(again.out.halts.isEmpty()).isEqualTo(!sameLog);
    }
  }

  @Test
  void laterEpochRevealsRollback() {
    byte[] root = bucket.get(keys.root());
    harness.start(A);
    harness.runUntilIdle();
    bucket.put(keys.root(), root);
    assertRefusesToStart(keys.root() + " was rolled back");
  }

  @Test
  void createsNoGroupAmongSnapshots() {
    leader.publish(30);
    bucket.keys().stream().filter(key -> !key.startsWith(keys.snapshots())).forEach(bucket::remove);
    assertRefusesToStart(keys.root() + " is missing");
  }

  @Test
  void replicaRejectsEpochThatEndsBeforeItsCommitSlot() {
    harness.run(Duration.ofSeconds(15)); // The leader stops looking for pings, so B takes over.
    bucket.remove(keys.slot(1, 30));
    leader.partitioned = true;
    harness.start(B);
    harness.run(Duration.ofSeconds(30));
    assertThat(leader.out.halts.getFirst()).contains(keys.slot(1, 30) + " was lost");
  }

  @Test
  void sweepReportsGap() {
    bucket.remove(keys.slot(1, 5));
    harness.run(Duration.ofMinutes(2));
    assertThat(leader.out.halts.getFirst()).contains(keys.slot(1, 5));
  }

  @Test
  void busyLeaderNoticesLostRoot() {
    bucket.remove(keys.root());
    for (int i = 0; i < 30; i++) {
      leader.submit();
      harness.run(Duration.ofSeconds(1));
    }
    assertThat(leader.out.halts.getFirst()).contains(keys.root());
  }

  @Test
  void snapshotReplacesLostEntry() {
    leader.publish(20);
    bucket.remove(keys.slot(1, 5));
    TestReplica again = harness.startAndSettle(A);
    again.completeSnapshotIo();
    harness.runUntilIdle();
    assertThat(again.out.halts).isEmpty();
    assertThat(again.committed()).isEqualTo(31);
    assertThat(again.out.traces.toString()).contains("warning: object " + keys.slot(1, 5));
  }

  @ParameterizedTest
  @ValueSource(longs = {10, 20})
  void snapshotCoversLostLastEntryOfLocalSnapshot(long slot) {
    var last = harness.snapshotAt(slot);
    leader.publish(20);
    bucket.remove(keys.slot(1, slot));
    TestReplica again = harness.startAndSettle(A, S3TestHarness.disk(null, last));
    assertThat(again.out.halts).isEmpty();
    assertThat(again.committed()).isEqualTo(31);
  }

  @Test
  void rejectsLocalSnapshotThatDiffersFromPublishedOne() {
    leader.publish(30);
    bucket.remove(keys.slot(1, 30));
    var other = TestSnapshots.at(30, 1, ChainHash.ROOT, 29, 0, 200);
    TestReplica again = harness.startAndSettle(A, S3TestHarness.disk(null, other));
    assertThat(again.out.halts.getFirst()).contains("does not match");
  }

  @Test
  void rejectsLocalSnapshotFromAnotherRestoreOfTheSameBackup() {
    leader.publish(30);
    var other = TestSnapshots.at(30, 1, harness.snapshotAt(30).hash(), 5_000_000, 0, 200);
    TestReplica again = harness.startAndSettle(A, S3TestHarness.disk(null, other));
    assertThat(again.out.halts).singleElement().asString().contains("does not match");
    assertThat(harness.root().epoch()).isEqualTo(1);
  }

  @Test
  void takeoverFenceMarkerRevealsLongGap() {
    harness.fence(1, 31);
    LongStream.rangeClosed(14, 30).forEach(slot -> bucket.remove(keys.slot(1, slot)));
    assertRefusesToStart(keys.slot(1, 14));
  }

  @Test
  void lastFenceMarkerOfInterruptedTakeoverIsNoGap() {
    harness.fence(1, 31 + 16);
    TestReplica again = harness.start(A);
    harness.runUntilIdle();
    assertThat(again.committed()).isEqualTo(31);
  }

  @Test
  void directoryRevealsRollbackAfterRootVersionHasCaughtUp() {
    var seen = new HardState(harness.root().group(), 2, new UUID(7, 7), 2);
    leader.publish(1);
    leader.publish(2);
    TestReplica returned = harness.startAndSettle(B, S3TestHarness.disk(seen.encode(), null));
    assertThat(returned.out.halts).first().asString().contains(keys.root() + " was rolled back");
  }

  @Test
  void sweepReplacesLostFenceMarker() {
    TestReplica again = harness.start(A);
    harness.run(Duration.ofMinutes(2));
    assertThat(again.out.traces.toString()).doesNotContain("warning");
    bucket.remove(keys.slot(1, 31));
    harness.run(Duration.ofMinutes(2));
    assertThat(again.out.traces.toString()).contains("warning: object " + keys.slot(1, 31));
    assertThat(harness.object(1, 31)).isInstanceOf(LogObject.FenceMarker.class);
  }

  @Test
  void restoredObjectEndsTheHalt() {
    byte[] entry = bucket.get(keys.slot(1, 10));
    bucket.remove(keys.slot(1, 10));
    assertRefusesToStart(keys.slot(1, 10));
    bucket.put(keys.slot(1, 10), entry);
    TestReplica again = harness.start(A);
    harness.runUntilIdle();
    assertThat(again.committed()).isEqualTo(31);
  }

  @Test
  void transferToleratesOneCorruptRead() {
    leader.transferLeadership(1, B);
    leader.loseResponse(leader.takeRequest(ObjectRequest.Create.class, "log"));
    leader.respond(
        leader.takeRequest(ObjectRequest.Get.class, "log"),
        new ObjectResult.Found(new byte[1], "etag"));
    harness.run(Duration.ofSeconds(1));
    assertThat(leader.out.halts).isEmpty();
    assertThat(leader.phase()).isEqualTo("FOLLOWER");
  }

  @Test
  void commitCostsOneRequestAndNoFsync() {
    leader.step(new Event.Persisted(leader.out.writes.getLast().token()));
    leader.step(new Event.Persisted(leader.out.writes.getLast().token()));
    leader.out.writes.clear();
    bucket.executed.clear();
    leader.append(1);
    assertThat(bucket.executed).hasSize(1);
    assertThat(leader.out.writes)
        .singleElement()
        .matches(write -> write.isNote() && write.committed() == 31);
  }

  private void assertRefusesToStart(String message) {
    bucket.executed.clear();
    TestReplica again = harness.startAndSettle(A);
    assertThat(again.out.halts.getFirst()).contains(message, "quorate admin rebuild");
    assertThat(bucket.executed).noneMatch(ObjectRequest::mutates);
  }

  private void removeCommitDistances() {
    for (long slot = 1; slot <= 30; slot++) {
      var data = (LogObject.Data) harness.object(1, slot);
      bucket.put(
          keys.slot(1, slot),
          new LogObject.Data(data.entry(), data.writer()).encode(harness.root().group()));
    }
  }
}
