// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.sim.Backends;
import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rare states that random seeds found, in which the group must stay live. */
@Tag("full")
public class LivenessScenariosTest {
  @Test
  void aDeadVoterBlocksTheRecoveryOfThePreferredLeader() {
    assertPasses(
        "raft",
        """
        seed 7
        time 3s
        nodes 5
        clients 1
        features defaults,sleep,preferred
        at 1s rot n4 by 1
        at 1100ms crash n4 for 100ms
        at 2s lose-disk n5 for 100ms
        """);
  }

  @Test
  public void aRestartedReplicaKeepsTheNewAddressOfAPeer() {
    for (String backend : List.of("raft", "vsr", "paxos")) {
      Scenario s = Scenario.of(Backends.simulated(backend).ordinarily()).start();
      s.cluster().expectChanges();
      s.run(Duration.ofSeconds(1));
      SimNode leader = s.leader();
      SimNode moved = s.follower(1);
      s.happens("move " + moved.id() + " for 100ms"); // The first configuration has no addresses.
      s.run(Duration.ofSeconds(2));
      long slot = leader.membership().configurationSlot();
      s.happens("move " + moved.id() + " by 1s for 100ms");
      s.until(
          () -> leader.membership().configurationSlot() > slot,
          Duration.ofSeconds(5),
          "the move is applied");

      s.cluster().nodes().forEach(s::crash); // The log does not record the commit yet.
      s.restart(leader);
      s.run(Duration.ofMillis(100));

      assertThat(leader.location().known())
          .as("the addresses on " + backend)
          .containsEntry(moved.id(), moved.location().address());
    }
  }

  @Test
  public void aClientKeepsItsMembersIfOnlyAnEmptyReplicaResponds() {
    Scenario s = Scenario.of(Backends.simulated("raft").ordinarily()).nodes(1).start();
    for (int i = 2; i <= 10; i++) {
      s.happens("add-learner n" + i);
      s.run(Duration.ofSeconds(1));
    }
    SimNode empty = s.node(2);
    Map<NodeId, String> configured = Map.of(empty.id(), empty.location().address());
    LogClient client = SimClients.remote(s.cluster(), "c9", ClientOptions.DEFAULT, configured);
    s.until(client.openSession()::isDone, Duration.ofSeconds(5), "the client finds the leader");

    s.cluster().nodes().forEach(s::crash);
    empty.wipe();
    s.isolate(empty);
    s.restart(empty);
    var opened = client.openSession();
    s.run(Duration.ofSeconds(10));
    s.restart(s.node(1));

    s.until(opened::isDone, Duration.ofSeconds(15), "the client finds the leader again");
    assertThat(opened).isCompleted();
  }

  @Test
  public void aClientKeepsItsRoutesIfOnlyAnOutdatedReplicaResponds() {
    Scenario s = Scenario.of(Backends.simulated("s3").ordinarily()).nodes(1).start();
    for (int i = 2; i <= 13; i++) {
      s.cluster().join(NodeId.of("n" + i));
      s.run(Duration.ofSeconds(1));
    }
    SimNode outdated = s.node(2);
    Map<NodeId, String> configured = Map.of(outdated.id(), outdated.location().address());
    LogClient client = SimClients.remote(s.cluster(), "c9", ClientOptions.DEFAULT, configured);
    s.until(client.openSession()::isDone, Duration.ofSeconds(5), "the client finds the leader");

    s.run(Duration.ofSeconds(5));
    s.cluster().nodes().forEach(s::crash);
    s.bucket().faults().slow("/nodes/", Duration.ofSeconds(20).toNanos()); // It lists only itself.
    s.restart(outdated);
    var _ = client.openSession();
    s.run(Duration.ofSeconds(10));
    s.crash(outdated);
    s.restart(s.node(1));

    var opened = client.openSession();
    s.until(opened::isDone, Duration.ofSeconds(15), "the client finds the leader again");
    assertThat(opened).isCompleted();
  }

  private static void assertPasses(String backend, String script) {
    SimResult result = Simulation.of(backend).run(SimScript.parse(script));

    assertThat(result.failure()).as(result::report).isNull();
  }
}
