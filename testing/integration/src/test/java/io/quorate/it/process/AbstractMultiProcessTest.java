// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.node.QuorateClient;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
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
  MultiProcessCluster group;
  QuorateClient client;

  abstract MultiProcessCluster startGroup() throws IOException;

  @BeforeAll
  final void start(@TempDir Path directory) throws IOException {
    workDir = directory;
    group = startGroup();
    client = group.connect();
  }

  @AfterAll
  void stop() {
    if (client != null) {
      client.close();
    }
    if (group != null) {
      group.close();
    }
  }

  @BeforeEach
  void ensureAllRunning() {
    group.startMissing();
    group.awaitCaughtUp(client);
  }
}
