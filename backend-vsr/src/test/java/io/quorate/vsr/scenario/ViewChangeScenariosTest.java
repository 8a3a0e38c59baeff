// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.workload.KvClient.Pending;
import io.quorate.vsr.VsrConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Scripted view change scenarios (VRR §4.2), each with a single kind of failure. */
public final class ViewChangeScenariosTest extends VsrTestCluster {
  private static final String TIMEOUTS = "note.vsr §4.2 view change";

  private ChainHash committedHash(long op) {
    Entry entry = Objects.requireNonNull(s.cluster().oracle().entry(op));
    return entry.hash();
  }

  // An op that is stored on a quorum survives a view change, even if no backup knows that it is
  // committed (VRR §4.2).
  @Test
  public void replicatedOpSurvivesPrimaryCrashBeforeCommit() {
    start(3, 7);
    s.happens("cut-one-way " + old.id() + " c1");
    final long op = committed() + 1;
    Pending write = s.client(1).put(1, 11);
    s.until(() -> old.commitSlot() >= op, TIMEOUT, "the primary has a quorum");
    assertThat(primary(1).commitSlot()).isLessThan(op);
    assertThat(primary(2).commitSlot()).isLessThan(op);
    s.crash(old);
    SimNode successor = awaitNewLeader(old);
    assertThat(successor).isSameAs(primary(1));
    assertThat(successor.disk().holds(op, committedHash(op))).isTrue();
    s.await(write);
    assertThat(s.read(2, 1)).isEqualTo(11);
    s.check();
  }

  @Test // The new primary fetches missing ops before it sends StartView (VRR §4.2 step 3).
  public void laggingBackupCatchesUpAndBecomesPrimary() {
    start(3, 7);
    SimNode next = primary(1);
    s.cut(old, next);
    s.puts(1, 10, 0);
    final long op = committed();
    assertThat(next.disk().lastSlot()).isLessThan(op - 5);
    s.crash(old);
    SimNode successor = awaitNewLeader(old);
    assertThat(successor).isSameAs(next);
    assertThat(next.disk().holds(op, committedHash(op))).isTrue();
    s.await(s.client(2).put(2, 21));
    s.check();
  }

  @Test // If the new primary cannot fetch its missing ops, the next replica takes over.
  public void backupThatCannotFetchMissingOpsDoesNotBecomePrimary() {
    start(3, 7);
    SimNode next = primary(1);
    s.cut(old, next);
    s.puts(1, 10, 0);
    final long op = committed();
    s.link(third, next).dropKind("NewState");
    s.crash(old);
    assertThat(awaitNewLeader(old)).isSameAs(third);
    s.run(Duration.ofSeconds(2));
    assertThat(s.cluster().oracle().leaders()).doesNotContainValue(next.id());
    assertThat(third.commitSlot()).as("later ops have no quorum yet").isLessThanOrEqualTo(op);
    s.link(third, next).passKind("NewState");
    s.await(s.client(2).put(2, 21));
    s.check();
  }

  @Test // The new view's log overwrites ops that only the old primary has (VRR §4.2 step 5).
  public void oldPrimaryRejoinsWithLongerUncommittedSuffix() {
    start(3, 7);
    pinClient(1, old);
    s.isolate(old);
    final List<Pending> suffix = prepareWhileIsolated(old, 1, 12);
    s.crash(old);
    SimNode successor = awaitNewLeader(old);
    s.await(s.client(2).put(2, 42));
    assertThat(old.disk().lastSlot()).isGreaterThan(successor.disk().lastSlot());
    s.restart(old);
    s.run(Duration.ofSeconds(1));
    assertThat(s.leader()).as("the isolated replica causes no view change").isSameAs(successor);
    healNetwork();
    suffix.forEach(s::await);
    assertThat(s.count("log.conflict truncated")).isEqualTo(1);
    assertThat(s.count("note.vsr §4.2 conflict")).isEqualTo(1);
    s.check();
  }

  @Test // The log is selected by last normal view before length (VRR §4.2 step 3).
  public void shorterLogFromLaterViewWins() {
    start(3, 7);
    pinClient(1, old);
    s.isolate(old);
    final List<Pending> suffix = prepareWhileIsolated(old, 1, 12);
    s.crash(old);
    assertThat(awaitNewLeader(old)).isSameAs(second);
    s.await(s.client(2).put(2, 42));
    final long op = committed();
    assertThat(old.disk().lastSlot()).isGreaterThan(third.disk().lastSlot());
    s.crash(second);
    healNetwork();
    s.restart(old);
    SimNode successor = awaitNewLeader(second);
    assertThat(successor).isSameAs(third);
    assertThat(successor.disk().holds(op, committedHash(op))).isTrue();
    Pending read = s.client(2).get(2);
    s.await(read);
    suffix.forEach(s::await);
    s.check();
  }

  @Test // Concurrent votes, 20 ms apart, lead to a single view change (VRR §4.2 step 1).
  public void staggeredTimeoutsDoNotStallViewChange() {
    int found = 0;
    for (long seed = 1; seed <= 40; seed++) {
      start(3, seed);
      // Delay the votes so that each is sent before the other arrives.
      s.happens("slow " + primary(2).id() + " by 40ms");
      s.run(Duration.ofMillis(500));
      final long before = s.count(TIMEOUTS);
      s.crash(old);
      s.until(() -> s.count(TIMEOUTS) > before, TIMEOUT, "the first backup times out");
      final long first = s.world().now();
      s.until(
          () -> s.count(TIMEOUTS) > before + 1 || s.cluster().leader() != null,
          TIMEOUT,
          "the second backup times out or joins the view change");
      long apartMillis = (s.world().now() - first) / 1_000_000;
      boolean crossed = s.count(TIMEOUTS) > before + 1 && apartMillis >= 15 && apartMillis <= 25;
      s.until(
          () -> s.cluster().leader() != null, Duration.ofSeconds(1), "a new primary is elected");
      assertThat(viewOf(s.leader())).isEqualTo(view() + 1);
      s.await(s.client(2).put(2, seed));
      if (crossed) {
        found++;
        s.check();
      }
    }
    assertThat(found).as("seeds whose timeouts are 15 to 25 ms apart").isPositive();
  }

  // Lost StartViewChange messages only delay the view change, because they are resent until they
  // arrive.
  @Test
  public void toleratesLostStartViewChange() {
    start(3, 7);
    s.happens("drop-kind StartViewChange for 2s");
    s.crash(old);
    s.run(Duration.ofMillis(1_900));
    assertThat(viewOf(primary(1))).isEqualTo(view());
    assertThat(viewOf(primary(2))).isEqualTo(view());
    SimNode successor = awaitNewLeader(old);
    assertThat(viewOf(successor)).isEqualTo(view() + 1);
    s.await(s.client(2).put(2, 21));
    s.check();
  }

  // StartViewChange messages are dropped in one direction, so only one of the two backups sees a
  // quorum of votes.
  @Test
  public void toleratesStartViewChangeLostInOneDirection() {
    for (int direction = 1; direction <= 2; direction++) {
      start(3, 7);
      SimNode heard = primary(direction);
      SimNode unheard = primary(3 - direction);
      s.link(unheard, heard).dropKind("StartViewChange");
      s.crash(old);
      s.run(Duration.ofMillis(700));
      s.link(unheard, heard).passKind("StartViewChange");
      awaitNewLeader(old);
      s.await(s.client(2).put(2, 21));
      s.check();
    }
  }

  // If the primary of a new view is also down, the replicas time out and try the next view (VRR
  // §4.2).
  @Test
  public void skipsViewsOfTwoCrashedPrimaries() {
    start(5, 7);
    s.crash(primary(1));
    s.crash(primary(2));
    s.await(s.client(1).put(1, 11));
    // A primary that restarts does not lead its view again.
    s.crash(old);
    s.restart(old);
    s.until(() -> s.cluster().leader() == primary(3), TIMEOUT, "the third successor is primary");
    assertThat(viewOf(s.leader())).isEqualTo(view() + 3);
    s.await(s.client(2).put(2, 21));
    s.check();
  }

  @Test
  public void survivesCrashOfPrimaryAndItsSuccessor() {
    start(5, 7);
    s.await(s.client(1).put(1, 11));
    s.crash(primary(0));
    s.crash(primary(1));
    s.until(() -> s.cluster().leader() == primary(2), TIMEOUT, "the second successor is primary");
    assertThat(viewOf(s.leader())).isEqualTo(view() + 2);
    s.await(s.client(2).put(2, 21));
    s.check();
  }

  @Test // Voting does not advance the view, so an isolated replica rejoins in the same view.
  public void isolatedReplicaDoesNotDeposePrimary() {
    start(3, 7);
    SimNode isolated = primary(2);
    s.isolate(isolated);
    s.puts(1, 5, 0);
    s.run(Duration.ofSeconds(10));
    assertThat(viewOf(isolated)).isEqualTo(view());
    healNetwork();
    s.await(s.client(2).put(2, 21));
    s.check();
    assertThat(viewOf(s.leader())).isEqualTo(view());
    assertThat(s.count("leader.elected")).isEqualTo(1);
  }

  // An isolated backup keeps redirecting clients to the crashed primary, so clients must try other
  // replicas.
  @Test
  public void clientsFindNewPrimaryDespiteIsolatedBackup() {
    for (int later = 1; later <= 4; later++) {
      start(5, 7);
      s.isolate(primary(later));
      s.crash(old);
      s.await(s.client(1).put(1, 11));
      s.check();
    }
  }

  @Test
  public void deposedPrimaryServesNoStaleRead() {
    int found = 0;
    for (long seed = 1; seed <= 4; seed++) {
      start(longTimeout(), 3, seed);
      pinClient(1, old);
      s.happens("cut " + old.id() + " c2");
      s.isolate(old);
      awaitNewLeader(old);
      s.await(s.client(2).put(1, 12));
      found += old.isLeader() ? 1 : 0;
      Pending read = s.client(1).get(1);
      s.run(Duration.ofMillis(100));
      healNetwork();
      s.until(read::isDone, TIMEOUT, "the read completes");
      s.check();
    }
    assertThat(found).as("seeds in which the old primary had not stepped down").isPositive();
  }

  // A new primary must commit the ops from earlier views before it serves reads, because clients
  // may already have received responses for them.
  @Test
  public void newPrimaryCommitsInheritedOpsBeforeServingReads() {
    start(3, 7);
    s.cut(old, third);
    final long op = committed() + 1;
    s.await(s.client(1).put(1, 11));
    assertThat(second.commitSlot()).isLessThan(op);
    s.crash(old);
    s.link(second, third).dropKind("NewState");
    assertThat(awaitNewLeader(old)).isSameAs(second);
    Pending read = s.client(2).get(1);
    s.run(Duration.ofMillis(100));
    assertThat(read.isDone()).isFalse();
    s.link(second, third).passKind("NewState");
    s.await(read);
    assertThat(read.value()).isEqualTo(11);
    s.check();
  }

  /**
   * Returns settings with a long view-change timeout, so that a new primary can serve clients
   * before the old one steps down.
   */
  private static VsrConfig longTimeout() {
    return VsrConfig.defaults()
        .with(
            new VsrConfig.Timing(
                Duration.ofSeconds(4), Duration.ofMillis(50), Duration.ofSeconds(2)));
  }

  // A delayed acknowledgement from an earlier view must not count toward the commit quorum (VRR
  // §4.1 step 5).
  @Test
  public void delayedAckFromEarlierViewDoesNotCommit() {
    start(3, 7);
    final long before = committed();
    // The third replica acknowledges ops that the primary has sent but not yet persisted.
    s.cut(old, second);
    s.link(third, old).clog();
    s.stallDisk(old, Duration.ofSeconds(5));
    pinClient(1, old);
    final List<Pending> writes = new ArrayList<>();
    for (int i = 1; i <= 30; i++) {
      writes.add(s.client(1).put(1, 100 + i));
      s.run(Duration.ofMillis(3));
    }
    s.until(() -> third.disk().lastSlot() >= before + 10, TIMEOUT, "the third replica has the ops");
    s.run(Duration.ofMillis(20));
    final long acknowledged = third.disk().lastSlot();
    s.crash(old);
    old.disk().heal();
    // The next view starts without these ops, because the second replica never received them and
    // the old primary loses them.
    s.isolate(third);
    s.link(old, second).repair();
    s.link(second, old).repair();
    s.restart(old);
    assertThat(old.disk().lastSlot()).isLessThan(before + 5);
    assertThat(awaitNewLeader(old)).isSameAs(second);
    s.await(s.client(2).put(2, 42));
    // Two views later the old primary leads again, while the third replica is still isolated.
    s.crash(second);
    s.restart(second);
    s.until(() -> old.isLeader(), Duration.ofSeconds(20), "the old primary leads again");
    s.await(s.client(2).put(2, 43));
    s.crash(second);
    // Deliver the third replica's delayed acknowledgements from the first view.
    final long own = old.disk().lastSlot();
    writes.add(s.client(2).put(3, 30));
    s.link(third, old).unclog();
    s.until(
        () -> old.disk().lastSlot() > own,
        TIMEOUT,
        "the primary prepares an op that no backup receives");
    s.run(Duration.ofMillis(20));
    assertThat(old.disk().lastSlot())
        .as("the stale acknowledgement covers this op")
        .isLessThan(acknowledged);
    assertThat(old.commitSlot()).isEqualTo(own);
    s.heal();
    writes.forEach(write -> s.until(write::isDone, Duration.ofSeconds(20), "the write completes"));
    s.check();
  }

  @Test // After sending DoViewChange, a replica must never participate in an earlier view.
  public void staysInNewViewAfterDoViewChangeAndCrash() {
    for (long seed = 1; seed <= 6; seed++) {
      start(3, seed);
      // Prevent the third replica from persisting the new view.
      s.stallDisk(third, Duration.ofSeconds(5));
      s.link(old, second).cut();
      s.link(old, third).cut();
      s.until(() -> viewOf(third) > view(), TIMEOUT, "the third replica enters the new view");
      s.run(Duration.ofMillis(3));
      s.isolate(second);
      s.crash(third);
      third.disk().heal();
      s.link(old, third).repair();
      s.restart(third);
      Pending write = s.client(1).put(1, 11);
      s.run(Duration.ofMillis(400));
      s.heal();
      s.until(write::isDone, Duration.ofSeconds(20), "the write completes");
      s.check();
    }
  }
}
