// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests {@code admin switch-backend} against replicas in this process. */
@Timeout(300)
@ResourceLock("System.in")
@Tag("full")
class SwitchBackendCommandTest extends GroupFixture {

  @BeforeEach
  void start() throws IOException {
    create("raft", 3).startAll();
    run("kv put a before").assertSucceeds();
    group.awaitEach(node -> node.isReady() && node.status().appliedIndex() > 0);
  }

  @Test
  void switchesOnlyAfterConfirmation() throws IOException {
    CommandResult dryRun = switchTo("vsr", "--dry-run");
    assertThat(dryRun.out())
        .as(dryRun.err())
        .contains("raft -> vsr", "n1, n2, n3", "expected pause", "nothing was changed");

    switchWithAnswer("no").assertFails(1).contains("no changes were made", "not confirmed");
    assertThat(switchWithAnswer("").err()).contains("not confirmed", "Pass --yes");
    group.awaitBackend("raft");

    CommandResult confirmed = switchWithAnswer("yes");
    assertThat(confirmed.out()).as(confirmed.err()).contains("the group now uses vsr");
    assertThat(confirmed.err()).contains("sealing the log", "running vsr");
    group.awaitBackend("vsr");
    assertThat(run("kv get a").out()).contains("before");

    CommandResult repeated = switchTo("vsr", "--json");
    assertThat(repeated.code()).isZero();
    assertThat(repeated.json().get("outcome").asText()).isEqualTo("already_active");
  }

  @Test
  void reportsAllProblemsTogether() throws IOException {
    group.kill("n3");
    group.configure("vsr.replication-quorum = many");

    CommandResult result = switchTo("vsr", "--yes", "--json");

    assertThat(result.code()).isEqualTo(1);
    JsonNode json = result.json();
    assertThat(json.get("outcome").asText()).isEqualTo("not_started");
    assertThat(json.get("problems").toString())
        .contains("n3: the replica is unreachable", "--force", "n1, n2: ", "replication-quorum");
    assertThat(switchTo("zab", "--yes").err())
        .contains("unknown backend \"zab\"", "paxos, raft, s3, vsr", "Correct the --to option")
        .doesNotContain("quorate.backend", "snapshot");
    String address = group.node("n1").address().toString();
    assertThat(
            CommandResult.of("admin", "switch-backend", "--to", "s3", "--connect", address).err())
        .contains("requires a bucket. Pass --config");
  }

  @Test
  void forceRequiresQuorumOfNewBackend() throws IOException {
    group.kill("n3");
    group.configure("paxos.accept-quorum = 1");
    group.configure("vsr.replication-quorum = 3");
    for (String backend : List.of("paxos", "vsr")) {
      assertThat(switchTo(backend, "--yes", "--force").err())
          .contains(backend + " backend needs 3 of the 3 voters to be running, but only 2");
    }

    group.configure("paxos.accept-quorum = 2");
    CommandResult forced = switchTo("paxos", "--yes", "--force");

    assertThat(forced.code()).as(forced.err()).isZero();
    assertThat(forced.err()).contains("still pending on n3: unreachable");
    group.start("n3");
    group.awaitBackend("paxos");
  }

  /** S3 needs no majority, so it can run with voters that the new backend could not do without. */
  @Test
  void forceDoesNotLeaveS3WithoutAMajority() throws IOException {
    group.close();
    group =
        new LocalCluster(
                Files.createDirectory(directory.resolve("s3")), "s3", 4, KvStateMachine::new)
            .startAll();
    group.stop("n3");
    group.kill("n4");
    run("kv put a", "on s3").assertSucceeds();

    switchTo("vsr", "--yes", "--force")
        .assertFails(1)
        .contains("vsr backend needs 3 of the 4 voters to be running");
  }

  private CommandResult switchWithAnswer(String answer) {
    return CommandResult.withInput(answer, () -> switchTo("vsr"));
  }

  private CommandResult switchTo(String backend, String... options) {
    return run("admin switch-backend --to", backend, options);
  }
}
