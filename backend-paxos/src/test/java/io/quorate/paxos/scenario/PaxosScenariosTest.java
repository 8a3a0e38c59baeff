// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.world.PaxosSimPlugin;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.FailoverContract;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the backend-independent failure scenarios against the Paxos backend. */
public final class PaxosScenariosTest implements FailoverContract {
  @Override
  public SimBackend backend() {
    return new PaxosSimPlugin().backend();
  }

  @Override
  public SimBackend withDefaults() {
    return PaxosWorlds.with(PaxosConfig.defaults());
  }

  @Override
  public SimBackend withLeases() {
    return PaxosWorlds.with(PaxosConfig.defaults().with(new PaxosConfig.Leases(true, 0.01)));
  }

  @Override
  public SimBackend withSingleEntries() {
    return PaxosWorlds.with(
        PaxosConfig.defaults().with(new PaxosConfig.Pipeline(1, 0, 32, 16 << 20, 64 << 20)));
  }

  @Test // Rule: Do not promise a ballot until recovery completes
  public void recoverySurvivesRestartsAfterLostMarker() {
    restartTwiceAfter("lose-marker");
  }

  @Test
  void leaderWaitsForAProposedVoterThatLosesItsDisk() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode remaining = s.follower(2);
    long proposed = s.count("members.proposed");
    s.happens("remove " + s.follower(1).id());
    s.until(() -> s.count("members.proposed") > proposed, SOON, "the removal is proposed");
    s.crash(remaining);
    s.run(Duration.ofSeconds(15));
    s.await(s.client(1).get(1));

    remaining.loseDisk();
    s.restart(remaining);

    s.await(s.client(1).put(1, 11));
    s.check();
  }

  @Test
  void leavingVoterDoesNotTakeOverIfNoQuorumWouldRemain() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    SimNode remaining = s.follower(2);
    long proposed = s.count("members.proposed");
    s.happens("replace " + s.follower(1).id() + " n4");
    s.until(() -> s.count("members.proposed") > proposed + 1, SOON, "the promotion is proposed");
    s.cutOneWay(remaining, leader);
    s.crash(s.node(4));
    long ballot = leader.status().epoch();

    s.run(Duration.ofSeconds(20));

    assertThat(leader.status().epoch()).as("the ballot").isEqualTo(ballot);
  }
}
