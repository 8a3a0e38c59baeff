// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import static io.quorate.s3.layout.TestObjects.intact;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.node.plugin.GroupSeed;
import io.quorate.node.plugin.SharedLog.Inspection;
import io.quorate.s3.FakeBucket;
import io.quorate.s3.StubObjectStore;
import io.quorate.s3.inspect.BucketInspector;
import io.quorate.s3.layout.LogObject;
import io.quorate.s3.layout.MemberRegistration;
import io.quorate.s3.layout.ObjectHeader;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.request.WaitStrategy;
import io.quorate.sim.memory.MemoryObjectStore;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests log creation and retirement with a crash or a competing replica before each request. */
public final class S3RemoteLogManagerTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final ObjectKeys KEYS = new ObjectKeys("p", GROUP);
  private static final String UNREFERENCED =
      KEYS.snapshots() + "0000000000000003-0000000000000001-0000000000000009/";
  private static final NodeId NODE = NodeId.of("a");
  private static final UUID FIRST = new UUID(1, 1);
  private static final UUID SECOND = new UUID(2, 2);
  private static final byte[] STATE = new byte[2500];
  private static final int PART_BYTES = 1000;
  private static final int SNAPSHOT_OBJECTS = 4;
  private static final SnapshotRef SNAPSHOT =
      new SnapshotRef(
          "s",
          5,
          1,
          ChainHash.ROOT,
          9,
          0,
          new byte[70_000],
          STATE.length,
          Checksums.sha256().digest(STATE));

  private final FakeBucket bucket = new FakeBucket(MemoryObjectStore.Bucket.directory());
  private final SplittableRandom random = new SplittableRandom(1);
  private final RemoteLogManager log = intercepted(bucket::execute);

  static IntStream createRequests() {
    return IntStream.range(0, 6);
  }

  static IntStream retireRequests() {
    return IntStream.range(0, 17);
  }

  @Test
  void markerIsVisibleUntilItIsDeleted() throws IOException {
    log.writeMarker(FIRST);
    assertThat(log.hasMarker(FIRST)).isTrue();
    assertThat(log.hasMarker(SECOND)).isFalse();

    log.deleteMarker(FIRST);
    assertThat(bucket.keys()).isEmpty();
  }

  @Test
  public void destroyedSwitchCreatesNoLog() throws IOException {
    destroySwitch(log);
    create(log, FIRST, 100);
    assertThat(log.id()).as("the log of the destroyed group").isNull();

    createAndUse(SECOND, 2);
    destroySwitch(log);
    create(log, FIRST, 100);
    assertIntact(SECOND);
  }

  @ParameterizedTest
  @MethodSource("createRequests")
  void destroyDuringTheUploadLeavesNoState(int request) throws IOException {
    create(pausedAt(request, () -> destroySwitch(log)), FIRST, 100);

    assertThat(log.id()).isNull();
    assertThat(bucket.keys(KEYS.snapshots())).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("createRequests")
  void uploadDuringTheDestroyLeavesNoState(int request) throws IOException {
    destroySwitch(pausedAt(request, () -> create(log, FIRST, 100)));

    assertThat(log.id()).isNull();
    assertThat(bucket.keys(KEYS.snapshots())).isEmpty();
  }

  @Test
  void destroyDeletesDamagedObjects() throws IOException {
    createAndUse(FIRST, 100);
    byte[] damaged = "damaged".getBytes(StandardCharsets.UTF_8);
    bucket.keys(KEYS.snapshots()).forEach(key -> bucket.put(key, damaged));
    bucket.put(KEYS.slot(100, 6), damaged);

    log.destroy(FIRST, GroupIdentity.UNKNOWN);

    assertThat(bucket.has(KEYS.slot(100, 8))).as("the fence after the last entry").isTrue();
    assertOnlyRootsAndFenceMarkersRemain();
  }

  @Test
  void destroyIdentifiesASnapshotByAnyIntactObject() throws IOException {
    create(log, FIRST, 100);
    byte[] part = bucket.get(bucket.keys(KEYS.snapshots()).getLast());
    bucket.put(UNREFERENCED + ".foreign", new byte[0]);
    bucket.put(UNREFERENCED + "manifest", new byte[1]);
    bucket.put(UNREFERENCED + "part-00000", part);

    log.destroy(FIRST, GroupIdentity.UNKNOWN);

    assertThat(bucket.keys(KEYS.snapshots())).isEmpty();
  }

  @Test
  void destroyNamesASnapshotThatItCannotIdentify() throws IOException {
    create(log, FIRST, 100);
    bucket.put(UNREFERENCED + "part-00000", new byte[100]);

    log.retire(FIRST, "raft", GroupIdentity.UNKNOWN);
    assertThatThrownBy(() -> log.destroy(FIRST, GroupIdentity.UNKNOWN))
        .hasMessageContaining(UNREFERENCED);

    bucket.remove(UNREFERENCED + "part-00000");
    log.destroy(FIRST, GroupIdentity.UNKNOWN);
    assertThat(bucket.keys(KEYS.snapshots())).isEmpty();
  }

  @Test
  void tombstoneRecordsTheGroupId() throws IOException {
    create(log, FIRST, 100);
    assertThat(log.state().retiredBy()).isEqualTo(GroupIdentity.UNKNOWN);

    log.retire(FIRST, "raft", GroupIdentity.of(42));

    assertThat(log.state().retiredBy()).isEqualTo(GroupIdentity.of(42));
  }

  @Test
  void tombstoneOfRelease93c39806HasNoGroupId() throws IOException {
    String stored =
        """
        UXMzbwEBAAABAAAAAAAAAAEAAAAAAAAAAQAAAAAAAAACAAAAAAAAAMxLXr8O+tUM0S584bHFSKkAAAAAdgAAANNd
        cx/ti0GTBgAAAG9yZGVyc8xLXr8O+tUM0S584bHFSKkEAAAAcmFmdAEAAAABAAAAAAAAAAEAAAAAAAAAAAAAAAAA
        AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAgAAAA==
        """;
    bucket.put(KEYS.root(), Base64.getMimeDecoder().decode(stored));

    assertThat(log.state())
        .isEqualTo(new RemoteLogManager.LogState(FIRST, 1, true, GroupIdentity.UNKNOWN));
  }

  @Test
  void createsALogThatPassesInspection() throws IOException {
    log.checkVacant();
    assertThat(bucket.keys()).isEmpty();
    assertThat(log.id()).isNull();

    create(log, FIRST, 100);

    assertIntact(FIRST);
    assertThatThrownBy(log::checkVacant).hasMessageContaining("already has a log");
  }

  @ParameterizedTest
  @MethodSource("createRequests")
  void loserOfARaceDeletesItsUpload(int request) throws IOException {
    create(pausedAt(request, () -> create(log, FIRST, 100)), FIRST, 100);

    assertIntact(FIRST);
  }

  @ParameterizedTest
  @MethodSource("createRequests")
  void delayedCreatorDoesNotReviveARetiredLog(int request) throws IOException {
    RemoteLogManager delayed =
        pausedAt(
            request,
            () -> {
              create(log, FIRST, 100);
              log.retire(FIRST, "raft", GroupIdentity.UNKNOWN);
              create(log, SECOND, 300);
              log.retire(SECOND, "vsr", GroupIdentity.UNKNOWN);
            });

    create(delayed, FIRST, 100);

    assertThat(log.id()).isNull();
    assertThat(bucket.keys(KEYS.snapshots())).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("createRequests")
  void createCanBeRepeatedAfterACrash(int request) throws IOException {
    assertThatThrownBy(() -> create(failingFrom(request), FIRST, 100))
        .isInstanceOf(IOException.class);

    create(log, FIRST, 100);

    assertThat(log.id()).isEqualTo(FIRST);
    assertThat(inspect().damage()).isEmpty();
    log.retire(FIRST, "raft", GroupIdentity.UNKNOWN);
    assertThat(bucket.keys(KEYS.snapshots())).isEmpty();
  }

  @Test
  void toleratesRetriesOfRequestsThatSucceeded() throws IOException {
    RemoteLogManager retrying =
        intercepted(request -> {
          var _ = bucket.execute(request);
          return bucket.execute(request);
        });

    create(retrying, FIRST, 100);
    assertIntact(FIRST);
    retrying.retire(FIRST, "raft", GroupIdentity.UNKNOWN);
    create(retrying, SECOND, 300);
    assertIntact(SECOND);
  }

  @Test
  void truncatedContentCreatesNothing() throws IOException {
    assertThatThrownBy(
            () -> log.create(FIRST, 100, List.of(NODE), SNAPSHOT, out -> out.write(STATE, 0, 1500)))
        .hasMessageContaining("1500 bytes");

    assertThat(bucket.keys()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("retireRequests")
  void retireCanBeRepeatedAfterACrash(int request) throws IOException {
    createAndUse(FIRST, 100);
    assertThatThrownBy(() -> failingFrom(request).retire(FIRST, "raft", GroupIdentity.UNKNOWN))
        .isInstanceOf(IOException.class);

    log.retire(FIRST, "raft", GroupIdentity.UNKNOWN);

    assertThat(bucket.keys()).contains(KEYS.root(), KEYS.slot(100, 8));

    assertOnlyRootsAndFenceMarkersRemain();
  }

  @ParameterizedTest
  @MethodSource("retireRequests")
  void delayedRetireKeepsALaterLog(int request) throws IOException {
    createAndUse(FIRST, 100);
    RemoteLogManager delayed =
        pausedAt(
            request,
            () -> {
              log.retire(FIRST, "raft", GroupIdentity.UNKNOWN);
              createAndUse(SECOND, 300);
            });

    delayed.retire(FIRST, "raft", GroupIdentity.UNKNOWN);

    assertIntact(SECOND);
    assertThat(inspect().facts()).contains(Map.entry("last slot", "7"));
  }

  @Test
  public void retiresALogWhoseRootIsBrieflyMissing() throws IOException {
    createAndUse(FIRST, 100);
    byte[] root = bucket.get(KEYS.root());
    bucket.remove(KEYS.root());

    pausedAt(1, () -> bucket.put(KEYS.root(), root)).retire(FIRST, "raft", GroupIdentity.UNKNOWN);

    assertThat(bucket.keys(KEYS.snapshots())).as("the old snapshots").isEmpty();
  }

  @Test
  void neverModifiesTheLiveLogOfAnotherGroup() throws IOException {
    create(log, FIRST, 500);

    log.retire(SECOND, "raft", GroupIdentity.UNKNOWN);
    assertThatThrownBy(() -> create(log, SECOND, 100)).hasMessageContaining("another group");

    assertIntact(FIRST);
  }

  @Test
  void continuesAboveTheEpochsOfAnUnrelatedRetiredLog() throws IOException {
    createAndUse(FIRST, 500);
    log.retire(FIRST, "raft", GroupIdentity.UNKNOWN);

    log.checkVacant();
    create(log, SECOND, 100);

    assertIntact(SECOND);
    assertThat(inspect().facts()).contains(Map.entry("epoch", "501"));
  }

  @Test
  void checkRejectsAReadOnlyStore() {
    RemoteLogManager readOnly =
        intercepted(request ->
            request.mutates()
                ? new ObjectResult.Refused("access denied")
                : bucket.execute(request));

    assertThatThrownBy(readOnly::checkVacant).hasMessageContaining("access denied");
  }

  @Test
  void checkRejectsALogWithoutARoot() throws IOException {
    createAndUse(FIRST, 100);
    bucket.remove(KEYS.root());

    assertThatThrownBy(log::checkVacant).hasMessageContaining("root manifest is missing");
  }

  @Test
  void inspectAndRestoreExplainATombstone() throws IOException {
    createAndUse(FIRST, 100);
    log.retire(FIRST, "raft", GroupIdentity.UNKNOWN);
    GroupRestorer restorer = new GroupRestorer(bucket.open(), "p", GROUP);

    assertThat(inspect().damage()).isEmpty();
    assertThat(inspect().facts()).contains(Map.entry("successor", "raft"));
    assertThatThrownBy(() -> BucketInspector.readLog(bucket.open(), "p", GROUP, entry -> {}))
        .hasMessageContaining("switched to the raft backend");
    assertThat(restorer.existingGroupError())
        .endsWith("delete all objects under " + KEYS.prefix() + ", except for those in backup/");

    bucket.keys(KEYS.prefix()).forEach(bucket::remove);
    restorer.createGroup(NODE, new GroupSeed(SNAPSHOT, 7, out -> out.write(STATE)), PART_BYTES);
    assertIntact(Objects.requireNonNull(log.id()));
  }

  private static void create(RemoteLogManager target, UUID id, long epoch) throws IOException {
    target.create(id, epoch, List.of(NODE), SNAPSHOT, out -> out.write(STATE));
  }

  private static void destroySwitch(RemoteLogManager target) throws IOException {
    target.preventCreation(FIRST, GroupIdentity.UNKNOWN);
    target.destroy(FIRST, GroupIdentity.UNKNOWN);
  }

  /** Creates a log with two entries and a registration. */
  private void createAndUse(UUID id, long epoch) throws IOException {
    create(log, id, epoch);
    ChainHash parent = SNAPSHOT.hash();
    for (long slot = 6; slot <= 7; slot++) {
      Entry entry = Entry.control(EntryKind.TAKEOVER, slot, epoch, 10, slot, parent, new byte[0]);
      bucket.put(KEYS.slot(epoch, slot), new LogObject.Data(entry, id).encode(id));
      parent = entry.hash();
    }
    bucket.put(KEYS.node(NODE), new MemberRegistration(NODE, "a:1", id).encode(id));
  }

  private void assertIntact(UUID id) throws IOException {
    assertThat(log.id()).isEqualTo(id);
    assertThat(inspect().damage()).isEmpty();
    assertThat(bucket.keys(KEYS.snapshots())).hasSize(SNAPSHOT_OBJECTS);
  }

  private Inspection inspect() throws IOException {
    return BucketInspector.inspect(bucket.open(), "p", GROUP, 0);
  }

  private void assertOnlyRootsAndFenceMarkersRemain() {
    assertThat(bucket.keys())
        .map(key -> intact(() -> ObjectHeader.decode(key, bucket.get(key))).kind())
        .containsOnly(ObjectHeader.ObjectType.ROOT, ObjectHeader.ObjectType.FENCE_MARKER);
  }

  /**
   * Returns a log manager that simulates a race by running {@code otherReplica} just before it
   * sends the request with the given number.
   */
  private RemoteLogManager pausedAt(int number, Closeable otherReplica) {
    AtomicInteger requests = new AtomicInteger();
    return intercepted(request -> {
      if (requests.getAndIncrement() == number) {
        try {
          otherReplica.close();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      return bucket.execute(request);
    });
  }

  private RemoteLogManager failingFrom(int number) {
    AtomicInteger requests = new AtomicInteger();
    return intercepted(request ->
        requests.getAndIncrement() < number
            ? bucket.execute(request)
            : new ObjectResult.Refused("crashed"));
  }

  private RemoteLogManager intercepted(Function<ObjectRequest, ObjectResult> handler) {
    ObjectStore store = StubObjectStore.answering(handler);
    return new S3RemoteLogManager(new WithoutPauses(store), "p", GROUP, PART_BYTES, random);
  }

  private record WithoutPauses(ObjectStore open)
      implements S3RemoteLogManager.StoreProvider, WaitStrategy {
    @Override
    public WaitStrategy waitStrategy() {
      return this;
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration timeout) {
      return future.join();
    }

    @Override
    public void join(CompletableFuture<?> future) {
      future.join();
    }

    @Override
    public void sleep(Duration duration) {}

    @Override
    public long nanoTime() {
      return 0;
    }
  }
}
