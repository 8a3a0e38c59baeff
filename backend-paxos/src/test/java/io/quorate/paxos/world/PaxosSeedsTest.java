// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.PaxosConfig;
import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.contract.PinnedSeeds;
import io.quorate.sim.contract.SwarmContract;
import io.quorate.sim.trace.TraceKind;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole groups under seeded faults. A seed that fails here becomes a story before it is mended. */
final class PaxosSeedsTest implements SwarmContract {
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
    StringBuilder script = new StringBuilder("time 160s\nclients 1\n");
    for (int storm = 0; storm < 16; storm++) {
      script.append("at " + 10 * storm + "s election-storm by " + storm + "\n");
    }
    SimResult result = SWARM.run(SimScript.parse(script.toString()));
    assertThat(result.failure()).as(result.report()).isNull();
    assertThat(result.coverage())
        .containsKeys(
            "storm.held until the receiver follows a leader",
            "storm.held until the receiver campaigns",
            "storm.held until the sender has restarted and follows a leader",
            "node.disk lost");
  }

  @Test
  void seedsDrawQuorumsBelowAndAboveAMajority() {
    Simulation five = SWARM.nodes(5);
    assertThat(LongStream.rangeClosed(1, 100).mapToObj(seed -> five.seed(seed).plan().quorum()))
        .containsOnly(0, 2, 4);
  }

  @Test
  void twoOfFiveCommitWithAQuorumOfTwo() {
    String script =
        """
        time 3s
        nodes 5
        quorum 2
        at 1s crash follower
        at 1s crash follower
        at 1s crash follower
        """;
    SimResult result = SWARM.capture().run(SimScript.parse(script));
    assertThat(result.failure()).as(result.report()).isNull();
    assertThat(result.trace())
        .anyMatch(line ->
            line.kind() == TraceKind.COMMIT
                && line.nanos() > 2_000_000_000L
                && line.nanos() < 3_000_000_000L);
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
    SimResult result = PinnedSeeds.replay(SWARM.time(Duration.ofSeconds(60)).seed(91383));
    assertThat(result.failure()).as(result.report()).isNull();
  }
}
