// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.SessionOptions;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.DamagedLogStories;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Scripted Raft scenarios, each with a single kind of failure. */
final class FailureScenariosTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static Scenario.Builder scenario() {
    return Scenario.of(RaftWorlds.with(RaftConfig.defaults())).seed(7);
  }

  @Test
  void coldStartReturnsBeforeFirstElection() {
    Scenario s = scenario().startCold();
    assertThat(s.world().now()).isZero();
    assertThat(s.cluster().leader()).isNull();
    s.isolate(s.node(1));
    s.untilAnotherLeads(TIMEOUT, s.node(1));
    s.await(s.client(1).put(1, 10));
    s.check();
  }

  @Test // Raft paper §5.1: the majority elects a new leader, and the old one steps down.
  void isolatedLeaderCannotCommitAndIsReplaced() {
    Scenario s = scenario().start();
    s.await(s.client(1).put(1, 10));
    SimNode old = s.leader();
    s.isolate(old);
    long before = old.commitSlot();
    Pending write = s.client(1).put(1, 11);
    s.untilAnotherLeads(TIMEOUT, old);
    assertThat(old.commitSlot()).isEqualTo(before);
    s.heal();
    s.await(write);
    assertThat(s.read(2, 1)).isEqualTo(11);
    s.check();
  }

  // An entry from an earlier term is not committed just because a majority stores it (Raft paper
  // §5.4.2, Figure 8).
  @Test
  void figureEight() {
    RaftConfig oneByOne =
        RaftConfig.defaults().with(new RaftConfig.Pipeline(1, 1, 1 << 20, 8, 1 << 20, 1 << 20));
    Scenario s = Scenario.of(RaftWorlds.with(oneByOne)).nodes(5).seed(3).start();
    s.await(s.client(1).put(1, 10));
    s.run(Duration.ofMillis(500));
    SimNode s1 = s.leader();
    SimNode s2 = s.follower(1);
    List<SimNode> rest = s.cluster().nodes().stream().filter(n -> n != s1 && n != s2).toList();
    // (a) s1 replicates an entry only to s2.
    s.partition(s1, s2);
    final long slot = s1.disk().lastSlot() + 1;
    Pending lost = s.client(1).put(1, 11);
    s.until(() -> s2.disk().lastSlot() >= slot, TIMEOUT, "s2 has the entry");
    s.crash(s1);
    s.crash(s2);
    // (b) s5 leads a later term, but replicates none of its entries.
    s.until(() -> s.cluster().leader() != null, TIMEOUT, "one of the other three leads");
    SimNode s5 = s.leader();
    s.isolate(s5);
    s.run(Duration.ofMillis(50));
    s.crash(s5);
    // (c) s1 restarts and replicates its old entry to a majority, but does not replicate any entry
    // of its new term.
    for (SimNode node : rest) {
      s.crash(node);
    }
    s.heal();
    s.crash(s5);
    SimNode s3 = rest.stream().filter(n -> n != s5).findFirst().orElseThrow();
    s.until(() -> s3.disk().lastSlot() >= slot, TIMEOUT, "the old entry is replicated");
    // (d) All replicas crash, and the next leader determines whether the entry survives.
    s.cluster().nodes().forEach(s::crash);
    for (SimNode node : rest) {
      s.restart(node);
    }
    s.until(() -> s.cluster().leader() != null, TIMEOUT, "three of five elect a leader");
    s.heal();
    s.until(lost::isDone, Duration.ofSeconds(20), "the client learns the outcome");
    s.check();
  }

  @Test // Pre-vote prevents a flapping node from deposing the leader (Raft dissertation §9.6).
  void flappingNodeDoesNotDeposeLeader() {
    Scenario s = scenario().nodes(5).start();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    long elections = s.count("leader.elected");
    s.happens("flap " + s.follower(2).id() + " by 400ms for 10s");
    for (int i = 0; i < 20; i++) {
      s.await(s.client(1).put(2, i + 1));
      s.run(Duration.ofMillis(500));
    }
    assertThat(s.leader()).isSameAs(leader);
    assertThat(s.count("leader.elected")).isEqualTo(elections);
    s.check();
  }

  @Test // A leader that receives no replies steps down (Raft dissertation §6.2).
  void leaderWithoutRepliesStepsDown() {
    Scenario s = scenario().start();
    s.await(s.client(1).put(1, 10));
    SimNode old = s.leader();
    s.happens("deafen " + old.id());
    s.untilAnotherLeads(TIMEOUT, old);
    assertThat(s.count("note.raft §6.2 check quorum")).isPositive();
    s.await(s.client(2).put(1, 11));
    s.check();
  }

  private static Scenario withTinySnapshots(int chunkBytes) {
    return withTinySnapshots(chunkBytes, 2);
  }

  private static Scenario withTinySnapshots(int chunkBytes, int kept) {
    RuntimeLimits tiny = DamagedLogStories.limits(3_000, kept, 4_000);
    RaftConfig config = RaftConfig.defaults().with(new RaftConfig.Snapshots(chunkBytes, 0, 0));
    return Scenario.of(RaftWorlds.with(config)).seed(5).limits(tiny).start();
  }

  // Raft paper §7: a follower that needs compacted entries gets a snapshot, then the rest of the
  // log.
  @Test
  void laggingFollowerReceivesSnapshotDuringCompaction() {
    Scenario s = withTinySnapshots(1 << 16);
    s.puts(1, 5, 100);
    SimNode lagging = s.follower(1);
    s.crash(lagging);
    s.puts(1, 100, 100);
    assertThat(s.leader().disk().base().slot()).isGreaterThan(lagging.disk().lastSlot());
    s.restart(lagging);
    for (int i = 0; i < 40; i++) {
      s.puts(2, 1, 100);
    }
    s.check();
    assertThat(s.count("snapshot.installed")).isPositive();
  }

  // Raft paper §7: the follower needs a second snapshot if the entries after the first one are
  // compacted during the transfer.
  @Test
  void sendsSecondSnapshotIfFirstIsOutdated() {
    Scenario s = withTinySnapshots(64);
    s.puts(1, 5, 100);
    SimNode lagging = s.follower(1);
    s.crash(lagging);
    s.puts(1, 60, 100);
    s.restart(lagging);
    s.until(
        () -> s.count("snapshot.chunk written") > 5, TIMEOUT, "a snapshot transfer is in progress");
    s.isolate(lagging);
    s.puts(1, 60, 100);
    s.check();
    assertThat(s.count("snapshot.installed")).isPositive();
  }

  // A snapshot transfer must complete even if the leader retains only one snapshot and takes
  // several new ones during the transfer.
  @Test
  void doesNotDeleteSnapshotDuringTransfer() {
    Scenario s = withTinySnapshots(4, 1);
    s.puts(1, 5, 100);
    SimNode lagging = s.follower(1);
    s.crash(lagging);
    s.puts(1, 60, 100);
    s.restart(lagging);
    s.until(
        () -> s.count("snapshot.chunk written") > 0, TIMEOUT, "a snapshot transfer is in progress");
    final long saved = s.count("snapshot.saved");
    int writes = 0;
    for (; writes < 600 && s.count("snapshot.installed") == 0; writes++) {
      s.puts(2, 1, 100); // Keep writing so that new snapshots are taken.
    }
    assertThat(s.count("snapshot.saved"))
        .as("snapshots taken during the transfer")
        .isGreaterThanOrEqualTo(saved + 4);
    assertThat(s.count("snapshot.installed")).as("after %s writes", writes).isPositive();
    s.check();
  }

  // If a replica crashes in the middle of an event loop iteration, only the writes and sends that
  // have already completed take effect.
  @Test
  void crashDuringEventLoopIterationLosesNoData() {
    Scenario s = scenario().start();
    for (int effects = 1; effects <= 12; effects++) {
      s.await(s.client(1).add(1, 1));
      s.until(() -> s.cluster().leader() != null, Duration.ofSeconds(20), "a leader is elected");
      SimNode leader = s.leader();
      s.crashWithin(leader, effects);
      Pending write = s.client(1).add(1, 1);
      s.until(write::isDone, Duration.ofSeconds(20), "the write completes");
      s.heal();
    }
    assertThat(s.read(2, 1)).isEqualTo(24);
    s.check();
  }

  @Test // A pending command may have been applied even if its session has since expired.
  void lostReplyIsIndeterminateAfterSessionExpiry() {
    Scenario s = scenario().start();
    var shortLived = new SessionOptions(SessionOptions.Order.NONE, Duration.ofSeconds(1));
    s.await(s.client(1, shortLived).put(1, 10));
    s.happens("cut-one-way " + s.leader().id() + " c1");
    Pending write = s.client(1).put(1, 11);
    s.run(Duration.ofMillis(100));
    for (SimNode node : s.cluster().nodes()) {
      s.happens("cut " + node.id() + " c1");
    }
    for (int i = 0; i < 10; i++) {
      s.run(Duration.ofMillis(500));
      s.puts(2, 1, 0);
    }
    s.heal();
    s.until(
        write::isDone, Duration.ofSeconds(20), "the client learns that its session has expired");
    assertThat(write.isIndeterminate()).isTrue();
    s.check();
  }

  @Test // The staleness of a bounded read includes the heartbeat's network delay.
  void boundedReadsAccountForHeartbeatDelay() {
    Scenario s = scenario().start();
    s.puts(1, 5, 0);
    SimNode follower = s.follower(1);
    s.happens("slow " + follower.id() + " by 100ms");
    for (int i = 0; i < 50; i++) {
      s.await(s.client(1).put(1, 100 + i));
      for (int client = 2; client <= 4; client++) {
        // No assertion is needed here, because the history checker verifies the staleness bound of
        // every read.
        s.client(client).get(1, ReadConsistency.bounded(Duration.ofMillis(120)));
      }
      s.run(Duration.ofMillis(37));
    }
    s.check();
  }
}
