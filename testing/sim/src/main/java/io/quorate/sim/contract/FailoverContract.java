// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Checks that a quorum backend stays correct and available if links, disks or leaders fail. */
public interface FailoverContract extends QuorumContract {
  @Test // The leader keeps working if one follower can reach the other replicas but not the leader.
  default void toleratesOneBrokenLink() {
    Scenario s = group();
    SimNode leader = s.leader();
    s.cut(leader, s.follower(1));
    long elections = s.count("leader.elected");
    s.puts(1, 30, 0);
    s.run(Duration.ofSeconds(3));
    assertThat(s.count("leader.elected")).isEqualTo(elections);
    assertThat(s.leader()).isSameAs(leader);
    s.check();
  }

  @Test // A leader with a stalled disk transfers leadership, so the group stays available.
  default void toleratesStalledLeaderDisk() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode old = s.leader();
    s.stallDisk(old, Duration.ofSeconds(20));
    s.client(1).put(1, 11);
    s.untilAnotherLeads(Duration.ofSeconds(10), old);
    s.await(s.client(2).put(2, 12));
    s.run(Duration.ofSeconds(12));
    s.check();
  }

  // A leader that resumes after a pause must not serve a stale read, even though it does not yet
  // know that it was deposed.
  @Test
  default void resumedLeaderServesNoStaleRead() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode old = s.leader();
    s.pause(old);
    s.untilAnotherLeads(Duration.ofSeconds(5), old);
    s.await(s.client(2).put(1, 11));
    s.cluster().nodes().stream()
        .filter(node -> node != old)
        .forEach(node -> s.happens("cut " + node.id() + " c1"));
    Pending read = s.client(1).get(1);
    s.resume(old);
    s.run(Duration.ofMillis(200));
    s.heal();
    s.await(read);
    assertThat(read.value()).isEqualTo(11);
    s.check();
  }

  @Test
  default void concurrentRecoveriesInAnIdleGroupDoNotDeadlock() {
    Scenario s = Scenario.of(withDefaults()).nodes(5).start();
    s.await(s.client(1).put(1, 1));
    s.run(Duration.ofSeconds(20));
    List<SimNode> lost = List.of(s.follower(1), s.follower(2));
    lost.forEach(SimNode::loseDisk);
    s.heal();
    s.run(Duration.ofSeconds(2));
    assertThat(lost)
        .allMatch(node -> Objects.requireNonNull(node.status()).role() == Role.FOLLOWER);
    s.check();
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
    return node.isAside() || node.isRejoiningAfterWipe();
  }
}
