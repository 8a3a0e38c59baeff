// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.node.QuorateClient;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Shares replica processes among the tests of a class, and restarts those that were killed. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ResourceLock(MultiProcessCluster.CPU)
abstract class AbstractMultiProcessTest {
  Path workDir;
  @AutoClose MultiProcessCluster group;
  QuorateClient client;

  abstract MultiProcessCluster startGroup() throws IOException;

  /** Starts three S3 replicas that use a bucket of a local server. */
  final MultiProcessCluster startOnBucket(String bucket, String endpoint, String settings) {
    var s3 = MultiProcessCluster.of(workDir, "s3", 3, settings);
    s3.layout()
        .configure("s3 { store = bucket, prefix = prod, max-puts-per-second = 0 }")
        .set("s3.bucket", bucket)
        .set("s3.endpoint", endpoint);
    return s3.startAll();
  }

  @BeforeAll
  final void start(@TempDir Path directory) throws IOException {
    workDir = directory;
    group = startGroup();
    client = group.client();
  }

  @BeforeEach
  void ensureAllRunning() {
    group.startAll();
    group.awaitCaughtUp();
  }
}
