// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static io.quorate.it.backup.BackupSteps.append;
import static io.quorate.it.backup.BackupSteps.readWords;
import static io.quorate.it.backup.BackupSteps.wordListCluster;
import static io.quorate.sim.contract.Await.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.node.Backups;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.node.backup.BackupProgress;
import io.quorate.node.backup.DamagedBackup;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.aws.BucketConfig;
import io.quorate.s3.endpoint.S3Endpoint;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups to an S3 bucket through the AWS SDK. */
@Timeout(60)
@Tag("full")
class BucketBackupsTest {
  private static final String BACKUP_URI = "s3://backups/of/orders/monday";

  @TempDir private Path tempDir;

  @Test
  void bucketBackupIsAtomic() throws IOException {
    try (S3Endpoint endpoint = S3Endpoint.start(S3Endpoint.Options.DIRECTORY_BUCKETS);
        ObjectStore bucket =
            AwsObjectStore.open(
                BucketConfig.forEndpoint(endpoint.uri(), "backups")
                    .withKeys(new BucketConfig.AccessKeys("any", "any")))) {
      String settings =
          "backup { to = \"s3://backups/daily\", every = 1 d, s3 { endpoint = \"%s\", credentials = none } }"
              .formatted(endpoint.uri());
      LocalCluster old = wordListCluster(tempDir.resolve("old"), "raft", 1).configure(settings);
      Backups backups = Backups.configured(old.configFile(), Map.of());
      try (QuorateNode node = old.start("n1");
          QuorateClient client = old.connect()) {
        append(node, "kept");
        assertThatThrownBy(() ->
                backups.take(
                    client, BACKUP_URI, (done, total) -> Thread.currentThread().interrupt()))
            .isInstanceOf(InterruptedIOException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(keys(bucket, "of/")).isEmpty();
        assertThatThrownBy(() -> backups.describe(BACKUP_URI))
            .hasMessage("backup not found: " + BACKUP_URI);
        backups.take(client, BACKUP_URI, BackupProgress.NONE);
        assertThatThrownBy(() -> backups.take(client, BACKUP_URI, BackupProgress.NONE))
            .hasMessageStartingWith(BACKUP_URI + " already exists");
      }
      assertThat(backups.verify(BACKUP_URI, BackupProgress.NONE).group().value())
          .isEqualTo("orders");

      LocalCluster group = wordListCluster(tempDir.resolve("new"), "s3", 1).configure(settings);
      group.restore(BACKUP_URI);
      try (QuorateNode node = group.start("n1")) {
        assertThat(readWords(node)).isEqualTo("kept");
      }
      assertThatThrownBy(() -> group.restore(BACKUP_URI))
          .isInstanceOf(StartException.class)
          .hasMessageStartingWith("group orders already exists");

      List<String> parts =
          keys(bucket, "of/orders/monday/").stream()
              .filter(key -> !key.endsWith("manifest"))
              .toList();
      assertThat(parts).hasSize(1);
      call(bucket, new ObjectRequest.Delete(parts.getFirst()));
      assertThatThrownBy(() -> backups.verify(BACKUP_URI, BackupProgress.NONE))
          .isInstanceOf(DamagedBackup.class)
          .hasMessage(BACKUP_URI + " is damaged: part 1 of 1 is missing");
    }
  }

  private static List<String> keys(ObjectStore store, String prefix) {
    return ((ObjectResult.Listed) call(store, new ObjectRequest.List(prefix, null)))
        .items().stream().map(ObjectResult.Item::key).toList();
  }
}
