// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static io.quorate.sim.contract.DamagedLogStories.checkRepaired;
import static io.quorate.sim.contract.DamagedLogStories.corrupt;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.DamagedLogStories;
import io.quorate.sim.contract.LogRepairContract;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests that corrupt log entries are repaired from intact copies on peers. */
public final class DamagedLogScenariosTest implements LogRepairContract {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Configures a group that caches very few log entries in memory, so that entries are read from
   * disk.
   */
  private static Scenario.Builder withTinyLogWindow() {
    RaftConfig config =
        RaftConfig.defaults().with(new RaftConfig.Pipeline(4_000, 8, 64_000, 32, 1 << 20, 1_000));
    return Scenario.of(RaftWorlds.with(config)).seed(11).limits(limits(1 << 30, Duration.ZERO));
  }

  private static RuntimeLimits limits(long snapshotEveryLogBytes, Duration scrubEvery) {
    return DamagedLogStories.limits(snapshotEveryLogBytes, 2, 1_000).withScrubEvery(scrubEvery);
  }

  @Override
  public SimBackend withDefaults() {
    return RaftWorlds.with(RaftConfig.defaults());
  }

  @Override
  public Scenario startGroup() {
    return withTinyLogWindow().start();
  }

  @Test // Scrubbing, catch-up and replay all read the log.
  void readsWaitForAFreeDescriptor() {
    Scenario s = withTinyLogWindow().limits(limits(1 << 30, Duration.ofSeconds(1))).start();
    s.puts(1, 30, 100);
    SimNode follower = s.follower(1);
    s.crash(follower);
    s.puts(1, 30, 100);
    s.cluster().nodes().forEach(node -> node.disk().exhaustDescriptors());
    s.restart(follower);
    s.run(Duration.ofSeconds(5));
    assertThat(s.cluster().nodes()).allMatch(SimNode::isLive);
    assertThat(follower.disk().lastSlot()).isLessThan(s.leader().disk().lastSlot());
    s.heal();
    s.untilEqual();
    s.check();
  }

  @Test // A leader that restarts with corrupt entries repairs them from its peers.
  void repairsLeader() {
    Scenario s = startGroup();
    s.puts(1, 30, 100);
    SimNode leader = s.leader();
    s.crash(leader);
    corrupt(leader, 3, 12, 13, 14, leader.disk().lastSlot());
    s.restart(leader);
    s.puts(2, 5, 100);
    checkRepaired(s);
  }

  @Test // A disk read that hits a corrupt entry pauses replication until the entry is repaired.
  void leaderRepairsEntryBeforeSendingIt() {
    Scenario s = startGroup();
    s.puts(1, 3, 100);
    SimNode late = s.follower(1);
    s.crash(late);
    s.puts(1, 30, 100);
    SimNode leader = s.leader();
    corrupt(leader, late.disk().lastSlot() + 1, late.disk().lastSlot() + 4);
    s.restart(late);
    checkRepaired(s);
    assertThat(s.count("log.damage met")).isPositive();
  }

  // The background disk scrub detects corruption and misdirected writes in entries that would
  // otherwise never be read.
  @Test
  void scrubDetectsLatentCorruption() {
    Scenario s = withTinyLogWindow().limits(limits(1 << 30, Duration.ofSeconds(2))).start();
    s.puts(1, 30, 100);
    SimDisk disk = s.follower(1).disk();
    assertThat(disk.rotEntry(4, 900)).isTrue();
    assertThat(disk.misdirect(9, 10)).isTrue();
    SimNode follower = s.follower(1);
    checkRepaired(s);
    s.run(TIMEOUT); // Wait for the disk scrub to finish.
    Map<String, Long> counters = Objects.requireNonNull(follower.report()).counters();
    assertThat(counters.get("log_scrubs")).isPositive();
    assertThat(counters.get("entries_repaired")).isEqualTo(2);
  }

  @Test // The peers have already compacted the corrupt entries, so the replica needs a snapshot.
  void snapshotReplacesEntriesCompactedOnPeers() {
    RaftConfig config =
        RaftConfig.defaults()
            .with(new RaftConfig.Pipeline(4_000, 8, 64_000, 32, 1 << 20, 1_000))
            .with(new RaftConfig.Snapshots(1 << 16, 0, 0));
    Scenario s =
        Scenario.of(RaftWorlds.with(config)).seed(5).limits(limits(3_000, Duration.ZERO)).start();
    s.puts(1, 8, 100);
    SimNode follower = s.follower(1);
    s.crash(follower);
    SimDisk disk = follower.disk();
    corrupt(follower, disk.lastSlot() - 1, disk.lastSlot());
    s.puts(1, 60, 100);
    assertThat(s.leader().disk().base().slot()).isGreaterThan(disk.lastSlot());
    s.restart(follower);
    checkRepaired(s);
    assertThat(s.count("snapshot.installed")).isPositive();
  }

  @Test
  public void leaderWithUnrepairableEntryTransfersLeadership() {
    RaftConfig config =
        RaftConfig.defaults()
            .with(new RaftConfig.Pipeline(4_000, 8, 64_000, 32, 1 << 20, 1_000))
            .with(new RaftConfig.Snapshots(1 << 16, 0, 0));
    DamagedLogStories.aLeaderThatCannotFeedLetsAnotherLead(
        Scenario.of(RaftWorlds.with(config)).limits(limits(1 << 30, Duration.ZERO)).start());
  }

  // The corrupt entry can be discarded because all peers report it as absent, which proves that it
  // was never committed.
  @Test
  void discardsUncommittedCorruptEntry() {
    Scenario s = startGroup();
    s.puts(1, 10, 100);
    s.run(TIMEOUT);
    final SimNode leader = s.leader();
    List<SimNode> others = s.cluster().nodes().stream().filter(n -> n != leader).toList();
    s.crash(others.get(1));
    s.happens("isolate " + leader.id() + " for 100ms");
    long slot = leader.disk().lastSlot() + 1;
    Pending lost = s.client(1).put(1, 77);
    s.until(() -> leader.disk().lastSlot() >= slot, TIMEOUT, "only the leader has the entry");
    s.crash(leader);
    s.crash(others.get(0));
    s.run(Duration.ofSeconds(1));
    corrupt(leader, slot);
    s.restart(leader);
    s.restart(others.get(0));
    s.until(
        () -> s.cluster().leader() == leader,
        TIMEOUT,
        "the replica with the longest log is elected");
    s.run(TIMEOUT);
    assertThat(leader.disk().isDamaged(slot)).as("one nack is not enough").isTrue();
    assertThat(s.count("note.raft repair discard")).isZero();
    s.restart(others.get(1));
    s.until(() -> s.count("note.raft repair discard") > 0, TIMEOUT, "the entry is discarded");
    s.until(lost::isDone, Duration.ofSeconds(20), "the client learns the outcome");
    checkRepaired(s);
  }

  // A committed entry must not be discarded, even if both of its copies are corrupt and the third
  // replica never received it.
  @Test
  void keepsCommittedEntryWithTwoCorruptCopies() {
    Scenario s = startGroup();
    s.puts(1, 10, 100);
    SimNode late = s.follower(1);
    s.crash(late);
    s.puts(1, 1, 100);
    s.run(TIMEOUT);
    long slot = s.leader().disk().lastSlot();
    for (SimNode node : s.cluster().nodes()) {
      if (node != late) {
        s.crash(node);
        corrupt(node, slot);
      }
    }
    s.cluster().nodes().forEach(s::restart);
    s.run(Duration.ofSeconds(20));
    for (SimNode node : s.cluster().nodes()) {
      assertThat(node.disk().isDamaged(slot)).isEqualTo(node != late);
    }
    assertThat(s.count("note.raft repair discard")).isZero();
  }

  @Test
  public void damagedLeaderWithoutASuccessorCampaignsPromptly() {
    DamagedLogStories.onlyElectableReplicaCampaignsPromptly(Scenario.of(withDefaults()).start());
  }
}
