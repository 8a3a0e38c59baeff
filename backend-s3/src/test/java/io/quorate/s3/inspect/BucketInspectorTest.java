// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.node.plugin.SharedLog.Inspection;
import io.quorate.s3.FakeBucket;
import io.quorate.s3.StubObjectStore;
import io.quorate.s3.layout.LeaderId;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPartCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Each test modifies and inspects a group that has epoch 1 (slots 1 to 4, fenced at 5), epoch 2
 * (slots 5 to 8, open) and a snapshot at slot 3.
 */
class BucketInspectorTest {
  private static final GroupId NAME = GroupId.of("orders");
  private static final UUID GROUP = new UUID(1, 2);
  private static final UUID WRITER = new UUID(3, 4);
  private static final ObjectKeys KEYS = new ObjectKeys("base", NAME);
  private static final long HOUR_NANOS = 3_600_000_000_000L;
  private static final long NOW = 100 * HOUR_NANOS;
  private static final byte[] STATE = "state of the machine".getBytes(StandardCharsets.UTF_8);

  private final FakeBucket bucket = new FakeBucket();
  private SnapshotLocation snapshot;
  private ChainHash last = ChainHash.ROOT;

  @BeforeEach
  void createGroup() {
    LeaderId leader = new LeaderId(NodeId.of("n1"), WRITER);
    RootManifest root = RootManifest.initial(NAME, GROUP, new UUID(0, 1), 1, leader, 0, 1);

    for (long slot = 1; slot <= 4; slot++) {
      writeEntry(1, slot, NOW - 2 * HOUR_NANOS);
      if (slot == 3) {
        snapshot = writeSnapshot();
      }
    }
    writeFenceMarker(1, 5);
    root = root.withSnapshot(new UUID(0, 2), snapshot, 0);
    root = root.withNewLeader(new UUID(0, 3), leader, 5, last, 0, 1);
    bucket.put(KEYS.root(), root.encode());
    for (long slot = 5; slot <= 8; slot++) {
      writeEntry(2, slot, NOW - 1);
    }
  }

  private void writeEntry(long epoch, long slot, long timeNanos) {
    Entry entry =
        Entry.control(
            EntryKind.TAKEOVER,
            slot,
            epoch,
            1,
            timeNanos,
            last,
            ("slot " + slot).getBytes(StandardCharsets.UTF_8));
    last = entry.hash();
    bucket.put(KEYS.slot(epoch, slot), new LogObject.Data(entry, WRITER).encode(GROUP));
  }

  private void writeFenceMarker(long epoch, long slot) {
    bucket.put(
        KEYS.slot(epoch, slot),
        new LogObject.FenceMarker(epoch, slot, WRITER, 1, LogObject.FenceReason.TAKEOVER, NOW - 1)
            .encode(GROUP));
  }

  private SnapshotLocation writeSnapshot() {
    byte[] sum = Checksums.sha256().digest(STATE);
    SnapshotRef ref = new SnapshotRef("3-1-ab", 3, 1, last, 0, 1, new byte[0], STATE.length, sum);
    SnapshotManifest manifest = new SnapshotManifest(ref, STATE.length);
    SnapshotLocation location = manifest.location(77);
    bucket.put(KEYS.part(location, 0), SnapshotPartCodec.encode(GROUP, WRITER, location, 0, STATE));
    bucket.put(KEYS.manifest(location), manifest.encode(GROUP, WRITER));
    return location;
  }

  private Inspection inspect() throws IOException {
    return BucketInspector.inspect(bucket.open(), "base", NAME, NOW);
  }

  @Test
  void describesIntactGroup() throws IOException {
    Inspection report = inspect();
    assertThat(report.damage()).isEmpty();
    assertThat(report.notes()).isEmpty();
    assertThat(report.facts())
        .contains(
            Map.entry("version", "3"),
            Map.entry("epoch", "2"),
            Map.entry("segment", "epoch 1 from slot 1, to slot 4"),
            Map.entry("segment", "epoch 2 from slot 5, open"),
            Map.entry("watermark", "slot 1"),
            Map.entry("last slot", "8"),
            Map.entry("seals", "1"),
            Map.entry("snapshot", "to slot 3, epoch 1, 20 bytes, complete"));
    // The count includes four entries and the fence marker.
    assertThat(report.createdLastHour()).isEqualTo(5);
  }

  @Test
  void detectsCorruptEntry() throws IOException {
    bucket.flipBit(KEYS.slot(1, 2), -1);
    assertDamage(KEYS.slot(1, 2), "checksum");
  }

  @Test
  void detectsMissingSlotInFencedEpoch() throws IOException {
    bucket.remove(KEYS.slot(1, 3));
    assertDamage(KEYS.slot(1, 3), "is missing");
  }

  @Test
  void detectsMissingFenceMarker() throws IOException {
    bucket.remove(KEYS.slot(1, 5));
    assertDamage("the fence marker at the end of epoch 1");
  }

  @Test
  void detectsBrokenHashChain() throws IOException {
    last = new ChainHash(9, 9);
    writeEntry(2, 8, NOW);
    assertDamage(KEYS.slot(2, 8), "does not link");
  }

  @Test
  void toleratesOrphan() throws IOException {
    writeEntry(1, 7, NOW - 2 * HOUR_NANOS);
    assertThat(onlyNote(inspect())).startsWith("1 orphans: ");
  }

  @Test
  void toleratesGapOnlyWithinInFlightWindow() throws IOException {
    writeEntry(2, 10, NOW);
    assertThat(onlyNote(inspect())).startsWith("1 objects after slot 9");
    writeEntry(2, 25, NOW);
    assertDamage(KEYS.slot(2, 9), "is missing");
  }

  @Test
  void toleratesLogGrowthDuringInspection() throws IOException {
    StubObjectStore growing =
        (request, timeoutNanos, listener) -> {
          // The leader appends entries after the log was scanned and before it is listed.
          if (request instanceof ObjectRequest.List && request.key().equals(KEYS.log())) {
            for (long slot = 9; slot <= 25; slot++) {
              writeEntry(2, slot, NOW);
            }
          }
          bucket.open().submit(request, timeoutNanos, listener);
        };
    assertThat(onlyNote(BucketInspector.inspect(growing, "base", NAME, NOW)))
        .contains("after slot 8", "not verified");
  }

  @Test
  void detectsCommittedEntriesAfterTheEndOfAnEpoch() throws IOException {
    writeEntry(1, 30, NOW);
    writeEntry(1, 31, NOW);

    assertDamage("replaced a committed entry");
  }

  @Test
  void detectsGapThatWasFenced() throws IOException {
    writeFenceMarker(2, 9);
    writeEntry(2, 25, NOW);
    assertDamage(KEYS.slot(2, 9), "gap");
  }

  @Test
  void detectsCorruptSnapshotPart() throws IOException {
    bucket.flipBit(KEYS.part(snapshot, 0), -1);
    assertDamage("part-00000");
  }

  @Test
  void reportsUnreferencedSnapshot() throws IOException {
    bucket.put(
        KEYS.snapshots() + new SnapshotLocation(2, 1, 5, last, 0, 1).directoryName() + "/manifest",
        STATE);
    assertThat(onlyNote(inspect())).startsWith("1 unreferenced snapshot objects");
  }

  @Test
  void detectsRootRollback() throws IOException {
    writeEntry(3, 9, NOW);
    assertDamage("The root manifest was rolled back");
  }

  @Test
  void detectsMissingRootUnlessPrefixIsEmpty() throws IOException {
    bucket.remove(KEYS.root());
    assertDamage(KEYS.root());
    assertThat(onlyNote(BucketInspector.inspect(bucket.open(), "elsewhere", NAME, NOW)))
        .startsWith("no objects under");
  }

  @Test
  void detectsCorruptRoot() throws IOException {
    bucket.flipBit(KEYS.root(), -1);
    assertDamage(KEYS.root());
  }

  private void assertDamage(String... parts) throws IOException {
    assertThat(inspect().damage()).singleElement().asString().contains(parts);
  }

  private static String onlyNote(Inspection report) {
    assertThat(report.damage()).isEmpty();
    assertThat(report.notes()).hasSize(1);
    return report.notes().getFirst();
  }
}
