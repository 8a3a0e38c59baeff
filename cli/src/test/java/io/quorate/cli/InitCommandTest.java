// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.QuorateNode;
import io.quorate.node.plugin.StartException;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
final class InitCommandTest {
  @TempDir private Path directory;
  @AutoClose private LocalCluster cluster;

  private CommandResult run(String command) {
    return CommandResult.of(command.split(" ", -1), "--config", cluster.config());
  }

  private void assertRefused(String name) {
    assertThatThrownBy(() -> cluster.start(name))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("quorate.bootstrap is 'never'", "quorate init");
  }

  private long increment(String name) {
    cluster.awaitReady();
    try (KvClient store = Await.value(KvClient.open(cluster.node(name).log()))) {
      return Await.value(store.increment("count", 1));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void emptyDirectoryStartsOnlyAfterInitOrRecover(String backend) {
    cluster =
        new LocalCluster(directory, backend, 3, KvStateMachine::new).set("bootstrap", "never");
    assertRefused("n1");
    assertThat(run("init").err()).contains("--node");

    for (String name : List.of("n1", "n2", "n3")) {
      run("init --node " + name).assertSucceeds();
      cluster.start(name);
    }
    assertThat(increment("n1")).isEqualTo(1);
    assertThat(run("init --node n1").err()).contains("already contains a replica");

    cluster.wipe("n3");
    assertRefused("n3");
    run("recover --lost-disk --node n3").assertSucceeds();
    cluster.start("n3");
    assertThat(increment("n3")).isEqualTo(2);
  }

  @Test
  void emptyBucketIsUsedOnlyAfterInit() {
    cluster = new LocalCluster(directory, "s3", 2, KvStateMachine::new).set("bootstrap", "never");
    assertRefused("n2");

    run("init").assertSucceeds();
    cluster.start("n2");
    assertThat(increment("n2")).isEqualTo(1);
    assertThat(run("init --node n1").err()).contains("already exists");

    cluster.wipe("n2");
    cluster.start("n2");
    assertThat(increment("n2")).isEqualTo(2);
  }

  @Test
  void secondStoreIsRefusedByInitAndReportedByStatus() {
    cluster = new LocalCluster(directory, "s3", 2, KvStateMachine::new);
    String original = cluster.start("n2").address().toString();
    assertThat(increment("n2")).isEqualTo(1);
    cluster.set("s3.folder", directory.resolve("other"));

    assertThat(run("init --node n1").err()).contains("is already running on n2");

    cluster.start("n1");
    Await.untilAsserted(() -> assertThat(run("status").err()).contains("several groups"));
    assertThat(CommandResult.of("kv", "get", "count", "--connect", original).out()).contains("1");
  }

  @Test
  void emptyDirectoryIsNotReadmitted() {
    cluster = new LocalCluster(directory, "raft", 2, KvStateMachine::new).startAll();
    assertThat(increment("n1")).isEqualTo(1);
    cluster.wipe("n2");
    QuorateNode empty = cluster.start("n2");
    Await.untilAsserted(() -> assertThat(empty.status().health()).startsWith("excluded"));
    cluster.kill("n2");

    assertThat(run("recover --readmit --node n2 --yes").err()).contains("lacks the group's data");
  }

  @Test
  void checkRecommendsExplicitBootstrap() {
    cluster = new LocalCluster(directory, "raft", 1).startAll();
    assertThat(run("admin check").out()).contains("recommendation: set 'bootstrap = never'");

    cluster.set("bootstrap", "never");
    assertThat(run("admin check --json").out()).contains("\"recommendations\":[]");
  }
}
