// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CommandResult;
import io.quorate.cli.support.Json;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests {@code admin switch-backend} against replicas in this process. */
@Timeout(300)
@ResourceLock("System.in")
@Tag("full")
class SwitchBackendCommandTest {
  @TempDir private Path tempDir;
  @AutoClose private LocalCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = new LocalCluster(tempDir, "raft", 3, KvStateMachine::new).startAll();
    CommandResult.on(cluster, "kv", "put", "a", "before").assertSucceeds();
    cluster.awaitEach(node -> node.isReady() && node.status().appliedIndex() > 0);
  }

  @Test
  void switchesOnlyAfterConfirmation() throws IOException {
    CommandResult dryRun = switchTo("vsr", "--dry-run");
    assertThat(dryRun.out())
        .as(dryRun.err())
        .contains("raft -> vsr", "n1, n2, n3", "expected pause", "nothing was changed");

    switchWithAnswer("no").assertFails(1).contains("no changes were made", "not confirmed");
    assertThat(switchWithAnswer("").err()).contains("not confirmed", "Pass --yes");
    cluster.awaitBackend("raft");

    CommandResult confirmed = switchWithAnswer("yes");
    assertThat(confirmed.out()).as(confirmed.err()).contains("the group now uses vsr");
    assertThat(confirmed.err()).contains("sealing the log", "running vsr");
    cluster.awaitBackend("vsr");
    assertThat(CommandResult.on(cluster, "kv", "get", "a").out()).contains("before");

    CommandResult repeated = switchTo("vsr", "--json");
    assertThat(repeated.code()).isZero();
    assertThat(Json.parse(repeated.out()).get("outcome").asText()).isEqualTo("already_active");
  }

  @Test
  void reportsAllProblemsTogether() throws IOException {
    cluster.kill("n3");
    cluster.configure("vsr.replication-quorum = many");

    CommandResult result = switchTo("vsr", "--yes", "--json");

    assertThat(result.code()).isEqualTo(1);
    JsonNode json = Json.parse(result.out());
    assertThat(json.get("outcome").asText()).isEqualTo("not_started");
    assertThat(json.get("problems").toString())
        .contains("n3: the replica is unreachable", "--force", "n1, n2: ", "replication-quorum");
    assertThat(switchTo("zab", "--yes").err())
        .contains("unknown backend \"zab\"", "paxos, raft, s3, vsr", "Correct the --to option")
        .doesNotContain("quorate.backend", "snapshot");
    String address = cluster.node("n1").address().toString();
    assertThat(
            CommandResult.of("admin", "switch-backend", "--to", "s3", "--connect", address).err())
        .contains("requires a bucket. Pass --config");
  }

  @Test
  void forceRequiresQuorumOfNewBackend() throws IOException {
    cluster.kill("n3");
    cluster.configure("paxos.accept-quorum = 1");
    cluster.configure("vsr.replication-quorum = 3");
    for (String backend : List.of("paxos", "vsr")) {
      assertThat(switchTo(backend, "--yes", "--force").err())
          .contains(backend + " backend needs 3 of the 3 voters to be running, but only 2");
    }

    cluster.configure("paxos.accept-quorum = 2");
    CommandResult forced = switchTo("paxos", "--yes", "--force");

    assertThat(forced.code()).as(forced.err()).isZero();
    assertThat(forced.err()).contains("still pending on n3: unreachable");
    cluster.start("n3");
    cluster.awaitBackend("paxos");
  }

  /** S3 needs no majority, so it can run with voters that the new backend could not do without. */
  @Test
  void forceDoesNotLeaveS3WithoutAMajority() throws IOException {
    cluster.close();
    cluster =
        new LocalCluster(Files.createDirectory(tempDir.resolve("s3")), "s3", 4, KvStateMachine::new)
            .startAll();
    cluster.stop("n3");
    cluster.kill("n4");
    CommandResult.on(cluster, "kv", "put", "a", "on s3").assertSucceeds();

    switchTo("vsr", "--yes", "--force")
        .assertFails(1)
        .contains("vsr backend needs 3 of the 4 voters to be running");
  }

  private CommandResult switchWithAnswer(String answer) {
    InputStream original = System.in;
    System.setIn(new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)));
    try {
      return switchTo("vsr");
    } finally {
      System.setIn(original);
    }
  }

  private CommandResult switchTo(String backend, String... options) {
    return CommandResult.on(cluster, "admin", "switch-backend", "--to", backend, options);
  }
}
