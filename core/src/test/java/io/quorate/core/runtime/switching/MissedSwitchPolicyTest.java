// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import static io.quorate.core.runtime.switching.MissedSwitchPolicy.Decision.FOLLOW_PEER;
import static io.quorate.core.runtime.switching.MissedSwitchPolicy.Decision.IGNORE_PEER;
import static io.quorate.core.runtime.switching.MissedSwitchPolicy.Decision.READ_BUCKET;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.port.RemoteLogManager.LogState;
import io.quorate.core.runtime.switching.MissedSwitchPolicy.Bucket;
import io.quorate.core.runtime.switching.MissedSwitchPolicy.Decision;
import io.quorate.core.runtime.switching.MissedSwitchPolicy.Evidence;
import io.quorate.core.runtime.switching.MissedSwitchPolicy.Local;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MissedSwitchPolicyTest {
  // The log that the peer's seal ended, the log that it started, and any other log.
  private static final UUID ENDED = new UUID(0, 1);
  private static final UUID STARTED = new UUID(0, 2);
  private static final UUID OTHER = new UUID(0, 3);

  private static final long FLOOR = 5_000_000;
  private static final long EARLIER = FLOOR - 1;
  private static final long LATER = FLOOR + 1;
  private static final long RESTORED = 1_700_000_000_000_000L;

  private static final GroupIdentity PARENT = GroupIdentity.of(100);
  private static final GroupHistory HISTORY = GroupHistory.of(PARENT).child(GroupIdentity.of(200));

  private static final Local EMPTY = new Local(0, false, null, 0, false, false);
  private static final Local HALTED = new Local(0, false, null, 0, true, false);
  private static final Bucket NOT_READ = new Bucket.NotRead();
  private static final Bucket UNREADABLE = new Bucket.Unreadable("timed out");

  @Test
  void diskDecidesFirst() {
    check(new Local(0, true, null, EARLIER, false, true), NOT_READ, 1, FOLLOW_PEER);
    check(new Local(0, true, null, RESTORED, false, true), NOT_READ, 1, IGNORE_PEER);
    check(withSnapshot(0, ENDED, EARLIER), NOT_READ, 1, FOLLOW_PEER);
    check(withSnapshot(0, OTHER, EARLIER), NOT_READ, 1, IGNORE_PEER);
    check(withSnapshot(1, OTHER, EARLIER), NOT_READ, 2, IGNORE_PEER);
    check(withSnapshot(0, OTHER, EARLIER), NOT_READ, 2, FOLLOW_PEER);
    check(withSnapshot(0, OTHER, RESTORED), NOT_READ, 2, IGNORE_PEER);
    check(hasRead(ENDED, EARLIER), NOT_READ, 2, FOLLOW_PEER);
    check(hasRead(STARTED, LATER), NOT_READ, 1, FOLLOW_PEER);
    check(hasRead(OTHER, EARLIER), NOT_READ, 1, IGNORE_PEER);
    check(hasRead(OTHER, EARLIER), NOT_READ, 2, READ_BUCKET);
    check(EMPTY, NOT_READ, 1, READ_BUCKET);
    check(HALTED, NOT_READ, 1, READ_BUCKET);
  }

  @Test
  void snapshotWithoutAGroupIdDoesNotOverruleALiveLog() {
    var local = new Local(0, true, LogState.live(OTHER, EARLIER), EARLIER, false, false);
    check(local, NOT_READ, 2, READ_BUCKET);
    check(local, live(OTHER), 2, IGNORE_PEER);
    check(local, retired(OTHER, EARLIER), 2, FOLLOW_PEER);
    check(local, UNREADABLE, 2, FOLLOW_PEER);
  }

  @Test
  void readableBucketOverrulesAQuorum() {
    check(EMPTY, new Bucket.Empty(), 1, FOLLOW_PEER);
    check(EMPTY, live(ENDED), 1, FOLLOW_PEER);
    check(EMPTY, live(STARTED), 1, FOLLOW_PEER);
    check(EMPTY, live(OTHER), 2, IGNORE_PEER);
    check(HALTED, live(OTHER), 1, IGNORE_PEER);
    check(HALTED, retired(ENDED, EARLIER), 1, FOLLOW_PEER);
    check(HALTED, retired(ENDED, LATER), 1, FOLLOW_PEER);
    check(HALTED, retired(OTHER, EARLIER), 1, IGNORE_PEER);
    check(HALTED, retired(OTHER, EARLIER), 2, FOLLOW_PEER);
    check(HALTED, retired(OTHER, LATER), 2, IGNORE_PEER);
    check(hasRead(OTHER, EARLIER), retired(OTHER, LATER), 2, FOLLOW_PEER);
  }

  @Test
  void groupIdInATombstoneOverrulesEpochs() {
    check(HALTED, retiredBy(HISTORY.id()), 2, FOLLOW_PEER);
    check(HALTED, retiredBy(PARENT), 2, FOLLOW_PEER);
    check(HALTED, retiredBy(GroupIdentity.of(300)), 2, IGNORE_PEER);
    check(hasRead(OTHER, EARLIER), retiredBy(GroupIdentity.of(300)), 2, IGNORE_PEER);
  }

  @Test
  void tombstoneOfAGroupThatReusedTheLocationIsNoObstacle() {
    check(hasRead(new UUID(0, 4), EARLIER), retiredBy(GroupIdentity.of(300)), 2, FOLLOW_PEER);
  }

  @Test
  void quorumDecidesIfTheBucketHasNoStateToOffer() {
    check(EMPTY, UNREADABLE, 1, IGNORE_PEER, FOLLOW_PEER);
    check(hasRead(OTHER, LATER), UNREADABLE, 2, IGNORE_PEER, FOLLOW_PEER);
    check(hasRead(OTHER, EARLIER), UNREADABLE, 2, FOLLOW_PEER);
    check(HALTED, live(OTHER), 2, IGNORE_PEER, FOLLOW_PEER);
  }

  private static void check(Local local, Bucket bucket, int peerGeneration, Decision always) {
    check(local, bucket, peerGeneration, always, always);
  }

  private static void check(
      Local local, Bucket bucket, int peerGeneration, Decision unconfirmed, Decision confirmed) {
    var spec = new BackendSpec("s3", "");
    var seal =
        new LogSeal(
            peerGeneration,
            STARTED,
            spec,
            Configuration.UNKNOWN,
            spec,
            ENDED,
            10,
            FLOOR,
            0,
            new TreeMap<>(),
            new TreeSet<>());
    assertThat(
            MissedSwitchPolicy.decide(
                local, bucket, seal, HISTORY, new Evidence(false, false, false)))
        .isEqualTo(unconfirmed);
    assertThat(
            MissedSwitchPolicy.decide(
                local, bucket, seal, HISTORY, new Evidence(false, false, true)))
        .isEqualTo(confirmed);
    assertThat(
            MissedSwitchPolicy.decide(local, bucket, seal, HISTORY, new Evidence(true, true, true)))
        .isEqualTo(confirmed);
    assertThat(
            MissedSwitchPolicy.decide(
                local, bucket, seal, HISTORY, new Evidence(true, false, true)))
        .isEqualTo(confirmed == FOLLOW_PEER ? Decision.WAIT_FOR_QUORUM : confirmed);
  }

  private static Local withSnapshot(int generation, UUID log, long epoch) {
    return new Local(generation, true, LogState.live(log, epoch), epoch, false, true);
  }

  private static Local hasRead(UUID log, long epoch) {
    return new Local(0, false, LogState.live(log, epoch), epoch, false, false);
  }

  private static Bucket live(UUID log) {
    return new Bucket.Holds(LogState.live(log, EARLIER));
  }

  private static Bucket retired(UUID log, long epoch) {
    return new Bucket.Holds(new LogState(log, epoch, true, GroupIdentity.UNKNOWN));
  }

  private static Bucket retiredBy(GroupIdentity group) {
    return new Bucket.Holds(new LogState(OTHER, EARLIER, true, group));
  }
}
