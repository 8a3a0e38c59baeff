// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.PaxosConfig;
import io.quorate.sim.Simulation;
import io.quorate.sim.contract.FlexibleQuorumContract;
import io.quorate.sim.contract.RegressionSeedRunner;
import io.quorate.sim.contract.SwarmContract;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs simulated Paxos groups with random fault injection. If a seed fails, reproduce the failure
 * as a scripted scenario before fixing the bug.
 */
final class PaxosRandomizedTest implements FlexibleQuorumContract {
  private static final Simulation SWARM =
      Simulation.of(PaxosWorlds.swarm()).time(Duration.ofSeconds(10));

  private static final List<String> RARE_EVENTS =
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
    return RARE_EVENTS;
  }

  @Test
  @Tag("full")
  void electionStormsDelayMessagesAcrossFailoversAndDiskLoss() {
    assertThat(SwarmContract.runElectionStorms(SWARM))
        .containsKeys(
            "storm.held until the receiver follows a leader",
            "storm.held until the receiver campaigns",
            "storm.held until the sender has restarted and follows a leader",
            "node.disk lost");
  }

  /** Combines membership changes with crashes, partitions and leader changes. */
  @Test
  @Tag("full")
  void staysCorrectDuringMembershipChanges() {
    Simulation changing = SWARM.features("none").faults("members,crash,partition,takeover");
    assertThat(SwarmContract.staysRight(changing, 1, 12))
        .containsKeys("members.joint", "members.leader leaves");
  }

  /**
   * Tests Flexible Paxos. Disk loss is excluded, because an entry stored on only two replicas would
   * not survive the loss of two disks.
   */
  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  @Tag("full")
  void staysCorrectWithFlexibleQuorums(int acceptQuorum) {
    Simulation flexible =
        Simulation.of(PaxosWorlds.with(PaxosConfig.defaults().withAcceptQuorum(acceptQuorum)))
            .nodes(5)
            .time(Duration.ofSeconds(10))
            .faults("crash,pause,partition,flap,clog,loss,reset,takeover,members");
    assertThat(SwarmContract.staysRight(flexible, 1, 2)).containsKey("leader.elected");
  }

  /**
   * Regression test: an invariant check overlooked the votes of a replica that had restarted from
   * an outdated copy of its disk.
   */
  @Test
  void membershipChangeToleratesVoterWithStaleDisk() {
    RegressionSeedRunner.assertPasses(SWARM.time(Duration.ofSeconds(60)).seed(91383));
  }
}
