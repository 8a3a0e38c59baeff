// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.story;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.contract.LostConnectionStories;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Connections that break tell of deaths, mostly. */
public final class LostConnectionStoriesTest {
  private static Scenario group() {
    return Scenario.of(PaxosWorlds.with(PaxosConfig.defaults())).seed(7).start();
  }

  @Test
  public void aDeadLeaderIsMissedAtOnce() {
    LostConnectionStories.aDeadLeaderIsMissedAtOnce(group(), Duration.ofMillis(60));
  }

  @Test
  public void commandsWaitForTheNextLeader() {
    assertThat(LostConnectionStories.commandsWaitForTheNextLeader(group(), Duration.ofMillis(60)))
        .as("who promises sends them on before the ballot is won")
        .isTrue();
  }

  @Test
  public void whoIsHeardStays() {
    LostConnectionStories.whoIsHeardStays(group());
  }

  @Test
  public void breakingConnectionsLeaveALeader() {
    LostConnectionStories.breakingConnectionsLeaveALeader(group());
  }
}
