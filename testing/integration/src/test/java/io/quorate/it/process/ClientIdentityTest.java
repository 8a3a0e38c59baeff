// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.error.Closed;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.StartException;
import io.quorate.samples.kv.KvCommand;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that clients and commands use only the group that they began with, or were given. */
@Tag("full")
@Timeout(300)
final class ClientIdentityTest {
  private static final byte[] PUT = KvCommand.encode(new KvCommand.Put("k", "v"));

  @TempDir private Path directory;
  @AutoClose private LocalCluster group;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  @Tag("essential")
  void fileOfAStoppedGroupDoesNotReachTheGroupThatReusesOneAddress(String backend) {
    start(backend, 3);
    var staging =
        new LocalCluster(directory.resolve("staging"), backend, 3)
            .set("members.n3", group.node("n3").address());
    String id = groupId();

    CliResult.on(staging, "kv", "put", "k", "other", "--timeout", "2s")
        .assertFails(1)
        .contains("cannot tell which group is meant", "group-id", id);
    CliResult.on(staging, "admin", "destroy", "--yes")
        .assertFails(1)
        .contains("nothing was deleted", "--group-id", id);

    CliResult.on(staging, "kv", "get", "k", "--group-id", id).assertSucceeds().startsWith("v");
    CliResult.on(staging, "admin", "destroy", "--yes", "--group-id", id)
        .assertSucceeds()
        .startsWith("All data of group orders with id " + id);
  }

  @Test
  @Tag("essential")
  void firstCallWaitsUntilTheClientHasLearnedTheId() {
    start("raft", 1);
    try (QuorateClient client = group.connect()) {
      // The client does not retry this request.
      assertThat(client.takeSnapshot(NodeId.of("n1"))).succeedsWithin(Await.TIMEOUT);
    }
  }

  @Test
  void wrongGroupIdIsRefused() {
    start("raft", 1);
    String other = "4000000000000001";

    CliResult.on(group, "kv", "get", "k", "--group-id", other)
        .assertFails(1)
        .contains(other, groupId());
    CliResult.on(group, "admin", "destroy", "--yes", "--group-id", other)
        .assertFails(1)
        .contains("no running member has group id " + other);
    assertThat(CliResult.on(group, "status", "--group-id", other))
        .matches(result -> result.code() == 1)
        .asString()
        .contains("not " + other);
    CliResult.on(group, "kv", "watch", "--since", "1", "--group-id", other)
        .assertFails(1)
        .contains("start a new watch");
    CliResult.on(group, "kv", "get", "k", "--group-id", "orders")
        .assertFails(2)
        .contains("16 hexadecimal digits");
  }

  @Test
  void destroyNeedsTheBucketOfTheFileOrAConfirmedId() {
    start("s3", 1);
    var staging =
        new LocalCluster(directory.resolve("staging"), "s3", 1)
            .set("members.n1", group.node("n1").address());

    CliResult.on(staging, "admin", "destroy", "--yes")
        .assertFails(1)
        .contains("no running member confirms that it uses the configured bucket");
    group.killAll();
    CliResult.on(group, "admin", "destroy", "--yes", "--group-id", "4000000000000001")
        .assertFails(1)
        .contains("nothing was deleted");

    CliResult.on(group.startAll(), "kv", "get", "k").assertSucceeds().startsWith("v");
  }

  @Test
  void connectIgnoresARestoredCopyAtOneOfItsAddresses() {
    start("raft", 3);
    Path backup = directory.resolve("backup");
    CliResult.on(group, "admin", "backup", "--to", backup).assertSucceeds();
    CliResult.on(group, "kv", "put", "k", "later").assertSucceeds();
    List<String> addresses = group.nodes().stream().map(node -> node.address().toString()).toList();
    group.stop("n3");
    try (var copy = new LocalCluster(directory.resolve("copy"), "raft", 0, KvStateMachine::new)) {
      copy.set("members.t1", addresses.getLast());
      CliResult.on(copy, "admin", "restore", backup).assertSucceeds();
      copy.start("t1");
      copy.awaitReady();

      CliResult.run("kv", "get", "k", "--connect", String.join(",", addresses))
          .assertSucceeds()
          .startsWith("later");
    }
  }

  @Test
  void outdatedFileFindsTheGroupThroughItsLastMember() throws IOException {
    start("raft", 3);
    Path outdated = Files.copy(group.configFile(), directory.resolve("outdated.conf"));
    group.makeLeader("n3");
    try (QuorateClient client = group.connect()) {
      for (String name : List.of("n1", "n2")) {
        Await.untilAsserted(
            () -> CliResult.on(group, "admin", "remove", name, "--force").assertSucceeds());
        group.kill(name);
      }
      assertThat(Await.value(client.admin().voters(NodeId.of("n3")))).hasSize(1);
    }
    Endpoint address = group.node("n3").address();
    group.stop("n3");
    group.configure("members = null").set("members.n3", address).start("n3");

    CliResult.run("kv", "get", "k", "--config", outdated).assertSucceeds().startsWith("v");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void clientClosesIfItsGroupIsRecreated(String backend) {
    start(backend, 1);
    try (QuorateClient client = group.connect()) {
      Await.value(client.log().submit(PUT));
      group.killAll();
      group.set("data-dir", directory.resolve("new")).set("s3.folder", directory.resolve("empty"));
      group.startAll();

      assertCloses(client, "unrelated group");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void clientClosesIfItsGroupIsRolledBack(String backend) throws IOException {
    start(backend, 1);
    try (QuorateClient client = group.connect()) {
      Await.value(client.log().submit(PUT));
      group.stop("n1");
      Directories.copy(directory.resolve("data"), directory.resolve("copy"));
      group.startAll();
      for (int i = 0; i < 10; i++) {
        Await.value(client.log().submit(PUT));
      }
      group.killAll();
      group.set("data-dir", directory.resolve("copy")).startAll();

      assertCloses(client, "the group was rolled back");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void groupBeyondLoopbackIsNotCreatedByDefault(String backend) {
    group =
        new LocalCluster(directory, backend, 1).set("listen", "127.0.0.1").set("insecure", true);
    // No packet goes there, because the replica has no peers.
    group.set("members.n1", "192.0.2.1:" + Endpoint.parse(FreePorts.address()).port());

    assertThatThrownBy(() -> group.start("n1"))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("unless all members are on loopback", "quorate init");
  }

  private void start(String backend, int size) {
    group = new LocalCluster(directory, backend, size, KvStateMachine::new).startAll();
    Await.value(group.node("n1").log().submit(PUT, Await.TIMEOUT));
    group.awaitEach(node -> node.status().identity().isKnown());
  }

  private String groupId() {
    return group.node("n1").status().identity().toString();
  }

  private void assertCloses(QuorateClient client, String reason) {
    assertThatThrownBy(() -> client.log().submitIdempotent(PUT).join())
        .hasMessageContaining(reason);
    assertThatThrownBy(() -> client.log().read(PUT, ReadConsistency.LINEARIZABLE).join())
        .hasCauseInstanceOf(Closed.class)
        .hasMessageContaining(reason);
    CliResult.on(group, "kv", "put", "k", "again").assertSucceeds();
  }
}
