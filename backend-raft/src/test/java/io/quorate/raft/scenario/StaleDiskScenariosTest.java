// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.RaftConfig;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Tests that a member that has lost acknowledged writes is excluded from quorums. */
public final class StaleDiskScenariosTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @Test
  public void excludesMemberWithOutdatedDisk() {
    runScenario(SimNode::putBack);
  }

  @Test
  public void excludesMemberWithEmptyDisk() {
    runScenario((node, copy) -> node.wipe());
  }

  /**
   * Runs a scenario in which only two replicas store the latest write, and one of them loses it
   * while the other is down.
   */
  private static void runScenario(BiConsumer<SimNode, SimDisk.Copy> loseData) {
    Scenario s = Scenario.of(RaftWorlds.with(RaftConfig.defaults())).nodes(3).seed(7).start();
    s.await(s.client(1).put(1, 10));
    s.untilEqual();
    SimNode leader = s.leader();
    SimNode stale = s.follower(1);
    SimNode lagging = s.follower(2);
    SimDisk.Copy copy = stale.disk().copy();
    s.crash(stale);
    s.restart(stale);
    s.until(stale::isKnownToAll, TIMEOUT, "all peers have completed the handshake");
    s.crash(lagging);
    s.await(s.client(1).put(1, 11));
    s.crash(leader);

    loseData.accept(stale, copy);
    s.restart(stale);
    s.restart(lagging);
    s.until(() -> isExcluded(stale), TIMEOUT, "the replica is excluded");
    s.crash(stale);
    s.restart(stale);
    s.run(Duration.ofSeconds(3));
    assertThat(isExcluded(stale)).as("still excluded after a restart").isTrue();
    assertThat(s.cluster().leader()).as("one of three is not a quorum").isNull();

    s.restart(leader);
    Pending read = s.client(2).get(1);
    s.await(read);
    assertThat(read.value()).isEqualTo(11);
    s.until(stale::isAside, TIMEOUT, "the replica detects its data loss");
  }

  /** An empty directory waits until a majority with a leader has reported the group id. */
  private static boolean isExcluded(SimNode node) {
    return node.isAside() || node.isRejoiningAfterWipe();
  }
}
