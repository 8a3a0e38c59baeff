// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.scenario;

import static io.quorate.sim.contract.DamagedLogStories.checkRepaired;
import static io.quorate.sim.contract.DamagedLogStories.corrupt;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.PaxosConfig.Pipeline;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.DamagedLogStories;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that corrupt log entries are repaired from intact copies on peers. */
public final class DamagedLogScenariosTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Starts a group that caches very few log entries in memory, so that entries are read from disk.
   */
  private static Scenario startGroup() {
    PaxosConfig config = PaxosConfig.defaults().with(new Pipeline(4_000, 0, 32, 1 << 20, 1_000));
    RuntimeLimits limits = DamagedLogStories.limits(1 << 30, 2, 1_000);
    return Scenario.of(PaxosWorlds.with(config)).seed(11).limits(limits).start();
  }

  @Test
  public void repairsFollower() {
    Scenario s = startGroup();
    s.puts(1, 30, 100);
    SimNode follower = s.follower(1);
    s.crash(follower);
    corrupt(follower, 5, 6, 7, 20, follower.disk().lastSlot());
    s.puts(1, 5, 100);
    s.restart(follower);
    checkRepaired(s);
  }

  @Test // All replicas restart at the same time, each with different corrupt entries.
  public void repairsDifferentSlotsOnAllReplicas() {
    Scenario s = startGroup();
    s.puts(1, 30, 100);
    s.run(TIMEOUT);
    s.cluster().nodes().forEach(s::crash);
    long slot = 4;
    for (SimNode node : s.cluster().nodes()) {
      corrupt(node, slot, slot + 10, slot + 11);
      slot += 3;
    }
    s.cluster().nodes().forEach(s::restart);
    s.puts(2, 5, 100);
    checkRepaired(s);
  }

  @Test
  public void repairsVotersFromALearner() {
    Scenario s = startGroup();
    List<SimNode> voters = List.copyOf(s.cluster().nodes());
    s.puts(1, 30, 100);
    s.happens("add-learner n4");
    s.run(TIMEOUT);
    voters.forEach(s::crash);
    voters.forEach(voter -> corrupt(voter, 5));

    voters.forEach(s::restart);
    s.run(TIMEOUT);

    assertThat(voters)
        .as("the repaired voters")
        .allMatch(voter -> voter.disk().damaged().isEmpty());
    checkRepaired(s);
  }

  @Test
  public void aLostTruncationIsRepairedFromPeers() {
    DamagedLogStories.aLostTruncationIsRepairedFromPeers(
        () -> PaxosWorlds.with(PaxosConfig.defaults()));
  }

  @Test
  public void leaderWithUnrepairableEntryTransfersLeadership() {
    DamagedLogStories.aLeaderThatCannotFeedLetsAnotherLead(startGroup());
  }

  @Test
  public void damagedLeaderWithoutASuccessorCampaignsPromptly() {
    DamagedLogStories.onlyElectableReplicaCampaignsPromptly(
        Scenario.of(PaxosWorlds.with(PaxosConfig.defaults())).start());
  }
}
