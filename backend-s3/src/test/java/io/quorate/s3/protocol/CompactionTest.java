// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.protocol.S3TestHarness.A;
import static io.quorate.s3.protocol.S3TestHarness.B;
import static io.quorate.s3.protocol.S3TestHarness.slot;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.S3Config;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.S3TestHarness.TestReplica;
import io.quorate.sim.contract.RecordingProtocolOutput;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests snapshot publication, log truncation, garbage collection and catch-up from a snapshot. */
public class CompactionTest {
  private static final S3Config SMALL =
      S3TestHarness.CONFIG.with(new S3Config.Snapshots(1000, 64, 2, Duration.ofMinutes(10)));

  private final S3TestHarness harness = new S3TestHarness(SMALL, A, B);

  /** Returns a leader with 20 entries and a snapshot at slot 5. */
  private TestReplica leaderWithOneSnapshot() {
    TestReplica a = harness.startLeader();
    a.append(19);
    a.publish(5);
    return a;
  }

  private TestReplica leaderWithTwoSnapshots() {
    TestReplica a = leaderWithOneSnapshot();
    a.publish(10);
    return a;
  }

  private boolean hasSlot(long epoch, long slot) {
    return harness.bucket.has(harness.keys.slot(epoch, slot));
  }

  @Test
  void firstSnapshotDoesNotAdvanceWatermark() {
    TestReplica a = harness.startLeader();
    a.append(9);
    a.publish(5);
    assertThat(harness.root().snapshot().slot()).isEqualTo(5);
    assertThat(harness.root().truncateSlot()).isEqualTo(1);
    assertThat(hasSlot(1, 1)).isTrue();
    assertThat(harness.bucket.keys().stream().filter(k -> k.contains("/part-"))).hasSize(4);
  }

  @Test
  void secondSnapshotTruncatesUpToTheFirst() {
    TestReplica a = leaderWithTwoSnapshots();
    assertThat(harness.root().truncateSlot()).isEqualTo(6);
    assertThat(hasSlot(1, 5)).isFalse();
    assertThat(hasSlot(1, 6)).isTrue();
    assertThat(harness.root().previousSnapshot().slot()).isEqualTo(5);
    a.publish(15);
    assertThat(harness.root().truncateSlot()).isEqualTo(11);
    // Only the oldest of the three snapshots has been deleted.
    assertThat(harness.bucket.keys().stream().filter(k -> k.endsWith("/manifest"))).hasSize(2);
  }

  @Test
  void nothingIsDeletedUntilRootUpdateIsConfirmed() {
    TestReplica a = leaderWithOneSnapshot();
    a.held = true;
    a.step(new Event.SnapshotSaved(harness.snapshotAt(10)));
    while (!a.hasPending(ObjectRequest.Replace.class, "root")) {
      a.completeSnapshotIo();
      while (!a.out.storeRequests.isEmpty() && !a.hasPending(ObjectRequest.Replace.class, "root")) {
        a.execute(a.out.storeRequests.removeFirst());
      }
    }
    var replace = a.takeRequest(ObjectRequest.Replace.class, "root");
    a.respond(replace, new ObjectResult.Unclear("timeout"));
    a.execute(a.takeRequest(ObjectRequest.Get.class, "root"));
    assertThat(a.hasPending(ObjectRequest.Delete.class, "")).isFalse();
    // The store executes the request after the leader has timed out.
    harness.bucket.execute(replace.request());
    a.wait(Duration.ofSeconds(1));
    // The retry fails with 412. The leader then finds its own nonce in the root manifest, which
    // proves that the first attempt succeeded.
    a.runUntilIdle();
    assertThat(harness.root().truncateSlot()).isEqualTo(6);
    assertThat(hasSlot(1, 5)).isFalse();
    assertThat(a.isLeader()).isTrue();
  }

  @Test
  void neverDeletesEpochEndFenceMarker() {
    TestReplica a = harness.startLeader();
    a.append(4);
    harness.running.clear();
    TestReplica again = harness.startLeader();
    assertThat(harness.root().endOf(1).end()).isEqualTo(6);
    // The takeover also wrote a redundant fence marker after the end of the epoch.
    assertThat(hasSlot(1, 7)).isTrue();
    again.append(20);
    again.publish(15);
    again.publish(25);
    assertThat(harness.root().truncateSlot()).isGreaterThan(10);
    assertThat(hasSlot(1, 5)).isFalse();
    assertThat(hasSlot(1, 6)).isTrue();
    harness.run(Duration.ofMinutes(21)); // let garbage collection run
    assertThat(hasSlot(1, 6)).isTrue();
    assertThat(hasSlot(1, 7)).isFalse();
    assertThat(harness.object(1, 6)).isInstanceOf(LogObject.FenceMarker.class);
  }

  @Test
  void collectsUnreferencedObjects() {
    TestReplica a = leaderWithTwoSnapshots();
    a.publish(15);
    byte[] left = harness.bucket.get(harness.keys.slot(1, 12));
    harness.bucket.put(
        harness.keys.snapshots() + "0000000000000003-0000000000000001-0000000000000009/part-00000",
        left);
    harness.bucket.put(
        harness.keys.snapshots() + "0000000000000014-0000000000000001-0000000000000009/part-00000",
        left);
    harness.bucket.put(harness.keys.prefix() + "notes.txt", left);
    harness.run(Duration.ofMinutes(21));
    assertThat(harness.bucket.keys())
        .noneMatch(k -> k.contains("/snap/0000000000000003-"))
        .anyMatch(k -> k.contains("/snap/0000000000000014-"))
        .anyMatch(k -> k.endsWith("notes.txt"))
        .contains(harness.keys.slot(1, 11), harness.keys.slot(1, 20));
  }

  /**
   * The fence markers of old epochs are listed first, and outnumber the reads allowed in one pass.
   */
  @Test
  void collectsLeftoverEntryAfterManyEpochs() {
    harness.bucket.listsInKeyOrder = true;
    int epochs = 170;
    TestReplica a = harness.startLeader();
    for (int epoch = 2; epoch <= epochs; epoch++) {
      a = harness.startLeader();
    }
    // Each epoch holds only its takeover entry, so epoch n is fenced at slot n + 1.
    String leftover = harness.keys.slot(epochs, epochs);
    byte[] entry = harness.bucket.get(leftover);
    for (int i = 0; i < 3; i++) {
      a.append(1);
      a.publish(a.committed());
    }
    assertThat(harness.bucket.has(leftover)).isFalse();
    // A delayed write recreates the truncated entry.
    harness.bucket.put(leftover, entry);
    harness.run(Duration.ofMinutes(21));
    assertThat(harness.bucket.has(leftover)).as("the leftover entry exists").isFalse();
    for (int epoch = 1; epoch < epochs; epoch++) {
      assertThat(harness.object(epoch, epoch + 1)).isInstanceOf(LogObject.FenceMarker.class);
    }
  }

  @Test
  void followerBelowWatermarkInstallsSnapshot() {
    leaderWithTwoSnapshots();
    TestReplica b = harness.start(B);
    b.completeSnapshotIo();
    harness.run(Duration.ofSeconds(1));
    assertThat(b.out.installs).extracting(SnapshotRef::slot).containsExactly(10L);
    assertThat(b.committed()).isEqualTo(20);
    assertThat(b.out.halts).isEmpty();
  }

  @Test
  void downloadRestartsWhenSnapshotIsReplaced() {
    TestReplica a = leaderWithTwoSnapshots();
    TestReplica b = harness.start(B);
    b.held = true;
    b.execute(b.takeRequest(ObjectRequest.Get.class, "root"));
    b.execute(b.takeRequest(ObjectRequest.Get.class, "/manifest"));
    a.publish(15);
    a.publish(18);
    b.runUntilIdle();
    assertThat(trouble(b)).contains("the leader deleted the snapshot at slot 10");
    b.held = false;
    b.completeSnapshotIo();
    harness.run(Duration.ofSeconds(1));
    b.completeSnapshotIo();
    harness.run(Duration.ofSeconds(1));
    assertThat(b.out.installs).extracting(SnapshotRef::slot).containsExactly(18L);
    assertThat(trouble(b)).isEmpty();
    assertThat(b.committed()).isEqualTo(20);
  }

  @Test
  void downloadThatEndsDuringTakeoverDoesNotRepeatRootUpdate() {
    TestReplica a = leaderWithTwoSnapshots();
    TestReplica b = harness.start(B);
    b.runUntilIdle();
    // B catches up from the leader's memory while it writes the first snapshot part to its disk.
    var part = b.out.chunkWrites.removeFirst();
    harness.run(Duration.ofSeconds(1));
    assertThat(b.committed()).isEqualTo(20);
    b.held = true;
    a.transferLeadership(1, B);
    harness.run(Duration.ofMillis(10));
    while (!b.hasPending(ObjectRequest.Replace.class, "root")) {
      b.execute(b.out.storeRequests.removeFirst());
    }
    var update = b.takeRequest(ObjectRequest.Replace.class, "root");

    b.step(new Event.SnapshotReceived(part.snapshot(), part.bytes().length, false));
    b.runUntilIdle();

    assertThat(harness.root().epoch()).as("the epoch before the root update runs").isEqualTo(1);
    b.execute(update);
    b.runUntilIdle();
    assertThat(b.isLeader()).isTrue();
    assertThat(harness.root().epoch()).isEqualTo(2);
  }

  @Test
  void corruptSnapshotFallsBackToPrevious() {
    leaderWithTwoSnapshots();
    harness.bucket.flipBit(harness.keys.part(harness.root().snapshot(), 1), 80);
    TestReplica b = harness.start(B);
    // Partition B, because the leader would otherwise send it the entries from memory.
    b.partitioned = true;
    for (int i = 0; i < 3; i++) {
      b.completeSnapshotIo();
      harness.run(Duration.ofMillis(400));
    }
    assertThat(b.out.halts).isEmpty();
    assertThat(b.out.installs).extracting(SnapshotRef::slot).containsExactly(5L);
    assertThat(b.committed()).isEqualTo(20);
    assertThat(b.out.halts).isEmpty();
  }

  @Test
  void snapshotsWithAWrongHashHaltTheReplica() {
    leaderWithTwoSnapshots(); // The hash of a test snapshot is zero.
    TestReplica b = harness.start(B);
    b.partitioned = true;
    for (int i = 0; i < 600 && b.out.halts.isEmpty(); i++) {
      harness.run(Duration.ofMillis(50));
      if (!b.out.chunkWrites.isEmpty()) {
        var part = b.out.chunkWrites.removeFirst();
        long next = (part.offset() + part.bytes().length) % part.snapshot().sizeBytes();
        b.step(new Event.SnapshotReceived(part.snapshot(), next, false));
      }
    }
    assertThat(b.out.halts).singleElement().asString().contains("does not match the checksum");
  }

  /** Earlier releases numbered snapshot parts with the default locale's digits. */
  @Test
  void readsSnapshotWithLocaleSpecificPartNumbers() {
    harness.bucket.firstPageIsEmpty = true;
    leaderWithTwoSnapshots();
    SnapshotLocation location = harness.root().snapshot();
    for (int part = 0; harness.bucket.has(harness.keys.part(location, part)); part++) {
      byte[] bytes = harness.bucket.get(harness.keys.part(location, part));
      harness.bucket.put(harness.keys.part(location, part, '٠'), bytes);
      harness.bucket.remove(harness.keys.part(location, part));
    }
    TestReplica b = harness.start(B);
    // Partition B, because the leader would otherwise send it the entries from memory.
    b.partitioned = true;
    b.completeSnapshotIo();
    harness.run(Duration.ofSeconds(1));
    assertThat(b.out.installs).extracting(SnapshotRef::slot).containsExactly(10L);
    assertThat(b.committed()).isEqualTo(20);
  }

  @Test
  void abandonsDownloadWhenLogCatchesUp() {
    leaderWithTwoSnapshots();
    TestReplica b = harness.start(B);
    b.held = true;
    b.execute(b.takeRequest(ObjectRequest.Get.class, "root"));
    b.execute(b.takeRequest(ObjectRequest.Get.class, "/manifest"));
    b.execute(b.takeRequest(ObjectRequest.Get.class, "/part-00000"));
    // The leader sends the entries to B while B is still downloading the snapshot.
    harness.run(Duration.ofSeconds(1));
    assertThat(b.committed()).isEqualTo(20);
    SnapshotRef fetched = b.out.chunkWrites.removeFirst().snapshot();
    // The snapshot store rejects the download as obsolete.
    b.step(new Event.SnapshotReceived(fetched, 0, false));
    b.held = false;
    harness.run(Duration.ofSeconds(3));
    assertThat(b.out.halts).isEmpty();
    assertThat(b.out.installs).isEmpty();
    assertThat(b.phase()).isEqualTo("FOLLOWER");
  }

  @Test
  void restartResumesFromLocalSnapshot() {
    TestReplica a = harness.startLeader();
    a.append(9);
    harness.running.clear();
    TestReplica again = harness.start(A, S3TestHarness.disk(null, harness.snapshotAt(7)));
    harness.runUntilIdle();
    assertThat(again.isLeader()).isTrue();
    assertThat(again.committed()).isEqualTo(11);
    assertThat(harness.bucket.executed)
        .filteredOn(r -> r instanceof ObjectRequest.Get && r.key().contains(slot(1, 3)))
        .isEmpty();
    assertThat(again.out.installs).isEmpty();
  }

  @Test
  void takeoverRetriesAfterConcurrentSnapshot() {
    // The candidate reads the root manifest before the leader advances the truncation watermark.
    TestReplica a = leaderWithOneSnapshot();
    TestReplica b = harness.start(B);
    harness.run(Duration.ofSeconds(1));
    a.partitioned = true;
    b.held = true;
    b.runUntil(() -> b.hasPending(ObjectRequest.Create.class, "log/"));
    a.append(1); // The leader writes slot 21 before the candidate can fence it.
    a.publish(21);
    List<RecordingProtocolOutput.StoreRequest> fencing = List.copyOf(b.out.storeRequests);
    b.out.storeRequests.clear();
    for (RecordingProtocolOutput.StoreRequest marker : fencing) {
      b.execute(marker);
    }
    b.runUntilIdle();
    // The candidate's update of the root manifest failed with 412.
    assertThat(harness.root().epoch()).isEqualTo(1);
    assertThat(harness.root().snapshot().slot()).isEqualTo(21);
    b.held = false;
    a.submit(); // This write fails, because the candidate has fenced its slot.
    harness.run(Duration.ofSeconds(9));
    assertThat(harness.root().epoch()).isGreaterThanOrEqualTo(2);
    assertThat(harness.root().endOf(1).end()).isEqualTo(22);
    assertThat(a.out.notCommitted).singleElement().matches(n -> n.fromSlot() == 22);
  }

  private static String trouble(TestReplica replica) {
    return replica.core.status().details().getOrDefault("trouble", "");
  }

  @Test
  void transfersABoundedNumberOfPartsInParallel() {
    TestReplica a = leaderWithTwoSnapshots();
    a.held = true;
    a.step(new Event.SnapshotSaved(TestSnapshots.after(harness.entry(1, 15), 640)));
    a.completeSnapshotIo();
    assertThat(a.out.storeRequests).hasSize(4);
    var first = a.out.storeRequests.removeFirst();
    a.held = false;
    a.completeSnapshotIo();
    assertThat(harness.root().snapshot().slot()).as("one part is outstanding").isEqualTo(10);
    a.execute(first);
    a.runUntilIdle();

    TestReplica b = harness.start(B);
    b.execute(b.takeRequest(ObjectRequest.Get.class, "root"));
    b.execute(b.takeRequest(ObjectRequest.Get.class, "/manifest"));
    assertThat(b.out.storeRequests).hasSize(4);
    for (int i = 0; i < 3; i++) {
      b.execute(b.out.storeRequests.removeLast());
    }
    assertThat(b.out.storeRequests).hasSize(1);
    assertThat(b.out.chunkWrites).isEmpty();
    // A corrupt response costs only one more read of that part.
    b.respond(b.out.storeRequests.removeFirst(), new ObjectResult.Found(new byte[9], "x"));
    b.completeSnapshotIo();
    assertThat(b.out.installs).extracting(SnapshotRef::slot).containsExactly(15L);
  }

  @Test
  void laggingFollowerPostponesSnapshotForOneSweepInterval() {
    TestReplica a = leaderWithTwoSnapshots();
    for (int second = 0; second < 610; second++) {
      a.step(new Event.Received(B, new S3Message.PushCredit(1, 0, 0)));
      harness.run(Duration.ofSeconds(1));
      a.publish(15);
      if (second < 590) {
        assertThat(harness.root().snapshot().slot()).isEqualTo(10);
      }
    }
    assertThat(harness.root().snapshot().slot()).isEqualTo(15);
  }

  @Test
  void stoppedFollowerPostponesNoSnapshot() {
    TestReplica a = leaderWithTwoSnapshots();
    a.step(new Event.Received(B, new S3Message.PushCredit(1, 0, 0)));
    harness.run(Duration.ofSeconds(2));
    a.publish(15);
    assertThat(harness.root().snapshot().slot()).isEqualTo(15);
  }

  @Test
  void leaderReportsMissingPartUntilItIsRestored() {
    TestReplica a = leaderWithTwoSnapshots();
    harness.run(Duration.ofSeconds(1));
    assertThat(trouble(a)).isEmpty();
    String key = harness.keys.part(harness.root().snapshot(), 2);
    byte[] bytes = harness.bucket.get(key);
    harness.bucket.remove(key);
    harness.run(Duration.ofMinutes(11));
    assertThat(trouble(a)).contains(key + " is missing");
    harness.bucket.put(key, bytes);
    harness.run(Duration.ofMinutes(2));
    assertThat(trouble(a)).isEmpty();
  }

  @Test
  void haltNamesTheMissingPartsOfBothSnapshots() {
    leaderWithTwoSnapshots();
    harness.running.clear();
    String newest = harness.keys.part(harness.root().snapshot(), 2);
    String previous = harness.keys.part(harness.root().previousSnapshot(), 1);
    harness.bucket.remove(newest);
    harness.bucket.remove(previous);
    TestReplica b = harness.start(B);
    for (int i = 0; i < 100 && b.out.halts.isEmpty(); i++) {
      harness.run(Duration.ofMillis(200));
      b.completeSnapshotIo();
    }
    assertThat(b.out.halts.toString()).contains(newest, previous);
  }
}
