// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InsecureChannelCredentials;
import io.quorate.api.NodeId;
import io.quorate.grpc.proto.IncrementRequest;
import io.quorate.it.docs.DocumentationFiles;
import io.quorate.it.plain.PlainClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the guide's grpcurl commands and the Python example against {@code quorate serve}. */
@Tag("full")
@Timeout(600)
@ResourceLock(MultiProcessCluster.CPU)
final class OtherLanguagesTest {
  private static final Path ROOT = Path.of(System.getProperty("quorate.root"));

  /** The interpreter that finds Debian's packages. */
  private static final String PYTHON = "/usr/bin/python3";

  @TempDir private Path directory;

  @Test
  void grpcurlPutsAndGetsThroughAFollower() throws IOException {
    assumeSucceeds("grpcurl -version");
    try (var group = new MultiProcessCluster(new LocalCluster(directory, "raft", 3)).startAll()) {
      String follower = group.layout().address(group.awaitLeader().equals("n1") ? "n2" : "n1");
      assertThat(shell(documented("grpcurl ").replace("127.0.0.1:7101", follower)).run())
          .contains("\"value\": \"hello\"", "rpc Increment");
    }
  }

  @Test
  void pythonCountsExactlyThroughLeaderKills() throws IOException {
    pythonCountsExactlyOn("raft");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"vsr", "paxos", "s3"})
  void pythonCountsExactlyOn(String backend) throws IOException {
    assumeSucceeds(PYTHON + " -c 'import grpc, grpc_tools.protoc'");
    Files.createSymbolicLink(directory.resolve("transport-grpc"), ROOT.resolve("transport-grpc"));
    shell("mkdir stubs; " + documented("python3 -m").replace("python3", PYTHON)).run();
    try (var group = MultiProcessCluster.of(directory, backend, 3, "").startAll();
        TestProcess counter =
            TestProcess.command(PYTHON, ROOT + "/samples/python/counter.py", "100000000")
                .arguments(group.nodes().stream().map(group.layout()::address).toList())
                .set("PYTHONPATH", directory + "/stubs")
                .start()) {
      for (int kills = 0; kills < 3; kills++) {
        group.startAll();
        counter.awaitLines(counter.lines().size() + 20);
        group.process(group.awaitLeader()).kill().awaitExit();
        counter.awaitLines(counter.lines().size() + 20);
      }
      // Each line is the stored sum after one increment, so a loss or a duplicate would shift it.
      List<String> sums = counter.lines();
      assertThat(sums)
          .isEqualTo(IntStream.rangeClosed(1, sums.size()).mapToObj(Integer::toString).toList());
    }
  }

  @Test
  void followerStopsForwardingToAHungLeader() throws IOException {
    try (var group =
        MultiProcessCluster.of(directory, "raft", 3, "raft.election-timeout = 2 s .. 4 s")
            .startAll()) {
      String hung = group.awaitLeader();
      String follower = hung.equals("n1") ? "n2" : "n1";
      try (var client =
          PlainClient.to(group.layout().address(follower), InsecureChannelCredentials.create())) {
        assertThat(client.count(client.open(), 1)).isEqualTo(1);
        group.process(hung).signal("STOP");
        Await.until(
            "the follower knows the next leader",
            () ->
                group
                    .client()
                    .report(new NodeId(follower), Await.TIMEOUT)
                    .join()
                    .leader()
                    .filter(leader -> !leader.value().equals(hung))
                    .isPresent());
        // Without a session, the command is sent only once.
        var increment = IncrementRequest.newBuilder().setKey("visits").setDelta(1).build();
        assertThat(client.kv().increment(increment).getValue()).isEqualTo(2);
      }
    }
  }

  private static String documented(String prefix) {
    return DocumentationFiles.read("docs/using/other-languages.md")
        .replace("\\\n", "")
        .lines()
        .filter(line -> line.startsWith(prefix))
        .collect(Collectors.joining("\n"));
  }

  private TestProcess.Builder shell(String script) {
    return TestProcess.command("bash", "-ec", script).directory(directory);
  }

  private void assumeSucceeds(String script) {
    try (TestProcess probe = shell(script).start()) {
      Assumptions.assumeTrue(
          probe.awaitExit() == 0, "a tool that .ci/run installs is missing: " + script);
    }
  }
}
