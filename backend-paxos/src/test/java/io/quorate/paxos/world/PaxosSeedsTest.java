// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.PaxosConfig;
import io.quorate.sim.Simulation;
import io.quorate.sim.contract.FlexibleQuorumContract;
import io.quorate.sim.contract.PinnedSeeds;
import io.quorate.sim.contract.SwarmContract;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole groups under seeded faults. A seed that fails here becomes a story before it is mended. */
final class PaxosSeedsTest implements FlexibleQuorumContract {
  private static final Simulation SWARM =
      Simulation.of(PaxosWorlds.swarm()).time(Duration.ofSeconds(10));

  private static final List<String> RARE =
      List.of(
          "node.frozen inside a turn",
          "snapshot.installed",
          "log.conflict truncated",
          "note.paxos gap",
          "note.paxos transfer",
          "note.paxos repair",
          "session.command logged again",
          "node.crash inside a turn",
          "disk.restart with uncertain head",
          "operation.UNKNOWN Indeterminate",
          "read.linearizable",
          "read.bounded",
          "read.lease",
          "read.local");

  @Override
  public Simulation swarm() {
    return SWARM;
  }

  @Override
  public List<String> rare() {
    return RARE;
  }

  @Test
  void electionStormsHoldMessagesAcrossChangesOfLeadersAndDisks() {
    assertThat(SwarmContract.electionStorms(SWARM))
        .containsKeys(
            "storm.held until the receiver follows a leader",
            "storm.held until the receiver campaigns",
            "storm.held until the sender has restarted and follows a leader",
            "node.disk lost");
  }

  /** Members come and go while replicas do, and at the worst moments. */
  @Test
  void groupsThatChangeStayRight() {
    Simulation changing = SWARM.faults("members,crash,partition,takeover");
    assertThat(SwarmContract.staysRight(changing, 1, 12))
        .containsKeys("members.joint", "members.leader leaves");
  }

  /** Flexible Paxos. No disk is lost here: two copies bear the loss of one, not of a minority. */
  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  void fiveStayRightWithAnotherQuorumThanAMajority(int acceptQuorum) {
    Simulation flexible =
        Simulation.of(PaxosWorlds.with(PaxosConfig.defaults().withAcceptQuorum(acceptQuorum)))
            .nodes(5)
            .time(Duration.ofSeconds(10))
            .faults("crash,pause,partition,flap,clog,loss,reset,takeover,members");
    assertThat(SwarmContract.staysRight(flexible, 1, 2)).containsKey("leader.elected");
  }

  /** A check took a voter for one with a gap, because it did not watch who had an old disk. */
  @Test
  void aVoterOnAnOldCopyOfItsDiskHelpsToChangeTheMembers() {
    PinnedSeeds.assertPasses(SWARM.time(Duration.ofSeconds(60)).seed(91383));
  }
}
