// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ChainHash;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests how takeovers and snapshots change the root manifest. */
final class RootManifestTest {
  private static final GroupId ORDERS = GroupId.of("orders");
  private static final LeaderId ONE = new LeaderId(NodeId.of("n1"), new UUID(1, 1));
  private static final LeaderId TWO = new LeaderId(NodeId.of("n2"), new UUID(2, 2));

  private long nonces;

  private UUID nonce() {
    return new UUID(99, ++nonces);
  }

  private static ChainHash hash(long slot) {
    return new ChainHash(slot, slot);
  }

  private static SnapshotLocation snapshotLocation(long slot, long epoch) {
    return new SnapshotLocation(slot, epoch, slot * 31, hash(slot), slot * 10, 1_000);
  }

  private RootManifest initialRoot() {
    return RootManifest.initial(ORDERS, new UUID(5, 5), nonce(), 1, ONE, 0, 100);
  }

  @Test
  void newGroupStartsAtSlotOneInEpochOne() {
    RootManifest root = initialRoot();
    assertThat(root.version()).isEqualTo(1);
    assertThat(root.epoch()).isEqualTo(1);
    assertThat(root.openSegment())
        .isEqualTo(new EpochSlotRange(1, 1, EpochSlotRange.OPEN, ChainHash.ROOT));
    assertThat(root.truncateSlot()).isEqualTo(1);
    assertThat(root.segmentOf(1_000)).isEqualTo(root.openSegment());
    assertThat(root.endOf(1)).isNull();
  }

  @Test
  void takeoverStartsNextEpochAtTheFenceMarker() {
    RootManifest before = initialRoot();
    RootManifest root = before.withNewLeader(nonce(), TWO, 7, hash(6), 5_000, 50);
    assertThat(root.version()).isEqualTo(2);
    assertThat(root.epoch()).isEqualTo(2);
    assertThat(root.leader()).isEqualTo(TWO);
    assertThat(root.segments())
        .containsExactly(
            new EpochSlotRange(1, 1, 7, ChainHash.ROOT),
            new EpochSlotRange(2, 7, EpochSlotRange.OPEN, hash(6)));
    assertThat(root.endOf(1)).isEqualTo(new FencedEpoch(1, 7, hash(6)));
    assertThat(root.segmentOf(6)).extracting(EpochSlotRange::epoch).isEqualTo(1L);
    assertThat(root.segmentOf(7)).extracting(EpochSlotRange::epoch).isEqualTo(2L);
    assertThat(root.leaseMillis()).isEqualTo(5_000);
    assertThat(root.timeFloorNanos()).as("time floor must not decrease").isEqualTo(100);
    assertThat(root.group()).isEqualTo(before.group());
    assertThat(root.sameAs(before)).isFalse();
  }

  @Test
  void emptyEpochHasHistoryButNoSegment() {
    RootManifest root =
        initialRoot()
            .withNewLeader(nonce(), TWO, 7, hash(6), 0, 0)
            .withNewLeader(nonce(), ONE, 7, hash(6), 0, 0);
    assertThat(root.segments()).extracting(EpochSlotRange::epoch).containsExactly(1L, 3L);
    assertThat(root.endOf(2)).isEqualTo(new FencedEpoch(2, 7, hash(6)));
    assertThat(root.openSegment().start()).isEqualTo(7);
  }

  @Test
  void firstEpochMayBeEmpty() {
    RootManifest root = initialRoot().withNewLeader(nonce(), TWO, 1, ChainHash.ROOT, 0, 0);
    assertThat(root.segments())
        .containsExactly(new EpochSlotRange(2, 1, EpochSlotRange.OPEN, ChainHash.ROOT));
  }

  @Test
  void rejectsFenceMarkerBeforeEpochStart() {
    RootManifest root = initialRoot().withNewLeader(nonce(), TWO, 7, hash(6), 0, 0);
    assertThatThrownBy(() -> root.withNewLeader(nonce(), ONE, 6, hash(5), 0, 0))
        .isInstanceOf(InvariantViolation.class);
  }

  @Test
  void historyEvictsOldestEpoch() {
    RootManifest root = initialRoot();
    for (int i = 0; i < RootManifest.HISTORY_MAX + 5; i++) {
      long end = root.openSegment().start() + 1;
      root = root.withNewLeader(nonce(), TWO, end, hash(end - 1), 0, 0);
    }
    assertThat(root.history()).hasSize(RootManifest.HISTORY_MAX);
    assertThat(root.endOf(5)).isNull();
    assertThat(root.endOf(6)).isNotNull();
  }

  @Test
  void firstSnapshotDoesNotAdvanceWatermark() {
    RootManifest root = initialRoot().withSnapshot(nonce(), snapshotLocation(50, 1), 10);
    assertThat(root.truncateSlot()).isEqualTo(1);
    assertThat(root.snapshot()).isEqualTo(snapshotLocation(50, 1));
    assertThat(root.previousSnapshot()).isNull();
  }

  @Test
  void watermarkRespectsPreviousSnapshotAndRetention() {
    RootManifest once = initialRoot().withSnapshot(nonce(), snapshotLocation(50, 1), 10);
    assertThat(once.withSnapshot(nonce(), snapshotLocation(90, 1), 10).truncateSlot())
        .isEqualTo(51);
    assertThat(once.withSnapshot(nonce(), snapshotLocation(90, 1), 70).truncateSlot())
        .isEqualTo(21);
    assertThat(once.withSnapshot(nonce(), snapshotLocation(90, 1), 500).truncateSlot())
        .as("watermark must not decrease")
        .isEqualTo(1);
    RootManifest twice = once.withSnapshot(nonce(), snapshotLocation(90, 1), 0);
    assertThat(twice.previousSnapshot()).isEqualTo(snapshotLocation(50, 1));
    assertThat(twice.version()).isEqualTo(3);
  }

  @Test
  void dropsSegmentsBelowWatermark() {
    RootManifest root =
        initialRoot()
            .withNewLeader(nonce(), TWO, 40, hash(39), 0, 0)
            .withNewLeader(nonce(), ONE, 60, hash(59), 0, 0)
            .withSnapshot(nonce(), snapshotLocation(70, 3), 0)
            .withSnapshot(nonce(), snapshotLocation(80, 3), 0);
    assertThat(root.truncateSlot()).isEqualTo(71);
    assertThat(root.segments()).extracting(EpochSlotRange::epoch).containsExactly(3L);
    assertThat(root.segmentOf(30)).isNull();
    assertThat(root.history()).hasSize(2);
  }

  @Test
  void rejectsOlderSnapshot() {
    RootManifest root = initialRoot().withSnapshot(nonce(), snapshotLocation(50, 1), 10);
    assertThatThrownBy(() -> root.withSnapshot(nonce(), snapshotLocation(50, 1), 10))
        .isInstanceOf(InvariantViolation.class);
  }

  @Test
  void rejectsInvalidRoots() {
    RootManifest root = initialRoot();
    assertThatThrownBy(() -> with(root, List.of(), root.history()))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(
            () -> with(root, List.of(new EpochSlotRange(1, 1, 5, ChainHash.ROOT)), root.history()))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(
            () -> with(root, root.segments(), List.of(new FencedEpoch(1, 5, ChainHash.ROOT))))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new EpochSlotRange(1, 7, 6, ChainHash.ROOT))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static RootManifest with(
      RootManifest root, List<EpochSlotRange> segments, List<FencedEpoch> history) {
    return new RootManifest(
        root.name(),
        root.group(),
        root.nonce(),
        root.version(),
        root.epoch(),
        root.leader(),
        segments,
        root.snapshot(),
        root.previousSnapshot(),
        root.truncateSlot(),
        history,
        root.leaseMillis(),
        root.timeFloorNanos(),
        root.state());
  }
}
