// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.samples.kv.KvResult.Item;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a single S3 replica whose bucket is a local directory, as in {@code
 * samples/conf/s3-1.conf}.
 */
@Tag("full")
class SingleS3ReplicaTest extends AbstractMultiProcessTest {
  @Override
  MultiProcessCluster startGroup() throws IOException {
    return MultiProcessCluster.start(
        workDir,
        List.of("n1"),
        "backend = s3, s3 { store = folder, folder = \"%s\" }"
            .formatted(workDir.resolve("bucket")));
  }

  @Test
  @Tag("slow")
  void acknowledgedWritesSurviveCrash() {
    FullCrashScenario.run(group, client, "a-");
  }

  @Test
  void recoversFromBucketAfterLosingDataDirectory() throws IOException {
    CliResult.run(group.loadCommand("b-", 500)).assertSucceeds();
    List<Item> before = KvTestUtils.scanAll(client, "b-", ReadConsistency.LINEARIZABLE);

    group.process("n1").kill().awaitExit();
    Files.move(group.data("n1"), workDir.resolve("lost"));
    group.startMissing();

    KvTestUtils.assertLoadedOnce(client, "b-", 500);
    assertThat(KvTestUtils.scanAll(client, "b-", ReadConsistency.LINEARIZABLE)).isEqualTo(before);
  }
}
