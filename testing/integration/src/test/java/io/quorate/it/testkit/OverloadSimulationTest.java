// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.it.testkit.SlowGroup.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.it.testkit.OpenLoop.Phase;
import io.quorate.it.testkit.OpenLoop.Style;
import io.quorate.s3.S3Config;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.objectstore.StoreOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that overload slows callers down, and that the group recovers from it. */
class OverloadSimulationTest {
  private static final int CAPACITY = 50;

  static List<Arguments> allBursts() {
    List<Arguments> all = new ArrayList<>();
    for (String backend : Backends.names()) {
      for (Style style : Style.values()) {
        for (int factor : List.of(2, 4, 10)) {
          all.add(Arguments.of(backend, style, factor));
        }
      }
    }
    return all;
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("allBursts")
  void recoversFromEveryBurst(String backend, Style style, int factor) {
    recoversFromBurst(backend, style, factor);
  }

  @ParameterizedTest
  @CsvSource({"vsr, IDEMPOTENT, 10", "paxos, READ, 4", "s3, ONE_SESSION, 2"})
  void recoversFromBurst(String backend, Style style, int factor) {
    var group = new SlowGroup(backend, factor, CAPACITY);
    checkBurst(group, style, CAPACITY, factor);
    assertThat(group.applied()).doesNotHaveDuplicates();
  }

  @Test
  void sessionsRecoverFromBurst() {
    recoversFromBurst("raft", Style.MANY_SESSIONS, 4);
  }

  @Tag("full")
  @Test
  void fullWindowDrainsAfterBurst() {
    recoversFromBurst("raft", Style.EXPLICIT_SESSION, 10);
  }

  @Tag("full")
  @Test
  void lastingOverloadIsNotTakenForABatch() {
    var load = new OpenLoop(new SlowGroup("raft", 1, CAPACITY), Style.FEW_SESSIONS);
    load.run(CAPACITY / 2, 3);
    // The first refusal comes after about 30 s, and the calls before it may wait for a timeout.
    load.run(CAPACITY * 6 / 5, 60);
    Phase late = load.run(CAPACITY * 6 / 5, 80);
    assertThat(late.successesPerSecond()).isGreaterThan(0.9 * CAPACITY);
    assertThat(late.slowestNanos()).as("latency in a lasting overload").isLessThan(10 * SECOND);
  }

  private static void checkBurst(SlowGroup group, Style style, int capacity, int factor) {
    var load = new OpenLoop(group, style);
    Phase before = load.run(capacity / 2, 3);
    assertThat(before.failures() + group.refusals()).as("refusals without overload").isZero();

    assertThat(load.run(capacity * factor, 20).successesPerSecond())
        .as("goodput")
        .isGreaterThan(0.8 * capacity);
    assertThat(group.reports()).anyMatch(report -> report.health().startsWith("overloaded"));
    assertThat(group.reports()).allMatch(report -> report.healthy());

    load.run(capacity / 2, 30);
    Phase after = load.run(capacity / 2, 5);
    assertThat(after.failures()).as("failures after recovery").isZero();
    assertThat(after.successesPerSecond())
        .as("goodput after recovery")
        .isGreaterThan(0.45 * capacity);
    assertThat(after.slowestNanos())
        .as("latency after recovery")
        .isLessThan(2 * before.slowestNanos());
    assertThat(group.reports()).allMatch(report -> report.health().equals("ok"));
    load.checkHistory();
  }

  @Tag("full")
  @ParameterizedTest
  @EnumSource(names = {"MANY_SESSIONS", "IDEMPOTENT"})
  void recoversIfUploadsAreTheBottleneck(Style style) {
    RuntimeLimits base = RuntimeLimits.DEFAULT;
    var smallBatches =
        new RuntimeLimits(
            base.commandBytesMax(),
            base.inFlightBytesMax(),
            base.batchBytesMax(),
            2,
            base.readsWaitingMax(),
            base.readTimeout(),
            base.inboxMessagesMax(),
            base.applyBacklogBytesMax(),
            base.snapshotEveryLogBytes(),
            base.snapshotsKept(),
            base.tailBytesMax(),
            base.sessionsMax(),
            base.sessionExpireAfter(),
            base.scrubEvery());
    ClusterOptions options = ClusterOptions.calm(3).withDistantNetwork().withLimits(smallBatches);
    var saturating = new OpenLoop(new SlowGroup("s3", 1, options, 0), Style.MANY_SESSIONS);
    int capacity = (int) saturating.run(2000, 2).successesPerSecond();
    checkBurst(new SlowGroup("s3", 1, options, 0), style, capacity, 10);
  }

  @Tag("full")
  @ParameterizedTest
  @CsvSource({"raft, ONE_SESSION", "vsr, MANY_SESSIONS", "paxos, IDEMPOTENT", "s3, MANY_CLIENTS"})
  void outcomesHoldIfTheLeaderCrashesDuringBurst(String backend, Style style) {
    var group = new SlowGroup(backend, 1, CAPACITY);
    var load = new OpenLoop(group, style);
    load.run(10 * CAPACITY, 5);
    group.leader().crash();
    load.run(10 * CAPACITY, 15);
    load.run(CAPACITY / 2, 30);
    Phase after = load.run(CAPACITY / 2, 3);
    assertThat(after.failures()).isZero();
    assertThat(after.slowestNanos()).isBetween(1L, SECOND);
    load.checkHistory();
  }

  @ParameterizedTest
  @EnumSource
  void pauseFailsNoCall(Style style) {
    var group = new SlowGroup("raft", 1, CAPACITY);
    var load = new OpenLoop(group, style);
    load.run(CAPACITY / 2, 2);
    group.cluster.nodes().forEach(node -> node.pause(false));
    assertThat(load.run(CAPACITY / 2, 12).failures()).isZero();
    group.cluster.nodes().forEach(SimNode::resume);
    assertThat(load.run(CAPACITY / 2, 30).failures()).isZero();
  }

  @Test
  void slowStoreIsNoOverload() {
    var store = new StoreOptions(600_000_000, 10_000_000, 0, 0, 0, 1000);
    var group =
        new SlowGroup(
            S3SimBackends.with(S3Config.defaults().with("")),
            1,
            ClusterOptions.calm(3).withStore(store),
            SECOND / CAPACITY);
    new OpenLoop(group, Style.IDEMPOTENT).run(CAPACITY * 7 / 10, 20);
    assertThat(group.refusals()).as("refusals without overload").isZero();
    assertThat(group.applied()).hasSizeGreaterThan(13 * CAPACITY);
  }

  /** The last of the 1,000 calls completes after two thirds of the timeout. */
  @Tag("slow")
  @ParameterizedTest
  @MethodSource("allBursts")
  void batchWithinTheTimeoutCompletes(String backend, Style style, int factor) {
    var load = new OpenLoop(new SlowGroup(backend, 1, CAPACITY), style);
    load.offer(factor * CAPACITY, 20 / factor);
    Phase batch = load.run(0, 25);
    assertThat(batch.failures()).as("failures in the batch").isZero();
    assertThat(batch.successesPerSecond() * 25).isEqualTo(20.0 * CAPACITY);
    load.checkHistory();
  }

  @Test
  void batchOfOneSessionCompletes() {
    batchWithinTheTimeoutCompletes("raft", Style.EXPLICIT_SESSION, 4);
  }

  @Test
  void batchOfSeveralSessionsCompletes() {
    batchWithinTheTimeoutCompletes("raft", Style.FEW_SESSIONS, 4);
  }

  @Tag("full")
  @ParameterizedTest
  @CsvSource({"vsr, ONE_SESSION", "paxos, IDEMPOTENT", "s3, READ"})
  void batchWithoutAnExplicitSessionCompletes(String backend, Style style) {
    batchWithinTheTimeoutCompletes(backend, style, 10);
  }

  @Test
  void singleCallsMayFollowSubmitAll() {
    var group = new SlowGroup("raft", 1, CAPACITY);
    Session session = group.await(group.newClient().openSession());
    var calls =
        new ArrayList<>(
            session.submitAll(Stream.generate(group::newCommand).limit(CAPACITY).toList()));
    while (calls.size() < 20 * CAPACITY) {
      calls.add(session.submit(group.newCommand()));
      group.world.runUntil(group.world.now() + SECOND / (4 * CAPACITY));
    }
    calls.forEach(group::await);
  }

  @Test
  void batchMayTakeLongerThanTheTimeout() {
    var group = new SlowGroup("raft", 1, CAPACITY);
    Session session = group.await(group.newClient().openSession());
    session
        .submitAll(Stream.generate(group::newCommand).limit(100 * CAPACITY).toList())
        .forEach(group::await);
    assertThat(group.applied()).hasSize(100 * CAPACITY).isSorted();
    assertThat(group.world.now()).isLessThan(115 * SECOND);
  }

  @Test
  void fixedNumberOfCallersIsOnlySlowedDown() {
    var group = new SlowGroup("raft", 1, CAPACITY);
    new OpenLoop(group, Style.ONE_SESSION).run(CAPACITY / 2, 1);
    ReplicatedLog log = group.newClient();
    var calls =
        new ArrayList<>(
            Stream.generate(group::newCommand).limit(20 * CAPACITY).map(log::submit).toList());
    for (int i = 0; i < 60 * CAPACITY; i++) {
      group.await(calls.get(i));
      calls.add(log.submit(group.newCommand()));
    }
    assertThat(group.applied()).isSorted();
  }

  @Test
  void greedyClientDoesNotStarveOthers() {
    var group = new SlowGroup("raft", 1, CAPACITY);
    new OpenLoop(group, Style.MANY_SESSIONS).offer(10 * CAPACITY, 30);
    group.run(8);
    Phase modest = new OpenLoop(group, Style.ONE_SESSION).run(CAPACITY / 5, 20);
    assertThat(modest.failures()).as("failures of the modest client").isZero();
    assertThat(modest.slowestNanos()).as("latency of the modest client").isBetween(1L, 3 * SECOND);
  }
}
