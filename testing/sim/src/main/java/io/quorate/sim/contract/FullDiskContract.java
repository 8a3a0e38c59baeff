// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.SessionOptions;
import io.quorate.api.SessionOptions.Order;
import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scenarios with full and stalled disks. */
public interface FullDiskContract {
  Duration TIMEOUT = Duration.ofSeconds(10);
  Duration LONG = Duration.ofSeconds(30);

  /** The time in which a leader notices that space was freed. */
  Duration RESUME = Duration.ofSeconds(1);

  /** Returns the backend with its default settings. */
  SimBackend withDefaults();

  /** Starts three replicas and waits for a leader. */
  Scenario group();

  @Test
  default void deletesPassRefusedCommandsOnFullDisks() {
    FullDiskDeletesScenario.run(withDefaults(), 3);
    FullDiskDeletesScenario.run(withDefaults(), 1);
  }

  @Test
  @Tag("full")
  default void leaderThatDependsOnABrokenDiskIsReplaced() {
    leaderDependsOnABrokenDisk(groupOf(5), false);
    leaderDependsOnABrokenDisk(groupOf(5), true);
  }

  @Test
  @Tag("full")
  default void bareQuorumWithABrokenDiskServesReads() {
    brokenBareQuorumServesReads(groupOf(5), false);
    brokenBareQuorumServesReads(groupOf(5), true);
  }

  /** Checks that a leader with a full disk transfers leadership, and that writes continue. */
  @Test
  default void aFullLeaderHandsOver() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode old = s.leader();
    s.happens("fill-disk " + old.id() + " for 60s");
    Pending write = s.client(1).put(1, 11);
    s.untilAnotherLeads(TIMEOUT, old);
    s.await(write);
    s.puts(2, 20, 2_000);
    s.run(LONG);
    assertThat(s.leader()).isNotSameAs(old);
    assertThat(old.isLive()).isTrue();
    assertThat(healthOf(old)).contains("disk is full");
    s.check();
  }

  /**
   * Checks that a follower with a full disk does not block the group, and catches up once it has
   * free space.
   */
  @Test
  default void followerWithFullDiskDoesNotBlockWrites() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    SimNode full = s.follower(1);
    long elections = s.count("leader.elected");
    s.happens("fill-disk " + full.id() + " for 60s");
    s.puts(1, 60, 2_000);
    s.run(LONG);
    s.puts(1, 10, 2_000);
    assertThat(s.leader()).isSameAs(leader);
    assertThat(s.count("leader.elected")).isEqualTo(elections);
    assertThat(full.disk().lastSlot()).isLessThan(leader.disk().lastSlot() - 20);
    s.run(LONG);
    s.untilEqual(); // The follower must catch up without operator action.
    s.check();
  }

  /** Checks that replication to a follower resumes after its full disk is replaced. */
  @Test
  default void replicationResumesAfterFullDiskIsReplaced() {
    Scenario s = group();
    s.puts(1, 20, 2_000);
    SimNode full = s.follower(1);
    s.happens("fill-disk " + full.id() + " for 60s");
    s.puts(1, 20, 2_000);
    s.run(Duration.ofSeconds(1));
    full.loseDisk();
    full.disk().heal();
    s.restart(full);
    s.puts(1, 5, 2_000);
    s.untilEqual();
    s.check();
  }

  /**
   * Checks that reads succeed while all disks are full, even after all replicas restart, and that
   * writes resume once space is freed.
   */
  @Test
  default void readsSucceedWhenAllDisksAreFull() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    s.happens("fill-disk n1+n2+n3");
    List<Pending> writes =
        List.of(s.client(1).putLarge(1, 11, 9_000), s.client(2).putLarge(1, 11, 9_000));
    s.run(Duration.ofSeconds(1));
    Pending late = s.client(3).put(1, 12);
    s.run(Duration.ofSeconds(2));
    assertThat(late.succeeded()).isFalse();
    assertReadsSucceed(s);
    assertThat(healthOf(s.leader())).contains("disk is full");
    List.copyOf(s.cluster().nodes()).forEach(s::crash);
    List.copyOf(s.cluster().nodes()).forEach(s::restart);
    s.until(() -> s.cluster().leader() != null, TIMEOUT, "a leader is elected");
    assertReadsSucceed(s);
    assertThat(s.cluster().nodes()).allMatch(SimNode::isLive);
    s.heal();
    s.until(() -> writes.stream().allMatch(Pending::isDone), LONG, "the writes complete");
    s.run(RESUME);
    s.await(s.client(4).put(1, 13));
    s.check();
  }

  /**
   * Checks that a leader rejects writes and reports the cause when a majority of disks are full.
   */
  @Test
  default void writesAreRejectedWhenMajorityOfDisksAreFull() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    s.happens("fill-disk " + s.follower(1).id() + "+" + s.follower(2).id());
    s.client(1).putLarge(2, 20, 2_000);
    s.until(
        () -> healthOf(leader).contains("too few replicas have free disk space"),
        TIMEOUT,
        "the leader reports the full disks");
    Pending write = s.client(2).put(1, 11);
    assertReadsSucceed(s);
    assertThat(write.isRefused()).isTrue();
    s.heal();
    s.run(RESUME);
    s.await(s.client(2).put(1, 11));
    s.check();
  }

  private Scenario groupOf(int nodes) {
    return Scenario.of(withDefaults()).nodes(nodes).seed(7).start();
  }

  private static void assertReadsSucceed(Scenario s) {
    for (int i = 0; i < 5; i++) {
      s.await(s.client(5).get(1));
      s.run(Duration.ofMillis(500));
    }
  }

  private static String healthOf(SimNode node) {
    ReplicaReport report = node.report();
    return report == null ? "" : report.health();
  }

  /** Two followers hear the leader, so they start no election, but it does not hear them. */
  private static void leaderDependsOnABrokenDisk(Scenario s, boolean full) {
    s.await(s.client(1).put(1, 1));
    SimNode old = s.leader();
    s.cutOneWay(s.follower(1), old);
    s.cutOneWay(s.follower(2), old);
    if (full) {
      s.follower(3).disk().setFull(true);
    } else {
      s.stallDisk(s.follower(3), Duration.ofSeconds(20));
    }
    s.client(1).put(1, 2);
    s.untilAnotherLeads(Duration.ofSeconds(15), old);
    s.await(s.client(2).put(1, 3));
    s.heal();
    s.check();
  }

  /** The leader cannot know that its only connected follower could reach a quorum with space. */
  @Test
  @Tag("full")
  default void fullLeaderThatIsCutOffFromAFollowerIsReplaced() {
    Scenario s = group();
    for (int i = 10; i < 12; i++) { // Their keep-alives continue to commit.
      s.await(s.client(i, new SessionOptions(Order.NONE, Duration.ofSeconds(1))).put(1, 1));
    }
    SimNode old = s.leader();
    s.cutOneWay(s.follower(1), old);
    old.disk().setFull(true);
    s.untilAnotherLeads(Duration.ofSeconds(15), old);
    s.await(s.client(2).put(1, 2));
    s.heal();
    s.check();
  }

  /** A replica that lost its disk may wait for the dead voter, whichever replica leads. */
  @Test
  @Tag("full")
  default void fullAndRecoveringVotersCauseNoTransfers() {
    Scenario s = groupOf(5);
    s.await(s.client(1).put(1, 1));
    s.untilEqual();
    int elections = s.cluster().oracle().leaders().size();
    SimNode lost = s.follower(2);
    s.follower(3).disk().setFull(true);
    s.crash(s.follower(4));
    s.await(s.client(1).put(1, 2));
    s.happens("lose-disk " + lost.id() + " for 1s");
    s.run(Duration.ofSeconds(40));
    assertThat(s.cluster().oracle().leaders()).as("all leaders").hasSize(elections);
  }

  /** No leader can help here, and an election may not succeed. */
  private static void brokenBareQuorumServesReads(Scenario s, boolean full) {
    s.await(s.client(1).put(1, 1));
    s.untilEqual();
    SimNode leader = s.leader();
    int elections = s.cluster().oracle().leaders().size();
    if (full) {
      s.follower(3).disk().setFull(true);
    } else {
      s.stallDisk(s.follower(3), Duration.ofSeconds(90));
    }
    s.crash(s.follower(1));
    s.crash(s.follower(2));
    s.client(1).put(1, 2);
    s.run(Duration.ofSeconds(30));
    assertThat(s.cluster().leader()).as("the leader of a bare quorum").isSameAs(leader);
    assertThat(s.cluster().oracle().leaders()).hasSize(elections);
    assertReadsSucceed(s);
  }

  @Test
  @Tag("full")
  default void bareQuorumKeepsItsLeaderAndOutlastsAHungDisk() {
    Scenario s = groupOf(5);
    s.await(s.client(1).put(1, 1));
    s.untilEqual();
    s.crash(s.follower(1));
    s.crash(s.follower(2));
    int elections = s.cluster().oracle().leaders().size();
    for (int i = 0; i < 8; i++) {
      s.stallDisk(s.follower(3), Duration.ofSeconds(3));
      s.await(s.client(1).put(1, i));
    }
    assertThat(s.cluster().oracle().leaders()).as("leaders with a slow disk").hasSize(elections);

    s.stallDisk(s.follower(3), Duration.ofSeconds(15));
    s.client(1).put(1, 10);
    s.run(Duration.ofSeconds(15));
    s.await(s.client(2).put(1, 11));
    s.heal();
    s.check();
  }
}
