// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.story;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.RaftConfig;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.contract.LostConnectionStories;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Connections that break tell of deaths, mostly. */
public final class LostConnectionStoriesTest {
  private static Scenario group() {
    return Scenario.of(RaftWorlds.with(RaftConfig.defaults())).seed(7).start();
  }

  @Test
  public void aDeadLeaderIsMissedAtOnce() {
    LostConnectionStories.aDeadLeaderIsMissedAtOnce(group(), Duration.ofMillis(60));
  }

  @Test
  public void commandsWaitForTheNextLeader() {
    assertThat(LostConnectionStories.commandsWaitForTheNextLeader(group(), Duration.ofMillis(60)))
        .as("who gives way sends them on before the votes are counted")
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
