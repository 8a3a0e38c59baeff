// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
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
          Files.writeString(
              tempDir.resolve("orders.conf"),
              """
              quorate {
                group = orders, backend = s3, data-dir = "%s"
                members { n1 = "127.0.0.1:%s" }
                s3 { bucket = orders, endpoint = "http://127.0.0.1:%s", credentials = none }
              }
              """
                  .formatted(tempDir.resolve("data"), FreePorts.nextPort(), store.getLocalPort()));
      try (ReplicaProcess replica = ReplicaProcess.start(config, "n1");
          Socket connection = store.accept()) {
        assertThat(connection.isConnected()).isTrue();
        replica.terminate();
        assertThat(replica.awaitExit()).as(replica.output()).isZero();
        assertThat(replica.out()).isEqualTo("n1 has stopped\n");
      }
    }
  }
}
