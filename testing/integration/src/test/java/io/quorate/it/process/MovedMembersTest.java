// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TcpRelay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Running clients find members whose addresses change, over gRPC. */
@Tag("full")
@Timeout(300)
final class MovedMembersTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void movedReplicaMayLeadBeforeItsAddressIsAnnounced(String backend) {
    try (var group = new LocalCluster(directory, backend, 3).startAll();
        QuorateClient remote = group.connect()) {
      write(remote.log());
      Await.until("n3 is ready", group.node("n3")::isReady);
      group.stop("n3");
      String address = group.join("n3");
      group.makeLeader("n3");

      write(remote.log());
      write(group.node("n1").log());
      CliResult moved = CliResult.on(group, "admin", "move", "n3", address);

      assertThat(moved.code()).as(moved.toString()).isZero();
      assertThat(moved.err()).doesNotContain("warning");
      CliResult.on(group, "admin", "snapshot").assertSucceeds();
    }
  }

  @Test
  @ResourceLock(MultiProcessCluster.CPU)
  void warnsIfNoReplicaIsAtTheAnnouncedAddress() throws IOException {
    try (var group = MultiProcessCluster.of(directory, "raft", 3, "").startAll()) {
      String wrong = FreePorts.address();
      CliResult moved = group.run("admin", "move", "n3", wrong);

      assertThat(moved.code()).as(moved.toString()).isZero();
      assertThat(moved.err()).contains("warning: cannot connect to " + wrong + ". Start n3 there");
    }
  }

  @Test
  @ResourceLock(MultiProcessCluster.CPU)
  @Tag("essential") // Also fails if a logger is created before serve has configured logging.
  void warnsIfAMovedReplicaReturnsToItsOldAddress() throws IOException {
    try (var group = MultiProcessCluster.of(directory, "raft", 1, "").startAll()) {
      String old = group.layout().address("n1");
      String announced = FreePorts.address();
      group.run("admin", "move", "n1", announced).assertSucceeds();
      assertThat(group.output()).doesNotContain("its log has the address");
      group.process("n1").kill().awaitExit();

      group.startAll();

      assertThat(group.output())
          .contains("listens at " + old + ", but its log has the address " + announced);
    }
  }

  @Test
  void clientsFollowBothFollowers() {
    try (var group = new LocalCluster(directory, "raft", 3).startAll();
        QuorateClient remote = group.connect()) {
      group.makeLeader("n1");
      for (String name : List.of("n2", "n3")) {
        write(remote.log());
        group.awaitReady();
        group.stop(name);
        String address = group.join(name);
        Await.until(name + " is ready", group.node(name)::isReady);
        Await.value(
            remote
                .admin()
                .move(NodeId.of(group.awaitLeader()), NodeId.of(name), Endpoint.parse(address)));
        Await.until(
            "the client follows " + name,
            () -> remote.members().containsValue(Endpoint.parse(address)));
      }
      group.makeLeader("n2");

      write(group.node("n1").log());
      group.stop("n1");
      write(remote.log());
    }
  }

  @Test
  void clientLeavesASharedConnectionToTheWrongMember() throws IOException {
    Endpoint second = Endpoint.parse(FreePorts.address());
    Endpoint third = Endpoint.parse(FreePorts.address());
    try (var name = TcpRelay.to(third);
        var group =
            new LocalCluster(directory, "raft", 3)
                .set("members.n2", name.endpoint())
                .set("members.n3", third)
                .initialize();
        var neighbor =
            new LocalCluster(directory.resolve("neighbor"), "raft", 1)
                .set("group", "neighbor")
                .set("members.n1", third)
                .startAll();
        QuorateClient other = neighbor.set("members.n1", name.endpoint()).connect();
        QuorateClient client = group.connect()) {
      group.start("n3");
      group.start("n1");
      group.start(group.config("n2", Map.of("listen", second.toString())));
      write(other.log()); // Keeps the pooled connection open.
      group.makeLeader("n3");
      group.stop("n1"); // The client then tries n2 next, and n3 serves it under that name.
      write(client.log());

      name.pointTo(second);
      group.makeLeader("n2");

      write(client.log());
    }
  }

  private static void write(ReplicatedLog log) {
    Await.value(log.submit(new byte[1], Await.TIMEOUT));
  }
}
