// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.S3Config;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.objectstore.Hold;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Tests races between reads, snapshots and deletes, as well as bucket rollbacks. */
public final class ReaderInterleavingsTest extends S3ScenarioTestBase {

  /**
   * A delayed write recreates a truncated slot. A lagging follower must still converge on the same
   * log.
   */
  @Test
  public void slowReaderToleratesRecreatedSlot() {
    start(3);
    SimNode slow = s.follower(2);
    final long n = nextSlot();
    isolateFromPeersAndStore(slow);
    Hold duplicate = bucket().hold(data().and(slot(n)), 1);
    // The first PUT is delayed, so the write succeeds when the leader retries it.
    s.await(s.client(1).put(1, 11));
    assertThat(duplicate.holds()).isTrue();
    truncateAbove(1, n + 4, 1);
    duplicate.release();
    assertThat(isData(1, n)).as("the slot was recreated").isTrue();
    assertThat(s.count("s3.late data below the watermark")).isEqualTo(1);
    s.heal();
    s.untilEqual();
    s.check();
  }

  private void isolateFromPeersAndStore(SimNode node) {
    s.isolate(node);
    s.happens("store-cut " + node.id());
  }

  /**
   * A deposed leader's delayed snapshot publication fails, and the uploaded objects are garbage
   * collected.
   */
  @Test
  public void delayedSnapshotOfDeposedLeaderIsDiscarded() {
    S3Config sweeping =
        config().with(new S3Config.Snapshots(1_000_000, 2_000, 2, Duration.ofMillis(700)));
    SimNode old = start(3, sweeping);
    s.puts(1, 4, 10);
    Hold late = bucket().hold(snapshotUpdate().and(sentBy(old)), 100);
    triggerSnapshot();
    s.until(late::holds, TIMEOUT, "the snapshot's root update is in flight");
    final long slot = nextSlot() - 1;
    s.pause(old);
    awaitNewLeader(old);
    late.release();
    assertThat(snapshotSlot()).isZero();
    s.resume(old);
    s.puts(2, 4, 10);
    publishSnapshot();
    s.until(() -> !hasSnapshot(slot), TIMEOUT, "the old leader's snapshot is deleted");
    s.check();
  }

  private boolean hasSnapshot(long slot) {
    String prefix = keys().snapshots() + String.format("%016x-", slot);
    return bucket().objects().keySet().stream().anyMatch(key -> key.startsWith(prefix));
  }

  /**
   * A takeover fails because the leader concurrently publishes a snapshot. The next takeover finds
   * the fence markers that the failed one wrote.
   */
  @Test
  public void snapshotCasBeforeTakeoverCas() {
    start(3);
    SimNode candidate = s.follower(1);
    s.puts(1, 4, 10);
    final long n = nextSlot();
    Hold claim = bucket().hold(takeoverUpdate().and(sentBy(candidate)), 1);
    s.isolate(candidate);
    s.until(claim::holds, TIMEOUT, "the candidate sends its root update");
    publishSnapshot();
    claim.release();
    assertThat(s.count("s3.root replacement lost")).isPositive();
    s.until(() -> root().epoch() > 1, TIMEOUT, "a second takeover succeeds");
    assertThat(endOf(1)).isEqualTo(n);
    s.await(s.client(1).put(1, 11));
    s.check();
  }

  /**
   * Publishing a snapshot fails because another replica concurrently takes over. The old leader
   * must then step down.
   */
  @Test
  public void snapshotCasAfterTakeoverCas() {
    SimNode old = start(3);
    s.puts(1, 4, 10);
    Hold publication = bucket().hold(snapshotUpdate().and(sentBy(old)), 100);
    triggerSnapshot();
    s.until(publication::holds, TIMEOUT, "the leader publishes a snapshot");
    s.isolate(old);
    awaitNewLeader(old);
    publication.release();
    assertThat(snapshotSlot()).isZero();
    s.until(() -> !old.isLeader(), TIMEOUT, "the old leader steps down");
    s.check();
  }

  private void pinClient(String client, SimNode only) {
    for (SimNode node : s.cluster().nodes()) {
      if (node != only) {
        s.happens("cut-client " + client + " " + node.id());
      }
    }
  }

  /** A late confirmation of an old write must not renew the leader's lease. */
  @Test
  public void lateWriteConfirmationDoesNotRenewLease() {
    SimNode old = start(3, configWithLease(Duration.ofSeconds(1)));
    // Send a request first so that the client discovers the leader.
    s.await(s.client(3).put(3, 10));
    final long n = nextSlot();
    Hold writes = bucket().hold(data().and(sentBy(old)), 1_000);
    Hold reads =
        bucket().hold(sentBy(old).and(r -> r.request() instanceof ObjectRequest.Get), 1_000);
    final Pending first = writeUntilHeld(writes);
    writes.releaseSilently();
    s.isolate(old);
    s.happens("cut-client c2 " + old.id());
    pinClient("c3", old);
    awaitNewLeader(old);
    assertThat(isData(1, n)).isTrue();
    s.await(s.client(2).put(1, 12));
    s.until(
        () -> reads.caught().stream().anyMatch(slot(n).and(r -> !r.answered())),
        TIMEOUT,
        "the old leader reads back its slot");
    reads.release(slot(n)); // The old leader's write is confirmed long after the takeover.
    for (int i = 0; i < 50; i++) {
      s.client(3).get(1, new ReadConsistency.Lease());
      s.run(Duration.ofMillis(10));
    }
    reads.release();
    s.heal();
    s.await(first);
    s.check();
  }

  /**
   * A follower serves an entry to a client before the leader knows that the entry is durable. Later
   * leader reads must see it too.
   */
  @Test
  public void leaderReadSeesEntryServedByFollower() {
    readFromFollowerThenLeader(ReadConsistency.LINEARIZABLE);
  }

  /**
   * A bounded-staleness read on the leader must see an entry that a follower served to a client,
   * once the staleness bound has elapsed.
   */
  @Test
  public void boundedReadSeesEntryServedByFollower() {
    readFromFollowerThenLeader(ReadConsistency.bounded(Duration.ofMillis(60)));
  }

  private void readFromFollowerThenLeader(ReadConsistency consistency) {
    S3Config barrier =
        config().with(new S3Config.Reads(Duration.ZERO, 0.01, S3Config.ReadBarrier.SENT));
    SimNode leader = start(3, barrier);
    pinClient("c1", leader);
    // Send a request first so that the client discovers the leader.
    s.await(s.client(1).get(1, consistency));
    final long n = nextSlot();
    Hold write = bucket().hold(data().and(sentBy(leader)), 1);
    Hold readBack = bucket().hold(sentBy(leader).and(slot(n)).and(r -> !r.mutates()), 1_000);
    final Pending first = writeUntilHeld(write);
    write.releaseSilently();
    Pending shown = null;
    for (int i = 0; i < 40 && (shown == null || !shown.isDone() || shown.value() != 11); i++) {
      shown = s.client(2 + i % 6).get(1, new ReadConsistency.Bounded(Duration.ofMillis(60)));
      s.run(Duration.ofMillis(50));
    }
    assertThat(shown.value()).as("a follower read the write from the bucket").isEqualTo(11);
    assertThat(leader.commitSlot()).isLessThan(n);
    s.run(Duration.ofMillis(200));
    Pending read = s.client(1).get(1, consistency);
    s.run(Duration.ofMillis(500));
    assertThat(read.isDone()).as("the leader's read waits for slot n").isFalse();
    readBack.release();
    s.heal();
    s.await(first);
    s.await(read);
    assertThat(read.value()).isEqualTo(11);
    s.check();
  }

  /** Deletes that are delayed until after a takeover are harmless. */
  @Test
  public void toleratesDelayedDeletes() {
    SimNode old = start(3);
    s.puts(1, 6, 10);
    publishSnapshot();
    s.puts(1, 6, 10);
    Hold deletes = bucket().hold(deletesSlot(), 1_000);
    publishSnapshot();
    s.until(deletes::holds, TIMEOUT, "slots below the watermark are being deleted");
    s.crash(old);
    awaitNewLeader(old);
    s.restart(old);
    s.puts(2, 6, 10);
    publishSnapshot();
    deletes.release();
    s.puts(2, 2, 10);
    s.check();
  }

  /**
   * A follower that has received entries from epoch 2 must ignore an uncommitted entry from epoch 1
   * in the bucket.
   */
  @Test
  public void ignoresOrphanAfterPushFromNewEpoch() {
    start(3);
    s.run(Duration.ofMillis(200)); // Let the followers finish their first read of the log.
    SimNode old = s.leader();
    SimNode successor = s.follower(1);
    SimNode reader = s.follower(2);
    final long n = nextSlot();
    Hold lost = bucket().hold(data().and(sentBy(old)).and(slot(n)), 100);
    final Pending first = writeUntilHeld(lost);
    final Pending second = s.client(2).put(2, 12);
    s.until(() -> isData(1, n + 1), TIMEOUT, "the orphan is stored");
    // The partitioned successor takes over. The reader stays connected to the old leader but cannot
    // reach the bucket.
    Hold roots = bucket().hold(sentBy(reader).and(r -> r.key().equals(keys().root())), 1_000);
    s.happens("store-cut " + reader.id());
    s.partition(successor);
    bucket().hold(data().and(sentBy(successor)).and(slot(n + 1)), 1_000);
    awaitNewLeader(old);
    assertThat(s.leader()).isSameAs(successor);
    healLink(successor, reader);
    s.until(() -> reader.commitSlot() >= n, TIMEOUT, "the follower receives slot n of epoch 2");
    assertThat(reader.commitSlot()).isEqualTo(n);
    s.isolate(reader);
    Hold orphan = bucket().hold(sentBy(reader).and(slot(n + 1)), 1);
    bucket().faults().repair(reader.id());
    s.until(orphan::holds, TIMEOUT, "the follower reads the next slot using its stale root");
    assertThat(orphan.caught().getFirst().key()).isEqualTo(keys().slot(1, n + 1));
    orphan.release();
    s.run(Duration.ofMillis(100));
    assertThat(reader.commitSlot()).isEqualTo(n);
    roots.release();
    s.heal();
    s.await(first);
    s.await(second);
    s.check();
  }

  private void healLink(SimNode one, SimNode other) {
    s.cluster().network().link(one.id().value(), other.id().value()).repair();
    s.cluster().network().link(other.id().value(), one.id().value()).repair();
  }

  /**
   * If an operator restores an old version of the root manifest, all replicas halt with an error.
   */
  @Test
  public void haltsOnRootRollback() {
    start(3);
    String key = keys().root();
    byte[] backup = Arrays.copyOf(bucket().get(key), bucket().get(key).length);
    SimNode old = s.leader();
    s.crash(old);
    awaitNewLeader(old);
    s.restart(old);
    s.await(s.client(1).put(1, 11));
    s.untilEqual();
    s.run(Duration.ofSeconds(3));
    final byte[] newest = bucket().get(key);
    s.cluster().nodes().forEach(SimNode::expectHalt);
    bucket().plant(key, backup);
    s.until(() -> allHalted(), TIMEOUT, "all replicas reject the root");
    bucket().plant(key, newest);
    s.await(s.client(1).put(1, 12));
    s.check();
  }

  private boolean allHalted() {
    return s.cluster().nodes().stream().noneMatch(SimNode::isLive);
  }
}
