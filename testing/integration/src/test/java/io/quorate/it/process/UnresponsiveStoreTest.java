// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests shutdown while the object store accepts connections but never responds. */
@Timeout(120)
@Tag("full")
class UnresponsiveStoreTest {
  @TempDir private static Path tempDir;

  @Test
  void replicaExitsOnSigtermWhileStoreHangs() throws IOException {
    try (ServerSocket store = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      Path config =
          new LocalCluster(tempDir, "s3", 1)
              .withBucket("http://127.0.0.1:" + store.getLocalPort())
              .configFile();
      try (TestProcess replica = QuorateJvm.serve(config, "n1").start();
          Socket connection = store.accept()) {
        assertThat(connection.isConnected()).isTrue();
        replica.terminate().awaitSuccess();
        assertThat(replica.out()).isEqualTo("n1 has stopped\n");
      }
    }
  }
}
