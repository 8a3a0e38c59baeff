// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.QuorateNode;
import io.quorate.node.plugin.StartException;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
final class InitCommandTest extends GroupFixture {

  private void assertRefused(String name) {
    assertThatThrownBy(() -> group.start(name))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("quorate.bootstrap is 'never'", "quorate init");
  }

  private long increment(String name) {
    group.awaitReady();
    return increment(group.node(name));
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void emptyDirectoryStartsOnlyAfterInitOrRecover(String backend) {
    create(backend, 3).set("bootstrap", "never");
    assertRefused("n1");
    assertThat(run("init").err()).contains("--node");

    for (String name : List.of("n1", "n2", "n3")) {
      run("init --node " + name).assertSucceeds();
      group.start(name);
    }
    assertThat(increment("n1")).isEqualTo(1);
    assertThat(run("init --node n1").err()).contains("already contains a replica");

    group.wipe("n3");
    assertRefused("n3");
    run("recover --lost-disk --node n3").assertSucceeds();
    group.start("n3");
    assertThat(increment("n3")).isEqualTo(2);
  }

  @Test
  void emptyBucketIsUsedOnlyAfterInit() {
    create("s3", 2).set("bootstrap", "never");
    assertRefused("n2");

    run("init").assertSucceeds();
    group.start("n2");
    assertThat(increment("n2")).isEqualTo(1);
    assertThat(run("init --node n1").err()).contains("already exists");

    group.wipe("n2");
    group.start("n2");
    assertThat(increment("n2")).isEqualTo(2);
  }

  @Test
  void secondStoreIsRefusedByInitAndReportedByStatus() {
    create("s3", 2);
    String original = group.start("n2").address().toString();
    assertThat(increment("n2")).isEqualTo(1);
    group.set("s3.folder", directory.resolve("other"));

    assertThat(run("init --node n1").err()).contains("is already running on n2");

    group.start("n1");
    Await.untilAsserted(() -> assertThat(run("status").err()).contains("several groups"));
    assertThat(CommandResult.of("kv", "get", "count", "--connect", original).out()).contains("1");
  }

  @Test
  void emptyDirectoryIsNotReadmitted() {
    create("raft", 2).startAll();
    assertThat(increment("n1")).isEqualTo(1);
    group.wipe("n2");
    QuorateNode empty = group.start("n2");
    Await.untilAsserted(() -> assertThat(empty.status().health()).startsWith("excluded"));
    group.kill("n2");

    assertThat(run("recover --readmit --node n2 --yes").err()).contains("lacks the group's data");
  }

  @Test
  void checkRecommendsExplicitBootstrap() {
    group = new LocalCluster(directory, "raft", 1).startAll();
    assertThat(run("admin check").out()).contains("recommendation: set 'bootstrap = never'");

    group.set("bootstrap", "never");
    assertThat(run("admin check --json").out()).contains("\"recommendations\":[]");
  }
}
