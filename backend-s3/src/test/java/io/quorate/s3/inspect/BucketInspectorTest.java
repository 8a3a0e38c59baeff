// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.node.plugin.SharedLog.Inspection;
import io.quorate.s3.StubObjectStore;
import io.quorate.s3.folder.DirectoryObjectStore;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.LeaderId;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.layout.SnapshotPartCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
  private static final long TIMEOUT_NANOS = 10_000_000_000L;
  private static final byte[] STATE = "state of the machine".getBytes(StandardCharsets.UTF_8);

  @TempDir private Path directory;
  private DirectoryObjectStore store;
  private ChainHash last = ChainHash.ROOT;

  @BeforeEach
  void createGroup() throws IOException, NoSuchAlgorithmException {
    store = DirectoryObjectStore.open(directory);
    LeaderId leader = new LeaderId(NodeId.of("n1"), WRITER);
    RootManifest root = RootManifest.initial(NAME, GROUP, new UUID(0, 1), 1, leader, 0, 1);
    SnapshotLocation location = null;
    for (long slot = 1; slot <= 4; slot++) {
      writeEntry(1, slot, NOW - 2 * HOUR_NANOS);
      if (slot == 3) {
        location = writeSnapshot();
      }
    }
    writeFenceMarker(1, 5);
    root = root.withSnapshot(new UUID(0, 2), Objects.requireNonNull(location), 0);
    root = root.withNewLeader(new UUID(0, 3), leader, 5, last, 0, 1);
    put(KEYS.root(), root.encode());
    for (long slot = 5; slot <= 8; slot++) {
      writeEntry(2, slot, NOW - 1);
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  private ObjectResult call(ObjectRequest request) {
    CompletableFuture<ObjectResult> response = new CompletableFuture<>();
    store.submit(request, TIMEOUT_NANOS, response::complete);
    return response.join();
  }

  private void put(String key, byte[] bytes) {
    assertThat(call(new ObjectRequest.Put(key, bytes))).isInstanceOf(ObjectResult.Stored.class);
  }

  private void delete(String key) {
    assertThat(call(new ObjectRequest.Delete(key))).isInstanceOf(ObjectResult.Deleted.class);
  }

  private void corrupt(String key) {
    ObjectResult found = call(new ObjectRequest.Get(key, null));
    assertThat(found).isInstanceOf(ObjectResult.Found.class);
    byte[] bytes = ((ObjectResult.Found) found).bytes().clone();
    bytes[bytes.length - 1] ^= 1;
    put(key, bytes);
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
    put(KEYS.slot(epoch, slot), new LogObject.Data(entry, WRITER).encode(GROUP));
  }

  private void writeFenceMarker(long epoch, long slot) {
    put(
        KEYS.slot(epoch, slot),
        new LogObject.FenceMarker(epoch, slot, WRITER, 1, LogObject.FenceReason.TAKEOVER, NOW - 1)
            .encode(GROUP));
  }

  private SnapshotLocation writeSnapshot() throws NoSuchAlgorithmException {
    byte[] sum = MessageDigest.getInstance("SHA-256").digest(STATE);
    SnapshotRef ref = new SnapshotRef("3-1-ab", 3, 1, last, 0, 1, new byte[0], STATE.length, sum);
    SnapshotManifest manifest = new SnapshotManifest(ref, STATE.length);
    SnapshotLocation location = manifest.location(77);
    put(KEYS.part(location, 0), SnapshotPartCodec.encode(GROUP, WRITER, location, 0, STATE));
    put(KEYS.manifest(location), manifest.encode(GROUP, WRITER));
    return location;
  }

  private Inspection inspect() throws IOException {
    return BucketInspector.inspect(store, "base", NAME, NOW);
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
    corrupt(KEYS.slot(1, 2));
    assertThat(inspect().damage())
        .singleElement()
        .satisfies(damage -> assertThat(damage).contains(KEYS.slot(1, 2), "checksum"));
  }

  @Test
  void detectsMissingSlotInFencedEpoch() throws IOException {
    delete(KEYS.slot(1, 3));
    assertThat(inspect().damage())
        .singleElement()
        .satisfies(damage -> assertThat(damage).contains(KEYS.slot(1, 3), "is missing"));
  }

  @Test
  void detectsMissingFenceMarker() throws IOException {
    delete(KEYS.slot(1, 5));
    assertThat(inspect().damage())
        .singleElement()
        .satisfies(damage -> assertThat(damage).contains("the fence marker at the end of epoch 1"));
  }

  @Test
  void detectsBrokenHashChain() throws IOException {
    last = new ChainHash(9, 9);
    writeEntry(2, 8, NOW);
    assertThat(inspect().damage())
        .singleElement()
        .satisfies(damage -> assertThat(damage).contains(KEYS.slot(2, 8), "does not link"));
  }

  @Test
  void toleratesOrphan() throws IOException {
    writeEntry(1, 7, NOW - 2 * HOUR_NANOS);
    Inspection report = inspect();
    assertThat(report.damage()).isEmpty();
    assertThat(report.notes()).singleElement().asString().startsWith("1 orphans: ");
  }

  @Test
  void toleratesGapOnlyWithinInFlightWindow() throws IOException {
    writeEntry(2, 10, NOW);
    Inspection inFlight = inspect();
    assertThat(inFlight.damage()).isEmpty();
    assertThat(inFlight.notes()).singleElement().asString().startsWith("1 objects after slot 9");
    writeEntry(2, 25, NOW);
    assertThat(inspect().damage())
        .singleElement()
        .satisfies(damage -> assertThat(damage).contains(KEYS.slot(2, 9), "is missing"));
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
          store.submit(request, timeoutNanos, listener);
        };
    Inspection report = BucketInspector.inspect(growing, "base", NAME, NOW);
    assertThat(report.damage()).isEmpty();
    assertThat(report.notes()).singleElement().asString().contains("after slot 8", "not verified");
  }

  @Test
  void detectsCommittedEntriesAfterTheEndOfAnEpoch() throws IOException {
    writeEntry(1, 30, NOW);
    writeEntry(1, 31, NOW);

    assertThat(inspect().damage())
        .singleElement()
        .asString()
        .contains("replaced a committed entry");
  }

  @Test
  void detectsGapThatWasFenced() throws IOException {
    writeFenceMarker(2, 9);
    writeEntry(2, 25, NOW);
    assertThat(inspect().damage()).singleElement().asString().contains(KEYS.slot(2, 9), "gap");
  }

  @Test
  void detectsCorruptSnapshotPart() throws IOException {
    SnapshotLocation location = Objects.requireNonNull(readRoot().snapshot());
    corrupt(KEYS.part(location, 0));
    assertThat(inspect().damage())
        .singleElement()
        .satisfies(damage -> assertThat(damage).contains("part-00000"));
  }

  @Test
  void reportsUnreferencedSnapshot() throws IOException {
    put(
        KEYS.snapshots() + new SnapshotLocation(2, 1, 5, last, 0, 1).directoryName() + "/manifest",
        STATE);
    Inspection report = inspect();
    assertThat(report.damage()).isEmpty();
    assertThat(report.notes())
        .singleElement()
        .asString()
        .startsWith("1 unreferenced snapshot objects");
  }

  @Test
  void detectsRootRollback() throws IOException {
    writeEntry(3, 9, NOW);
    assertThat(inspect().damage())
        .singleElement()
        .asString()
        .contains("The root manifest was rolled back");
  }

  @Test
  void detectsMissingRootUnlessPrefixIsEmpty() throws IOException {
    delete(KEYS.root());
    assertThat(inspect().damage()).singleElement().asString().contains(KEYS.root());
    Inspection nothing = BucketInspector.inspect(store, "elsewhere", NAME, NOW);
    assertThat(nothing.damage()).isEmpty();
    assertThat(nothing.notes()).singleElement().asString().startsWith("no objects under");
  }

  @Test
  void detectsCorruptRoot() throws IOException {
    corrupt(KEYS.root());
    assertThat(inspect().damage()).singleElement().asString().contains(KEYS.root());
  }

  private RootManifest readRoot() {
    ObjectResult found = call(new ObjectRequest.Get(KEYS.root(), null));
    try {
      return RootManifest.decode(KEYS.root(), NAME, ((ObjectResult.Found) found).bytes());
    } catch (CorruptObjectException e) {
      throw new AssertionError(e);
    }
  }
}
