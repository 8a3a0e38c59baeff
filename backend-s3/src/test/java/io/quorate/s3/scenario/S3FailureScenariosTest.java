// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.core.client.ClientHistoryCheck;
import io.quorate.core.client.ClientHistoryCheck.Need;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.s3.S3Config;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.objectstore.Hold;
import io.quorate.sim.objectstore.StoreOptions;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Single-fault scenarios that cover the backend's guarantees and past bugs. */
final class S3FailureScenariosTest extends S3ScenarioTestBase {

  /**
   * Tests failover with the default settings after the leader loses power. No connection is reset,
   * so followers must detect the failure by timeout.
   */
  @Test
  void failsOverAfterLeaderLosesPower() {
    SimNode old = start(3, S3Config.defaults());
    s.run(Duration.ofSeconds(2));
    s.crash(old);
    s.untilAnotherLeads(Duration.ofMillis(2_500), old);
    s.await(s.client(1).put(1, 11));
    s.check();
  }

  /**
   * Tests failover with the default settings and S3-like latencies while a command is in flight.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 60, 120, 180, 240})
  void unreachableLeaderIsReplacedWithinThreeSeconds(int afterMs) {
    StoreOptions amazon = new StoreOptions(15_000_000, 10_000_000, 0.05, 100_000_000, 0, 1_000);
    SimNode old = start(3, S3Config.defaults(), amazon);
    s.run(Duration.ofMillis(2_000 + afterMs));
    final Pending inFlight = s.client(1).put(1, 11);
    s.run(Duration.ofMillis(10));
    s.happens("isolate " + old.id() + " for 20s");
    s.happens("store-cut " + old.id() + " for 20s");
    s.untilAnotherLeads(Duration.ofMillis(2_800), old);
    s.heal();
    s.await(inFlight);
    s.check();
  }

  /**
   * The group must make progress even if each response takes six times the initial request timeout.
   */
  @Test
  void toleratesSlowStore() {
    SimNode old = start(3, S3Config.defaults());
    s.happens("store-slow - by 3s for 1000s");
    s.crash(old);
    s.restart(old);
    s.until(() -> s.cluster().leader() != null, Duration.ofMinutes(1), "a leader is elected");
    s.await(s.client(1).put(1, 11));
    s.check();
  }

  /** A full store blocks writes but not reads, and does not cause a takeover. */
  @Test
  void servesReadsWhenBucketIsFull() {
    SimNode leader = start(3, S3Config.defaults());
    s.await(s.client(1).put(1, 11));
    s.happens("store-full");
    final Pending stuck = s.client(1).put(1, 12);
    s.until(
        () -> Objects.requireNonNull(leader.report()).health().contains("the bucket is full"),
        TIMEOUT,
        "the leader reports the full bucket");
    final Pending refused = s.client(2).put(1, 13);
    for (int i = 0; i < 15; i++) {
      assertThat(read(3, 1, ReadConsistency.LINEARIZABLE)).isEqualTo(11);
      s.run(Duration.ofSeconds(1));
    }
    assertThat(stuck.succeeded() || refused.succeeded()).isFalse();
    assertThat(s.leader()).isSameAs(leader);
    s.heal();
    s.await(s.client(4).put(2, 14));
    s.check();
  }

  /**
   * A full local disk does not block writes, because the log is in the bucket and the disk is only
   * a cache.
   */
  @Test
  void fullLocalDiskDoesNotBlockWrites() {
    SimNode leader = start(3, S3Config.defaults());
    s.happens("fill-disk n1+n2+n3 for 20s");
    s.puts(1, 20, 0);
    assertThat(s.leader()).isSameAs(leader);
    s.check();
  }

  /**
   * Regression test for a bug in which followers never detected a failed leader, because they kept
   * relaying each other's reports that it was alive.
   */
  @Test
  void recoversFromTransferToPausedSuccessor() {
    SimNode old = start(5);
    SimNode frozen = s.follower(2);
    s.pause(frozen);
    transfer(frozen);
    s.until(() -> !old.isLeader(), TIMEOUT, "the leader has fenced its epoch");
    s.until(() -> s.cluster().leader() != null, TIMEOUT, "another replica takes over");
    s.await(s.client(1).put(1, 11));
    s.check();
  }

  /**
   * Regression test: a linearizable follower read exposed an entry that the leader had not
   * committed yet.
   */
  @Test
  void followerLinearizableReadsRequireSentBarrier() {
    SimNode leader = start(3, configWithLease(Duration.ZERO));
    Runnable finishWrite = letFollowersGetAhead(leader);
    assertThat(s.follower(1).commitSlot() + s.follower(2).commitSlot())
        .as("a follower is ahead of the leader")
        .isGreaterThan(2 * leader.commitSlot());
    for (int client = 2; client < 8; client++) {
      s.await(s.client(client).get(1)); // Some of these clients are connected to followers.
    }
    s.await(s.client(1).get(1));
    finishWrite.run();
    s.check();
  }

  /** Regression test: a client that had watched a follower took the group for a rolled-back one. */
  @Test
  void followerThatIsAheadOfTheLeaderIsNoRollback() {
    SimNode leader = start(3, configWithLease(Duration.ZERO));
    Runnable finishWrite = letFollowersGetAhead(leader);
    ReplicaReport report = Objects.requireNonNull(leader.report());
    List<Refusal> refusals = new ArrayList<>();
    List<ClientHistoryCheck> checks = new ArrayList<>();
    leader.ask(replica -> checks.add(new ClientHistoryCheck(leader.id(), replica)));
    ClientHistoryCheck check = checks.getFirst();
    check.expect(report.identity(), report.appliedIndex() + 1);

    for (int i = 0; i < 2; i++) {
      leader.ask(replica -> refusals.add(check.check(report.identity(), Need.LATEST_STATE)));
      s.run(Duration.ofMillis(200));
    }
    finishWrite.run();

    assertThat(refusals).extracting(Refusal::code).containsOnly(RefusalCode.NOT_READY);
    assertThat(check.check(report.identity(), Need.LATEST_STATE)).isNull();
  }

  /**
   * Followers must not treat a new leader as failed while it waits for the previous leader's lease
   * to expire.
   */
  @Test
  void leaseWaitDoesNotTriggerTakeover() {
    SimNode old = start(3, configWithLease(Duration.ofSeconds(2)));
    s.isolate(old);
    awaitNewLeader(old);
    assertThat(root().epoch()).isEqualTo(2);
    s.check();
  }

  /** Local disks are only caches, so losing all of them at once loses no data. */
  @Test
  void survivesLossOfAllDisks() {
    start(3);
    s.puts(1, 20, 10);
    publishSnapshot();
    s.puts(1, 5, 10);
    s.happens("wipe n1+n2+n3 for 100ms");
    s.run(Duration.ofMillis(200));
    s.until(() -> s.cluster().leader() != null, TIMEOUT, "a leader is elected");
    assertThat(read(1, 5, ReadConsistency.LINEARIZABLE)).isEqualTo(1_005);
    s.check();
  }

  /**
   * The group makes no progress during a store outage, and resumes when the store is available
   * again.
   */
  @Test
  void resumesAfterStoreOutage() {
    start(3);
    s.happens("store-outage for 20s");
    final Pending write = s.client(1).put(1, 11);
    s.run(Duration.ofSeconds(19));
    assertThat(write.isDone()).isFalse();
    s.await(write);
    s.check();
  }

  /**
   * A leader that cannot reach the store is replaced. It then stays up to date by receiving entries
   * directly from the new leader.
   */
  @Test
  void replacesLeaderThatCannotReachStore() {
    SimNode old = start(3);
    s.happens("store-cut " + old.id());
    awaitNewLeader(old);
    s.await(s.client(2).put(1, 12));
    s.check();
  }

  /** Lets followers read a write whose outcome the leader learns only when the result is run. */
  private Runnable letFollowersGetAhead(SimNode leader) {
    long n = nextSlot();
    Hold write = bucket().hold(data().and(sentBy(leader)), 1);
    Hold readBack = bucket().hold(sentBy(leader).and(slot(n)).and(r -> !r.mutates()), 1_000);
    Pending first = writeUntilHeld(write);
    write.releaseSilently();
    for (int i = 0; i < 20; i++) {
      s.client(2 + i % 6).get(1, new ReadConsistency.Bounded(Duration.ofMillis(60)));
      s.run(Duration.ofMillis(20));
    }
    return () -> {
      readBack.release();
      s.await(first);
    };
  }
}
