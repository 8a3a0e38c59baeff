// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.PaxosConfig;
import io.quorate.sim.Simulation;
import io.quorate.sim.contract.FlexibleQuorumContract;
import io.quorate.sim.contract.QuorumSwarmContract;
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
final class PaxosRandomizedTest implements QuorumSwarmContract, FlexibleQuorumContract {
  private static final Simulation SWARM =
      Simulation.of(PaxosWorlds.swarm()).time(Duration.ofSeconds(10));

  @Override
  public Simulation swarm() {
    return SWARM;
  }

  @Override
  public List<String> ownRareEvents() {
    return List.of("note.paxos gap", "note.paxos transfer", "note.paxos repair");
  }

  @Override
  public List<String> ownStormEvents() {
    return List.of(
        "storm.held until the receiver follows a leader",
        "storm.held until the receiver campaigns");
  }

  @Override
  public List<String> ownMembershipEvents() {
    return List.of("members.joint");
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

  /** Regression test: each announcement of a snapshot caused a handshake, and that another one. */
  @Test
  void handshakesAndAnnouncementsDoNotFormALoop() {
    RegressionSeedRunner.assertPasses(SWARM.seed(2042));
  }
}
