// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.QuorateClient;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Replaces all replicas of an S3 group just by starting and stopping processes. The configuration
 * lists no members.
 */
@Tag("slow")
@Timeout(300)
@ResourceLock(MultiProcessCluster.CPU)
class S3ReplicaReplacementTest {
  @TempDir private Path tempDir;

  @Test
  void replicasJoinAndLeaveUnderLoad() throws IOException {
    try (S3ServerProcess endpoint = S3ServerProcess.start(tempDir);
        var group =
            new MultiProcessCluster(
                new LocalCluster(tempDir, "s3", 0).withBucket(endpoint.url()))) {
      group
          .layout()
          .configure("s3 { max-puts-per-second = 0, probe = false, member-timeout = 20s }");

      replaceAll(group);
      assertMembers(group.addresses().get("n6"), "n4", "n5", "n6");
    }
  }

  private void replaceAll(MultiProcessCluster group) {
    group.join("n1").awaitLine(QuorateJvm.READY);
    try (QuorateClient client =
        QuorateClient.connect(
            List.of(Endpoint.parse(group.addresses().get("n1"))),
            MultiProcessCluster.LONG_TIMEOUT)) {
      IncrementLoad increments = new IncrementLoad(client, "d");
      assertThat(List.of(group.join("n2"), group.join("n3")))
          .allMatch(process -> process.awaitLine(QuorateJvm.READY).contains("leader n1,"));
      for (int gone = 1; gone <= 3; gone++) {
        String ready = group.join("n" + (gone + 3)).awaitLine(QuorateJvm.READY);
        assertThat(ready).as("the new replica starts as a follower").contains(": follower in");
        increments.awaitMore(50);
        group.stop("n" + gone);
        increments.awaitMore(50);
      }
      increments.stopAndVerify();
    }
  }

  private static void assertMembers(String address, String... names) {
    Await.untilAsserted(() ->
        assertThat(CliResult.run("admin", "members", "--connect", address).out().lines())
            .map(line -> line.replaceFirst(" .*", ""))
            .filteredOn(name -> name.matches("n\\d"))
            .containsExactly(names));
  }
}
