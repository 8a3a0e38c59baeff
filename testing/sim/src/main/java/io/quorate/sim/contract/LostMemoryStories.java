// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;

/**
 * Scenarios in which a replica loses entries that it has acknowledged. Each takes a group of three
 * replicas that has just elected a leader.
 */
public final class LostMemoryStories {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private LostMemoryStories() {}

  /**
   * Checks that a second restart does not end recovery. A follower loses synced entries, recovers
   * some of them, and restarts again. Until it has all of them, it must not help elect a replica
   * that lacks them.
   *
   * @param fault the fault that removes the tail of the log: {@code lose-tail} or {@code
   *     lose-marker}
   */
  public static void aSecondRestartProvesNothing(Scenario s, String fault) {
    s.await(s.client(1).put(1, 1));
    s.run(Duration.ofMillis(200));
    SimNode leader = s.leader();
    SimNode damaged = s.follower(1);
    SimNode lagging = s.follower(2);
    s.isolate(lagging);
    for (int i = 2; i <= 20; i++) {
      s.await(s.client(1).put(1, i));
    }
    s.run(Duration.ofMillis(100));
    long end = damaged.disk().lastSlot();
    s.happens(fault + " " + damaged.id() + " by 8 for 1ms");
    s.until(() -> damaged.disk().lastSlot() > end - 8, TIMEOUT, "some lost entries are recovered");
    assertThat(damaged.disk().lastSlot()).as("last slot after partial recovery").isLessThan(end);
    s.crash(leader);
    s.crash(damaged);
    s.heal();
    s.crash(leader); // heal() restarted the leader, so crash it again before it can send a message.
    s.run(Duration.ofSeconds(5));
    assertThat(s.cluster().leader())
        .as("elected leader while the only replica with a complete log is down")
        .isNull();
    s.heal();
    Pending read = s.client(2).get(1);
    s.await(read);
    assertThat(read.value()).isEqualTo(20);
    s.check();
  }
}
