// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Session;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Running clients find a leader whose address has changed. */
final class MovedMembersScenariosTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Scenario s = Scenario.of(RaftWorlds.swarm().ordinarily()).start();
  private final SimNode first = s.follower(1);
  private final SimNode second = s.follower(2);
  private final LogClient embedded;
  private final LogClient remote;

  MovedMembersScenariosTest() {
    s.cluster().expectChanges();
    s.run(Duration.ofSeconds(1));
    embedded = SimClients.embedded(s.cluster(), s.leader(), ClientOptions.DEFAULT);
    remote = SimClients.remote(s.cluster(), "c9", ClientOptions.DEFAULT, first.location().listed());
  }

  @Test
  void bothFollowersMove() {
    for (SimNode node : List.of(first, second)) {
      s.happens("move " + node.id() + " for 500ms");
      s.run(Duration.ofSeconds(3));
    }

    assertClientsReach(first);
    assertThat(s.count("move.moved")).isEqualTo(2);
  }

  @Test
  void movedReplicaLeadsBeforeTheAnnouncement() {
    s.happens("move " + first.id() + " by 600s for 100ms");
    s.run(Duration.ofSeconds(2));

    assertClientsReach(first);
    assertThat(s.count("move.leads unannounced")).isPositive();
  }

  @Test
  void ipAddressIsReusedWhileDnsIsLate() {
    s.happens("reuse-ip " + second.id() + " " + first.id() + " by 3s for 100ms");
    s.run(Duration.ofSeconds(5));

    assertClientsReach(first);
    assertThat(s.count("client.reconnected")).isPositive();
  }

  @Test
  void replicaWithAReusedIpAddressHangs() {
    s.happens("reuse-ip " + second.id() + " " + first.id() + " by 3s for 100ms");
    s.run(Duration.ofSeconds(1));
    s.pause(second);
    s.run(Duration.ofSeconds(15));

    assertClientsReach(first);
    assertThat(s.count("client.keep-alive expired")).isPositive();
  }

  private void assertClientsReach(SimNode leader) {
    s.leader().order(new AdminCommand.TransferLeadership(leader.id()));
    s.until(leader::isLeader, TIMEOUT, leader.id() + " leads");
    for (LogClient client : List.of(embedded, remote)) {
      CompletableFuture<Session> opened = client.openSession();
      s.until(opened::isDone, TIMEOUT, "the client reaches the leader");
      assertThat(opened).isCompleted();
    }
  }
}
