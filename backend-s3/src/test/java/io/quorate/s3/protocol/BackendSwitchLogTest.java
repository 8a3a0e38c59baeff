// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static io.quorate.s3.protocol.S3TestHarness.A;
import static io.quorate.s3.protocol.S3TestHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.EpochRuns;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.S3Config;
import io.quorate.s3.backup.S3RemoteLogManager;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.protocol.S3TestHarness.TestReplica;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how replicas behave when a backend switch creates, retires or replaces their log. */
final class BackendSwitchLogTest {
  private static final UUID LOG_ID = new UUID(1, 1);
  private static final long FLOOR = 2_000_000;
  private static final SnapshotRef SNAPSHOT = snapshotAtSwitch();

  private final S3TestHarness harness = new S3TestHarness(A, B);
  private final RemoteLogManager log =
      new S3RemoteLogManager(
          harness.bucket::open,
          harness.config.prefix(),
          S3TestHarness.GROUP,
          64,
          new SplittableRandom(99));

  @Test
  void firstMemberLeadsWithoutATimeoutOrADownload() throws IOException {
    create(LOG_ID);
    harness.bucket.executed.clear();

    TestReplica a = startFrom(A, SNAPSHOT);
    TestReplica b = startFrom(B, SNAPSHOT);

    assertThat(a.isLeader()).isTrue();
    assertThat(harness.root().epoch()).isEqualTo(FLOOR + 1);
    assertThat(b.committed()).isEqualTo(51);
    assertThat(harness.bucket.executed).noneMatch(request -> request.key().contains("/part-"));
  }

  @Test
  void replicaWithALaterSnapshotTakesOverWithoutADownload() throws IOException {
    create(LOG_ID);
    TestReplica a = startFrom(A, SNAPSHOT);
    a.append(1);
    harness.running.clear();

    TestReplica b = startFrom(B, TestSnapshots.after(a.out.proposed.getLast(), 100));
    harness.run(Duration.ofSeconds(5));

    assertThat(b.isLeader()).isTrue();
    assertThat(b.out.chunkWrites).isEmpty();
  }

  @Test
  void replicaWithASnapshotNeverCreatesAnEmptyGroup() {
    TestReplica a = startFrom(A, SNAPSHOT);
    harness.run(Duration.ofSeconds(20));

    assertThat(harness.bucket.keys()).isEmpty();
    assertThat(a.out.halts.getFirst()).contains("is missing, but this replica has a snapshot");
  }

  @Test
  void leaderDeletesAnAbandonedUploadOfTheFirstSnapshot() throws IOException {
    create(LOG_ID);
    List<String> referenced = harness.bucket.keys();
    String abandoned = harness.keys.part(new SnapshotManifest(SNAPSHOT, 64).location(7), 0);
    harness.bucket.put(abandoned, new byte[1]);

    startFrom(A, SNAPSHOT);
    harness.run(harness.config.snapshots().sweepInterval().plusSeconds(1));

    assertThat(harness.bucket.keys()).containsAll(referenced).doesNotContain(abandoned);
  }

  @Test
  void lastLeaderCommitsNothingAfterRetirement() throws IOException {
    TestReplica a = harness.startLeader();
    retire();

    a.submit();
    a.submit();
    harness.runUntilIdle();

    assertThat(a.committed()).isEqualTo(1);
    assertExcluded(a, "switched to the raft backend");
  }

  @Test
  void deposedLeaderStaysFencedAfterRetirement() throws IOException {
    TestReplica deposed = harness.startLeader();
    harness.startLeader();
    retire();

    deposed.submit();
    deposed.runUntilIdle();

    assertThat(deposed.committed()).isEqualTo(1);
    assertExcluded(deposed, "was retired");
  }

  @Test
  void replicaWithAnEmptyDiskWritesNothingToARetiredLog() throws IOException {
    harness.startLeader();
    retire();
    harness.bucket.executed.clear();

    TestReplica a = harness.start(A);
    harness.run(Duration.ofSeconds(10));

    assertExcluded(a, "was retired");
    assertThat(harness.bucket.executed).noneMatch(ObjectRequest::mutates);
  }

  @Test
  void staleLeaderDoesNotModifyALaterLog() throws IOException {
    TestReplica a = harness.startLeader();
    retire();
    create(LOG_ID);
    RootManifest created = harness.root();
    List<String> keys = harness.bucket.keys();

    a.submit();
    harness.run(Duration.ofSeconds(10));

    assertExcluded(a, "a backend switch has replaced the log");
    assertThat(harness.root()).isEqualTo(created);
    assertThat(harness.bucket.keys()).isEqualTo(keys);
  }

  @Test
  void snapshotIdentifiesAReplacedLogWithoutHardState() throws IOException {
    create(LOG_ID);
    retire();
    create(new UUID(2, 2));
    harness.bucket.executed.clear();

    assertExcluded(startFrom(A, SNAPSHOT), "a backend switch has replaced the log");
    assertThat(harness.bucket.executed).noneMatch(ObjectRequest::mutates);
  }

  @Test
  void switchedReplicaHaltsOnTheLogOfAnUnrelatedGroup() {
    harness.startLeader();

    TestReplica b = startFrom(B, SNAPSHOT);

    assertThat(b.out.exclusions).isEmpty();
    assertThat(b.out.halts.getFirst()).contains("belongs to another group");
  }

  @Test
  void rejectsProposalsAfterMissedSwitchUntilRestart() throws IOException {
    create(LOG_ID);
    TestReplica a = harness.start(A);
    a.completeSnapshotIo();

    assertThat(a.isLeader()).isTrue();
    assertThat(a.submit()).isEqualTo(-1);
    assertThat(startFrom(A, SNAPSHOT).submit()).isPositive();
  }

  @ParameterizedTest
  @EnumSource(S3Config.ReadBarrier.class)
  void leaderReadsWaitForASwitchThatAFollowerHasApplied(S3Config.ReadBarrier barrier) {
    var group =
        new S3TestHarness(
            S3TestHarness.CONFIG.with(new S3Config.Reads(Duration.ofSeconds(5), 0.01, barrier)),
            A,
            B);
    TestReplica a = group.startLeader();
    a.step(new Event.Submitted(new S3TestHarness.Batch(16, 1, true)));
    group.bucket.execute(a.takeRequest(ObjectRequest.Create.class, "/log/").request());
    TestReplica b = group.start(B);
    b.runUntilIdle();

    long linearizable = a.read(ReadConsistency.LINEARIZABLE);
    long lease = a.read(ReadConsistency.LEASE);
    a.runUntilIdle();

    assertThat(a.committed()).isEqualTo(1);
    assertThat(b.committed()).isEqualTo(2);
    assertThat(a.out.readSlots).containsEntry(linearizable, 2L).containsEntry(lease, 2L);
  }

  private static SnapshotRef snapshotAtSwitch() {
    Configuration members = Configuration.ofVoters(List.of(A, B));
    LogSeal seal =
        new LogSeal(
                1, LOG_ID, new BackendSpec("s3", ""), members, new BackendSpec("raft", ""), null)
            .appliedAt(50, 3);
    return new SnapshotRef(
        "s",
        50,
        3,
        new ChainHash(4, 5),
        70,
        0,
        seal.prependTo(members.encode()),
        100,
        new byte[32]);
  }

  private TestReplica startFrom(NodeId node, SnapshotRef snapshot) {
    LogBase base = snapshot.base();
    TestReplica replica =
        harness.start(
            node,
            new DurableState(
                null, base, new EpochRuns(base), List.of(), List.of(), snapshot, true));
    harness.runUntilIdle();
    return replica;
  }

  private void create(UUID id) throws IOException {
    log.create(id, FLOOR, List.of(A, B), SNAPSHOT, out -> out.write(new byte[100]));
  }

  private void retire() throws IOException {
    log.retire(harness.root().group(), "raft", GroupIdentity.UNKNOWN);
  }

  private static void assertExcluded(TestReplica replica, String reason) {
    assertThat(replica.out.exclusions).isNotEmpty().isEqualTo(replica.out.halts);
    assertThat(replica.out.exclusions.getFirst()).contains(reason);
  }
}
