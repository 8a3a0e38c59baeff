// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Checks that a quorum backend stays correct and available if links, disks or leaders fail. */
public interface FailoverContract extends QuorumContract {

  /** Returns the further scenario files of this backend. */
  List<String> ownScenarioFiles();

  @Override
  default List<String> scenarioFiles() {
    List<String> files = new ArrayList<>(QuorumContract.super.scenarioFiles());
    files.addAll(List.of("quorum/failover", "quorum/log-repair"));
    files.addAll(ownScenarioFiles());
    return files;
  }

  @Test
  default void excludesMemberWithOutdatedDisk() {
    loseTheLatestWrite(SimNode::putBack);
  }

  @Test
  default void excludesMemberWithEmptyDisk() {
    loseTheLatestWrite((node, copy) -> node.wipe());
  }

  /**
   * Runs a scenario in which only two replicas store the latest write, and one of them loses it
   * while the other is down.
   */
  private void loseTheLatestWrite(BiConsumer<SimNode, SimDisk.Copy> loseData) {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    s.untilEqual();
    SimNode leader = s.leader();
    SimNode stale = s.follower(1);
    SimNode lagging = s.follower(2);
    SimDisk.Copy copy = stale.disk().copy();
    s.crash(stale);
    s.restart(stale);
    s.until(stale::isKnownToAll, Duration.ofSeconds(5), "all peers have completed the handshake");
    s.crash(lagging);
    s.await(s.client(1).put(1, 11));
    s.crash(leader);

    loseData.accept(stale, copy);
    s.restart(stale);
    s.restart(lagging);
    s.until(() -> isExcluded(stale), Duration.ofSeconds(5), "the replica is excluded");
    s.crash(stale);
    s.restart(stale);
    s.run(Duration.ofSeconds(3));
    assertThat(isExcluded(stale)).as("still excluded after a restart").isTrue();
    assertThat(s.cluster().leader()).as("one of three is not a quorum").isNull();

    s.restart(leader);
    assertThat(s.read(2, 1)).isEqualTo(11);
    s.until(stale::isAside, Duration.ofSeconds(5), "the replica detects its data loss");
    stale.recoverOnceAside();
    s.check();
  }

  /** An empty directory waits until a majority with a leader has reported the group id. */
  private static boolean isExcluded(SimNode node) {
    return node.isAside() || node.data().isRejoiningAfterWipe();
  }
}
