// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.backup;

import static io.quorate.s3.layout.TestObjects.intact;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.node.backup.BackupManifest;
import io.quorate.node.backup.DamagedBackup;
import io.quorate.node.plugin.BackupStore;
import io.quorate.node.plugin.GroupSeed;
import io.quorate.s3.FakeBucket;
import io.quorate.s3.StubObjectStore;
import io.quorate.s3.layout.LeaderId;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.sim.memory.MemoryObjectStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests backup and restore cleanup when the store executes a request but the response is lost. */
public final class BackupCleanupTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final byte[] CONTENT = {1, 2, 3};
  private static final byte[] MANIFEST = {'m'};

  private final FakeBucket bucket = new FakeBucket(MemoryObjectStore.Bucket.directory());
  private final S3BackupStore backups = new S3BackupStore(bucket.open(), "s3://b", "");

  /**
   * Returns a store that executes all requests. For requests of the given type, it interrupts the
   * calling thread instead of responding.
   */
  private StubObjectStore interruptingStore(Class<? extends ObjectRequest> type) {
    ObjectStore store = bucket.open();
    return (request, timeoutNanos, listener) -> {
      ObjectStore.Listener interrupt = result -> Thread.currentThread().interrupt();
      store.submit(request, timeoutNanos, type.isInstance(request) ? interrupt : listener);
    };
  }

  @AfterEach
  void clearInterrupt() {
    var _ = Thread.interrupted();
  }

  private static void writeBackup(BackupStore to, String name) throws IOException {
    try (BackupStore.Draft draft = to.create(name, MANIFEST)) {
      draft.content().write(CONTENT);
      draft.publish();
    }
  }

  @Test
  public void backupInterruptedDuringManifestWriteKeepsItsParts() throws IOException {
    S3BackupStore faulty =
        new S3BackupStore(interruptingStore(ObjectRequest.Create.class), "s3://b", "");
    assertThatThrownBy(() -> writeBackup(faulty, "monday"))
        .isInstanceOf(InterruptedIOException.class);
    clearInterrupt();

    assertThat(backups.list()).containsEntry("monday", true);
    assertThat(bucket.keys()).as("manifest and part").hasSize(2);
    assertThat(backups.content("monday")).hasBinaryContent(CONTENT);
  }

  @Test
  void cleanupFailureDoesNotFailBackup() throws IOException {
    writeBackup(
        new S3BackupStore(interruptingStore(ObjectRequest.List.class), "s3://b", ""), "monday");
    clearInterrupt();

    assertThat(backups.content("monday")).hasBinaryContent(CONTENT);
  }

  @Test
  void losingWriterDeletesOnlyItsOwnParts() throws IOException {
    try (BackupStore.Draft late = backups.create("monday", MANIFEST)) {
      writeBackup(backups, "monday");
      late.content().write(9);
      assertThatThrownBy(late::publish)
          .hasMessageContaining("created concurrently by another writer");
    }

    assertThat(bucket.keys()).hasSize(2);
    assertThat(backups.content("monday")).hasBinaryContent(CONTENT);
  }

  @Test
  void deleteKeepsBackupsNestedUnderTheSameName() throws IOException {
    S3BackupStore nested = new S3BackupStore(bucket.open(), "s3://b/orders", "orders");
    writeBackup(nested, "monday");

    writeBackup(backups, "orders");
    backups.delete("orders");

    assertThat(nested.content("monday")).hasBinaryContent(CONTENT);
    assertThat(bucket.keys()).hasSize(2);
  }

  @Test
  void backupWithoutManifestIsIncomplete() throws IOException {
    bucket.put("monday/", new byte[0]); // The S3 console creates directory markers like this one.

    assertThat(backups.list()).containsEntry("monday", false);
  }

  @Test
  public void restoreInterruptedDuringRootWriteKeepsItsSnapshot() throws IOException {
    assertThatThrownBy(() -> restore(interruptingStore(ObjectRequest.Create.class)))
        .isInstanceOf(InterruptedIOException.class);

    assertThat(bucket.keys()).as("root, manifest and part").hasSize(3);
  }

  @Test
  void restoreKeepsItsSnapshotIfAReplicaTakesOverBeforeTheRetry() throws IOException {
    ObjectStore store = bucket.open();
    StubObjectStore retrying =
        (request, timeoutNanos, listener) -> {
          if (request instanceof ObjectRequest.Create) {
            store.submit(request, timeoutNanos, _ -> takeOver());
          }
          store.submit(request, timeoutNanos, listener);
        };

    restore(retrying);

    assertThat(bucket.keys()).as("root, manifest and part").hasSize(3);
  }

  @Test
  void restoreKeepsItsSnapshotIfTheRootIsBrieflyMissingAfterARetry() throws IOException {
    ObjectStore store = bucket.open();
    var hidesRoot = new AtomicBoolean();
    StubObjectStore retrying =
        (request, timeoutNanos, listener) -> {
          if (request instanceof ObjectRequest.Create) {
            store.submit(request, timeoutNanos, _ -> hidesRoot.set(true));
          }
          if (request instanceof ObjectRequest.Get && hidesRoot.getAndSet(false)) {
            store.submit(new ObjectRequest.Get("missing", null), timeoutNanos, listener);
          } else {
            store.submit(request, timeoutNanos, listener);
          }
        };

    assertThatThrownBy(() -> restore(retrying)).hasMessageContaining("Run the command again");

    assertThat(bucket.keys()).as("root, manifest and part").hasSize(3);
  }

  private static void restore(ObjectStore store) throws IOException {
    var draft = new SnapshotRef("s", 5, 1, ChainHash.ROOT, 9, 0, new byte[0], 0, new byte[0]);
    var seed = new GroupSeed(draft, 7, out -> out.write(CONTENT));
    new GroupRestorer(store, "", GROUP).createGroup(NodeId.of("n1"), seed, 1024);
  }

  private void takeOver() {
    String key = new ObjectKeys("", GROUP).root();
    RootManifest root = intact(() -> RootManifest.decode(key, GROUP, bucket.get(key)));
    var leader = new LeaderId(NodeId.of("n2"), new UUID(2, 2));
    bucket.put(key, root.withNewLeader(new UUID(3, 3), leader, 6, ChainHash.ROOT, 0, 0).encode());
  }

  @Test
  void emptyManifestObjectIsReportedAsDamage() throws IOException {
    bucket.put("monday/manifest", new byte[0]);
    byte[] manifest = Objects.requireNonNull(backups.manifest("monday"));

    assertThatThrownBy(() -> BackupManifest.decode("monday", manifest))
        .isInstanceOf(DamagedBackup.class)
        .hasMessageContaining("the manifest is empty");
  }
}
