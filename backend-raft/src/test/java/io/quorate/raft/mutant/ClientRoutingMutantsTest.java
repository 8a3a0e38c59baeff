// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import io.quorate.raft.scenario.NonMemberScenariosTest;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantCase.Worlds;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that the simulator detects clients that lose members or their addresses. */
final class ClientRoutingMutantsTest implements MutantSuite {
  private static final String CLIENT = "io.quorate.core.client.";

  /** Moves members and reuses their IP addresses. */
  static final class RandomMoves implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return Simulation.of(RaftWorlds.swarm())
          .features("discovery")
          .faults("move")
          .nodes(3)
          .time(Duration.ofSeconds(6))
          .seed(seed)
          .run()
          .failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        new MutantCase(
            SourceMutant.named("learn new addresses only from the members at the old ones")
                .replace(
                    CLIENT + "MemberLocator",
                    "table.addMembers(local.gateway.announcedAddresses());",
                    "")
                .replace(CLIENT + "RoutingTable", "addCandidates(reported);", "")
                .replace(
                    CLIENT + "DiscoveryRound",
                    "table.addCandidates(found.announced());",
                    "table.addCandidates(found.members());"
                        + " table.addCandidates(found.announced());"),
            new Worlds(RandomMoves.class, 14, 150),
            "no recovery"),
        new MutantCase(
            SourceMutant.named("stay connected to the replica that has reused an IP address")
                .replace(CLIENT + "MemberRoute", "connection.reconnect();", ""),
            new Worlds(RandomMoves.class, 6, 150),
            "no recovery"),
        new MutantCase(
            SourceMutant.named("wait for the announcement of a moved leader")
                .replace(CLIENT + "DiscoveryRound", "table.addCandidates(found.announced());", "")
                .replace(
                    CLIENT + "DiscoveryRound", "table.addMembers(announcedMembers(found));", ""),
            new Worlds(RandomMoves.class, 13, 150),
            "no recovery"),
        MutantCase.story(
            SourceMutant.named("ignore the peers of a replica that does not list itself")
                .replace(
                    CLIENT + "DiscoveryRound",
                    "table.addMembers(announcedMembers(found));",
                    "if (found.members().containsKey(found.node())) {"
                        + " table.addMembers(found.announced()); }"),
            NonMemberScenariosTest.class,
            "clientFollowsThePeersOfANonMember",
            "the client reaches the leader"));
  }
}
