// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.raft.scenario.NonMemberScenariosTest;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.time.Duration;
import java.util.List;

/** Checks that the simulator detects clients that lose members or their addresses. */
final class ClientRoutingMutantsTest implements MutantSuite {
  /** Moves members and reuses their IP addresses. */
  private static final Simulation RANDOM_MOVES =
      Simulation.of(RaftWorlds.swarm())
          .features("discovery")
          .faults("move")
          .nodes(3)
          .time(Duration.ofSeconds(6));

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("learn new addresses only from the members at the old ones")
            .replace("MemberLocator", "table.addMembers(local.gateway.announcedAddresses());", "")
            .replace("RoutingTable", "addCandidates(reported);", "")
            .replace(
                "DiscoveryRound",
                "table.addCandidates(found.announced());",
                "table.addCandidates(found.members());"
                    + " table.addCandidates(found.announced());")
            .failsSeeds(RANDOM_MOVES, 14, 150, "no recovery"),
        named("stay connected to the replica that has reused an IP address")
            .replace("MemberRoute", "connection.reconnect();", "")
            .failsSeeds(RANDOM_MOVES, 6, 150, "no recovery"),
        named("wait for the announcement of a moved leader")
            .replace("DiscoveryRound", "table.addCandidates(found.announced());", "")
            .replace("DiscoveryRound", "table.addMembers(announcedMembers(found));", "")
            .failsSeeds(RANDOM_MOVES, 13, 150, "no recovery"),
        named("ignore the peers of a replica that does not list itself")
            .replace(
                "DiscoveryRound",
                "table.addMembers(announcedMembers(found));",
                "if (found.members().containsKey(found.node())) {"
                    + " table.addMembers(found.announced()); }")
            .failsTest(
                NonMemberScenariosTest.class,
                "clientFollowsThePeersOfANonMember",
                "the client reaches the leader"));
  }
}
