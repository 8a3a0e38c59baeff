// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.node.backup.BackupManifest;
import io.quorate.node.plugin.BackupStore;
import io.quorate.s3.backup.S3BackupStore;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.request.BlockingObjectStoreClient;
import io.quorate.s3.storage.S3ObjectStoreFactory;
import io.quorate.s3.storage.S3SharedLog;
import io.quorate.s3.storage.StoreLocation;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the bucket operations of a backend switch through the AWS SDK and the embedded server. */
@Tag("full")
final class RemoteLogOverHttpTest extends ServerTestBase {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final byte[] STATE = new byte[300_000];
  private final GroupIdentity group = GroupIdentity.of(42);
  private S3SharedLog shared;
  private RemoteLogManager log;

  @BeforeEach
  void open() throws IOException {
    start(S3Endpoint.Options.DIRECTORY_BUCKETS);
    var location =
        new StoreLocation.Bucket(EmbeddedS3Harness.access(endpoint), true, ProcessResources.SHARED);
    shared = new S3SharedLog(location, "p", 1 << 16, new S3ObjectStoreFactory(location, "p"));
    log = shared.remoteLog(GROUP).orElseThrow();
  }

  @Test
  void reusesALocationAfterRetiringItsLog() throws IOException {
    log.checkVacant();

    byte[] manifest = manifestOf(group);

    for (long epoch = 100; epoch <= 300; epoch += 200) {
      UUID id = new UUID(0, epoch);
      create(id, epoch);
      assertThat(log.id()).isEqualTo(id);
      assertThat(shared.inspect(GROUP, 0).damage()).isEmpty();

      assertThat(log.keepBackup(id, manifest, out -> out.write(STATE))).endsWith("/backup/" + id);
      log.retire(id, "raft", GroupIdentity.UNKNOWN);
      assertThat(log.keepBackup(id, manifest, out -> out.write(STATE))).isNull();
      assertThat(log.id()).isNull();
      assertThat(shared.occupant(GROUP)).contains("switched to the raft backend");
    }

    ObjectKeys keys = new ObjectKeys("p", GROUP);
    assertThat(BlockingObjectStoreClient.forInspection(store()).list(keys.backups() + "/"))
        .hasSize(4);
    assertThat(store().wallNanos()).as("the time in the Date header").isPresent();
    log.destroy(new UUID(0, 300), group);
    assertThat(BlockingObjectStoreClient.forInspection(store()).list(keys.prefix()))
        .extracting(ObjectResult.Item::key)
        .filteredOn(key -> !key.startsWith(keys.probes()))
        .containsExactlyInAnyOrder(
            keys.root(),
            keys.retired(new UUID(0, 100)),
            keys.retired(new UUID(0, 300)),
            keys.slot(100, 101),
            keys.slot(300, 301));
  }

  @Test
  void destroyKeepsTheUploadOfALaterGroupAndTheBackupsOfAnOperator() throws IOException {
    UUID old = new UUID(0, 100);
    UUID later = new UUID(0, 300);
    create(old, 100);
    log.destroy(old, group);
    create(later, 300);

    String prefix = new ObjectKeys("p", GROUP).backups();

    try (var backups = new S3BackupStore(store(), "backups", prefix)) {
      try (BackupStore.Draft nightly = backups.create("nightly", manifestOf(group))) {
        nightly.content().write(STATE);
        nightly.publish();
      }
      for (UUID id : List.of(new UUID(0, 50), later)) {
        BlockingObjectStoreClient.forBackups(store())
            .put(prefix + "/" + id + "/" + id + "-000000", STATE);
      }

      log.destroy(old, group); // As for a member that was down the first time.
      assertThat(backups.list()).containsOnlyKeys("nightly", later.toString());
    }
  }

  private void create(UUID id, long epoch) throws IOException {
    byte[] sha256 = Checksums.sha256().digest(STATE);
    var snapshot =
        new SnapshotRef(
            "s", epoch, epoch - 1, ChainHash.ROOT, 9, 0, new byte[5000], STATE.length, sha256);
    log.create(id, epoch, List.of(NodeId.of("a")), snapshot, out -> out.write(STATE));
  }

  private static byte[] manifestOf(GroupIdentity group) {
    return new BackupManifest(
            "test",
            GROUP,
            "raft",
            Instant.EPOCH,
            1,
            1,
            9,
            0,
            "kv",
            1,
            STATE.length,
            new byte[32],
            group)
        .encode();
  }
}
