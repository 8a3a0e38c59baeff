// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Session;
import io.quorate.core.client.ClientOptions;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.NodeLocation;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client finds its group through a replica that has not received its own addition. */
public final class NonMemberScenariosTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Test
  void clientFollowsThePeersOfANonMember() {
    Scenario s = Scenario.of(RaftWorlds.swarm().ordinarily()).start();
    s.cluster().expectChanges();
    s.run(Duration.ofSeconds(1));
    s.happens("add n4");
    s.run(Duration.ofSeconds(2));
    // The log needs several batches, so n5 receives the addition of n4 before its own.
    s.puts(1, 20, 100_000);
    s.cluster().join(NodeId.of("n5"));
    SimNode old = s.leader();
    SimNode listed = s.node(4);
    SimNode nonMember = s.node(5);
    NodeLocation location = nonMember.location();
    s.happens("add n5");
    s.until(() -> location.known().containsKey(listed.id()), TIMEOUT, "n5 lists n4");
    s.cutOneWay(old, nonMember);
    s.run(Duration.ofSeconds(3));
    listed.retire();
    assertThat(location.known()).containsOnlyKeys(listed.id());

    Map<NodeId, String> configured = Map.of(nonMember.id(), location.address());
    CompletableFuture<Session> opened =
        SimClients.remote(s.cluster(), "c9", ClientOptions.DEFAULT, configured).openSession();

    s.until(opened::isDone, TIMEOUT, "the client reaches the leader");
    assertThat(opened).isCompleted();
  }
}
