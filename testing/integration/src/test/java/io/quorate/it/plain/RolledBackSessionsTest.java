// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status.Code;
import io.quorate.api.Session;
import io.quorate.api.error.ConsensusException;
import io.quorate.it.process.Directories;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.Endpoint;
import io.quorate.samples.kv.KvCommand;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TcpRelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests sessions over gRPC after their replica was rolled back to a copy of its directory. */
@Timeout(120)
@Tag("full")
final class RolledBackSessionsTest {
  private static final byte[] PUT = KvCommand.encode(new KvCommand.Put("a", "1"));

  @TempDir private Path directory;

  @Test
  void lostSessionsCannotUseOrCloseTheSessionsThatHaveTheirIds() throws IOException {
    try (var cluster = new LocalCluster(directory, "raft", 1, KvStateMachine::new).startAll();
        var relay = TcpRelay.to(cluster.node("n1").address());
        var old =
            QuorateClient.connect(
                GroupConfig.load(
                    cluster.configFile(),
                    Map.of("members.n1", relay.endpoint().toString(), "pin-addresses", "true")))) {
      Session kept = old.log().openSession().join();
      cluster.stop("n1");
      Path copy = directory.resolve("copy");
      Directories.copy(cluster.data("n1"), copy);
      List<Session> lost = new ArrayList<>();
      try (var plain = PlainClient.to(cluster.start("n1"))) {
        for (int i = 0; i < 16; i++) {
          lost.add(old.log().openSession().join());
        }
        var token = plain.open();
        // The client would close if it returned before the group has reached its index again.
        relay.pointTo(Endpoint.parse(FreePorts.address()));
        cluster.stop("n1");
        Files.move(cluster.data("n1"), directory.resolve("newer"));
        Files.move(copy, cluster.data("n1"));
        cluster.start("n1");
        // The group has not reached the index of this session again.
        PlainClient.assertStatus(
            Code.FAILED_PRECONDITION, "Open a new session", () -> plain.count(token, 1));
      }
      List<Session> fresh = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        fresh.add(cluster.node("n1").log().openSession().join());
      }
      assertThat(fresh)
          .map(Session::id)
          .containsAnyElementsOf(lost.stream().map(Session::id).toList());
      for (int i = 0; i < lost.size(); i++) {
        Await.value(fresh.getFirst().submit(PUT));
      }
      relay.pointTo(cluster.node("n1").address());

      for (Session session : lost.reversed()) {
        if (session.id() % 2 == 0) {
          session.close();
        } else {
          assertThatThrownBy(() -> session.submit(PUT).join())
              .hasCauseInstanceOf(ConsensusException.class)
              .hasMessageContaining("expired");
        }
      }
      long index = kept.submit(PUT).join().index();
      assertThat(fresh).allMatch(session -> session.submit(PUT).join().index() > index);
    }
  }
}
