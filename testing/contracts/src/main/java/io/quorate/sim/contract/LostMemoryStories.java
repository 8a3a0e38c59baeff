// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;

/**
 * What a replica does that has forgotten what it acknowledged, whatever majority its protocol
 * counts. Each story is told to a group of three that has just begun to follow a leader.
 */
public final class LostMemoryStories {
  private static final Duration SOON = Duration.ofSeconds(10);

  private LostMemoryStories() {}

  /**
   * A follower loses synced entries, gets a few back, and restarts once more. Until it has all of
   * them it helps nobody to lead who has none.
   *
   * @param fault takes the end of a log away: {@code lose-tail} or {@code lose-marker}
   */
  public static void aSecondRestartProvesNothing(Scenario s, String fault) {
    s.await(s.client(1).put(1, 1));
    s.run(Duration.ofMillis(200));
    SimNode leader = s.leader();
    SimNode forgetful = s.follower(1);
    SimNode late = s.follower(2);
    s.isolate(late);
    for (int i = 2; i <= 20; i++) {
      s.await(s.client(1).put(1, i));
    }
    s.run(Duration.ofMillis(100));
    long end = forgetful.disk().lastSlot();
    s.happens(fault + " " + forgetful.id() + " by 8 for 1ms");
    s.until(() -> forgetful.disk().lastSlot() > end - 8, SOON, "something is back");
    assertThat(forgetful.disk().lastSlot()).as("not all of it").isLessThan(end);
    s.crash(leader);
    s.crash(forgetful);
    s.heal();
    s.crash(leader); // before it says anything
    s.run(Duration.ofSeconds(5));
    assertThat(s.cluster().leader()).as("who has all is away").isNull();
    s.heal();
    Pending read = s.client(2).get(1);
    s.await(read);
    assertThat(read.value()).isEqualTo(20);
    s.check();
  }
}
