// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.QuorateClient;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
  @TempDir private static Path tempDir;

  private final List<Integer> ports = new ArrayList<>();
  private final List<TestProcess> processes = new ArrayList<>();

  private Endpoint address(int number) {
    return Endpoint.parse("127.0.0.1:" + ports.get(number - 1));
  }

  private TestProcess start(Path config, int number) {
    TestProcess process =
        QuorateJvm.serve(config, "n" + number, "--join", address(number).toString()).start();
    processes.add(process);
    return process;
  }

  @Test
  void replicasJoinAndLeaveUnderLoad() throws IOException {
    ports.addAll(FreePorts.nextPorts(6));
    S3ServerProcess endpoint = S3ServerProcess.start(tempDir);
    try (endpoint) {
      Path config =
          Files.writeString(
              tempDir.resolve("quorate.conf"),
              """
              quorate {
                group = orders, backend = s3, data-dir = "%s"
                s3 {
                  bucket = orders, endpoint = "%s", credentials = none
                  max-puts-per-second = 0, probe = false, member-timeout = 20s
                }
              }
              """
                  .formatted(tempDir.resolve("data"), endpoint.url()));
      replace(config);
    } finally {
      processes.forEach(TestProcess::kill);
      processes.forEach(TestProcess::close);
    }
  }

  private void replace(Path config) {
    var _ = start(config, 1).awaitLine(QuorateJvm.READY);

    try (QuorateClient client =
        QuorateClient.connect(List.of(address(1)), MultiProcessCluster.LONG_TIMEOUT)) {
      IncrementLoad increments = new IncrementLoad(client, "d");
      start(config, 2);
      start(config, 3);
      String second = processes.get(1).awaitLine(QuorateJvm.READY);
      String third = processes.get(2).awaitLine(QuorateJvm.READY);
      assertThat(List.of(second, third)).allMatch(line -> line.contains("leader n1,"));
      for (int gone = 1; gone <= 3; gone++) {
        String ready = start(config, gone + 3).awaitLine(QuorateJvm.READY);
        assertThat(ready).as("the new replica starts as a follower").contains(": follower in");
        increments.awaitMore(50);
        processes.get(gone - 1).terminate();
        assertThat(processes.get(gone - 1).awaitExit()).isZero();
        increments.awaitMore(50);
      }
      increments.stopAndVerify();
    }
    assertMembers("n4", "n5", "n6");
  }

  private void assertMembers(String... names) {
    Await.until(
        () -> {
          CliResult members = CliResult.run("admin", "members", "--connect", address(6));
          return members.out().lines().skip(1).limit(names.length + 1L).toList().stream()
              .map(line -> line.replaceFirst(" .*", ""))
              .filter(name -> name.startsWith("n"))
              .toList()
              .equals(List.of(names));
        },
        () -> CliResult.run("admin", "members", "--connect", address(6)).toString());
  }
}
