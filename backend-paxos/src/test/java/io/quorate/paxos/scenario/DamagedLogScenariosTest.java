// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.scenario;

import static io.quorate.sim.contract.DamagedLogStories.checkRepaired;
import static io.quorate.sim.contract.DamagedLogStories.corrupt;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.PaxosConfig.Pipeline;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.DamagedLogStories;
import io.quorate.sim.contract.LogRepairContract;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that corrupt log entries are repaired from intact copies on peers. */
public final class DamagedLogScenariosTest implements LogRepairContract {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Starts a group that caches very few log entries in memory, so that entries are read from disk.
   */
  @Override
  public Scenario startGroup() {
    PaxosConfig config = PaxosConfig.defaults().with(new Pipeline(4_000, 0, 32, 1 << 20, 1_000));
    RuntimeLimits limits = DamagedLogStories.limits(1 << 30, 2, 1_000);
    return Scenario.of(PaxosWorlds.with(config)).seed(11).limits(limits).start();
  }

  @Override
  public SimBackend withDefaults() {
    return PaxosWorlds.with(PaxosConfig.defaults());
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
  public void leaderWithUnrepairableEntryTransfersLeadership() {
    DamagedLogStories.aLeaderThatCannotFeedLetsAnotherLead(startGroup());
  }

  @Test
  public void damagedLeaderWithoutASuccessorCampaignsPromptly() {
    DamagedLogStories.onlyElectableReplicaCampaignsPromptly(Scenario.of(withDefaults()).start());
  }
}
