// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts a replica whose advertised host name does not resolve to this machine. */
@Tag("full")
@Timeout(300)
final class ListenAddressTest {
  private final int port = FreePorts.nextPort();
  @TempDir private Path directory;
  private HostsFile dns;

  @BeforeEach
  void createHostsFile() throws IOException {
    dns = new HostsFile(directory);
  }

  private TestProcess serve(String settings) throws IOException {
    Files.writeString(
        directory.resolve("quorate.conf"),
        """
        quorate {
          group = orders
          backend = raft
          bootstrap = auto
          members.n1 = "n1.test:%s"
          %s
        }
        """
            .formatted(port, settings));
    return dns.start("n1", List.of("serve", "--config=quorate.conf", "--node=n1"));
  }

  private static void assertListens(TestProcess replica, int port) throws IOException {
    assertThat(replica.awaitLine("n1 is ready")).contains("n1.test:");
    try (Socket socket = new Socket("127.0.0.1", port)) {
      assertThat(socket.isConnected()).isTrue();
    }
  }

  @Test
  void waitsWhileItsRecordIsMissingOrStale() throws IOException {
    try (TestProcess replica = serve("insecure = true")) {
      Await.until(
          () -> replica.err().contains("the host name cannot be resolved"), replica::output);
      // No traffic is sent to this address. The replica only tries to bind to it.
      dns.put("n1.test", "192.0.2.1");
      Await.until(() -> replica.err().contains("resolves to 192.0.2.1"), replica::output);
      dns.put("n1.test", "127.0.0.1");

      assertListens(replica, port);
    }
  }

  @Test
  void exitsAfterTheResolveTimeout() throws IOException {
    try (TestProcess replica = serve("insecure = true, grpc.resolve-timeout = 0 s")) {
      assertThat(replica.awaitExit()).isEqualTo(1);
      assertThat(replica.err())
          .contains(
              "n1.test",
              "the host name cannot be resolved",
              "node n1 in quorate.members",
              "quorate.listen");
    }
  }

  @Test
  void listenHostUsesTheAdvertisedPort() throws IOException {
    try (TestProcess replica = serve("listen = 127.0.0.1")) {
      assertListens(replica, port);
    }
  }

  @Test
  void listenPortMayDifferFromTheAdvertisedPort() throws IOException {
    int other = FreePorts.nextPort();
    try (TestProcess replica = serve("listen = \"127.0.0.1:" + other + "\"")) {
      assertListens(replica, other);
    }
  }
}
