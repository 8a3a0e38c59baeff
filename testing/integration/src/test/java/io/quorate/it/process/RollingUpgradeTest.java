// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.api.NodeId;
import io.quorate.api.watch.Watch;
import io.quorate.core.apply.ControlState;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.port.ReplicaReport;
import io.quorate.it.released.ReleaseArtifacts;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvClient;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a rolling upgrade from each release to the current code, and a rollback, while clients
 * write.
 */
@Timeout(1200)
@ResourceLock(MultiProcessCluster.CPU)
class RollingUpgradeTest {
  /** The only release that has neither Paxos nor membership changes. */
  private static final String FIRST_RELEASE = "99c6f1c";

  private static final List<String> RELEASES_WITHOUT_SWITCH = List.of(FIRST_RELEASE, "5ac6dd71");
  private static final List<String> RELEASES_WITHOUT_LEVELS =
      List.of(FIRST_RELEASE, "5ac6dd71", "d022432b");
  private static final int KEYS = 3000;
  private static final String RAFT =
      "backend = raft, raft { election-timeout = 1 s .. 2 s, heartbeat-interval = 100 ms }";
  private static final String VSR = "backend = vsr, vsr.view-change-timeout = 2 s";
  private static final String PAXOS =
      "backend = paxos, paxos { election-timeout = 1 s .. 2 s, heartbeat-interval = 100 ms }";
  private static final String S3 =
      "backend = s3, s3 { store = folder, folder = objects, snapshot-every-slots = 200 }";

  @TempDir private Path tempDir;

  static List<Arguments> allBackends() throws IOException, InterruptedException {
    return withEachRelease(RAFT, VSR + ", rocksdb.log = rocksdb", PAXOS, S3);
  }

  static List<Arguments> quorumBackends() throws IOException, InterruptedException {
    return withEachRelease(RAFT, VSR, PAXOS);
  }

  private static List<Arguments> withEachRelease(String... backends)
      throws IOException, InterruptedException {
    List<Arguments> cases = new ArrayList<>();
    for (String release : ReleasedJars.selected()) {
      for (String backend : backends) {
        if (!(backend.equals(PAXOS) && release.equals(FIRST_RELEASE))) {
          cases.add(Arguments.of(release, backend));
        }
      }
    }
    return cases;
  }

  @ParameterizedTest
  @ValueSource(strings = {RAFT, S3})
  @Tag("full")
  @Tag("essential")
  void upgradesFromLatestRelease(String backend) throws IOException, InterruptedException {
    upgradeAndRollbackLoseAndDuplicateNothing(ReleaseArtifacts.LATEST, backend);
  }

  /**
   * Takes frequent snapshots, so that each release has to read snapshots written by the other. Uses
   * long election timeouts to prevent spurious elections on a busy machine.
   */
  @ParameterizedTest
  @MethodSource("allBackends")
  @Tag("slow")
  void upgradeAndRollbackLoseAndDuplicateNothing(String release, String backend)
      throws IOException, InterruptedException {
    String released = ReleasedJars.of(release);
    String settings = backend + "\n  snapshot { every-log-bytes = 1 MiB }";
    List<String> nodes = List.of("n1", "n2", "n3");
    try (MultiProcessCluster group = MultiProcessCluster.start(tempDir, nodes, settings, released);
        QuorateClient client = group.connect()) {
      int latestLevel = backend.equals(S3) ? 0 : 1;
      int level = RELEASES_WITHOUT_LEVELS.contains(release) ? 0 : latestLevel;
      if (level > 0) {
        awaitFeatureLevel(group, client, level);
      }
      String postpone = "--set=max-feature-level=" + level;
      FaultUnderLoadScenario.run(
          group,
          client,
          "up-",
          KEYS,
          () ->
              nodes.forEach(
                  node -> replace(group, client, node, ChildClassPath.classPath(), postpone)));
      String id = awaitGroupId(group, client);
      awaitFeatureLevel(group, client, level);
      FaultUnderLoadScenario.run(
          group,
          client,
          "back-",
          KEYS,
          () -> nodes.forEach(node -> replace(group, client, node, released)));

      KvTestUtils.assertLoadedOnce(client, "up-", KEYS);
      group.awaitCaughtUp(client);

      nodes.forEach(node -> replace(group, client, node, ChildClassPath.classPath()));
      assertThat(awaitGroupId(group, client)).as("the old release kept the id").isEqualTo(id);
      awaitFeatureLevel(group, client, latestLevel);
      assertOldClientWorks(group, released);
      KvTestUtils.assertLoadedOnce(client, "old-", 50);
    }
  }

  /**
   * The first release does not register in the bucket, dials only peers with higher names, and
   * contacts the leader only while the log does not grow.
   */
  @ParameterizedTest
  @CsvSource({"n1, false", "n1, true", "n3, false", "n3, true"})
  @Tag("slow")
  void deregisteredS3MemberRejoinsAfterARollback(String node, boolean busy) throws IOException {
    assumeTrue(ReleasedJars.selected().contains(FIRST_RELEASE));
    String released = ReleasedJars.of(FIRST_RELEASE);
    try (MultiProcessCluster group =
            MultiProcessCluster.start(tempDir, List.of("n1", "n2", "n3"), S3);
        QuorateClient client = group.connect()) {
      assertOldClientWorks(group, released);
      group.awaitCaughtUp(client);
      stop(group, node);
      awaitMemberCount(group, client, 2);
      Await.untilAsserted(() -> {
        client.findMembers(Await.TIMEOUT);
        assertThat(client.members()).hasSize(2);
      });

      BackgroundLoad load =
          BackgroundLoad.start(
              client.log(), busy ? 1 : 0, 1, (store, n) -> store.increment("n", 1));

      String unused = group.startOnly(node, released).awaitLine(QuorateJvm.READY);

      awaitMemberCount(group, client, 3);
      Await.until("the client knows the member again", () -> client.members().size() == 3);
      load.stop();
      assertThat(group.output()).doesNotContain("is not among the peers");
    }
  }

  private static void awaitMemberCount(MultiProcessCluster group, QuorateClient client, int count) {
    Await.until(
        () -> client.admin().voters(NodeId.of("n2")).join().size() == count,
        () -> "the group does not have " + count + " members" + group.output());
  }

  /** The configuration file keeps naming the backend that the group has left. */
  @ParameterizedTest
  @MethodSource("io.quorate.it.process.ReleasedJars#selected")
  @Tag("slow")
  void switchedGroupUpgradesUnderLoadAndOldToolsKeepWorking(String release) throws IOException {
    assumeFalse(RELEASES_WITHOUT_SWITCH.contains(release));
    String released = ReleasedJars.of(release);
    List<String> nodes = List.of("n1", "n2", "n3");
    String settings = RAFT + ", vsr.view-change-timeout = 2 s";
    try (MultiProcessCluster group = MultiProcessCluster.start(tempDir, nodes, settings, released);
        QuorateClient client = group.connect()) {
      String id = awaitGroupId(group, client);
      runTool(
          released, "admin", "switch-backend", "--yes", "--to", "vsr", "--config", group.config());
      FaultUnderLoadScenario.run(
          group,
          client,
          "up-",
          KEYS,
          () -> nodes.forEach(node -> replace(group, client, node, ChildClassPath.classPath())));
      awaitFeatureLevel(group, client, 1);

      runTool(released, "status", "--config", group.config());
      runTool(released, "admin", "backup", "--to", "backup", "--config", group.config());
      runTool(released, "admin", "verify", "backup");
      runTool(
          released, "admin", "switch-backend", "--yes", "--to", "raft", "--config", group.config());
      awaitFeatureLevel(group, client, 1);
      assertThat(awaitGroupId(group, client)).isEqualTo(id);
      KvTestUtils.assertLoadedOnce(client, "up-", KEYS);
    }
  }

  /** Uses a single replica, so that no peer can reject the old release or repair the data. */
  @ParameterizedTest
  @ValueSource(strings = "d022432b")
  @Tag("slow")
  void oldReleaseRefusesActivatedDataButRestoresItsBackup(String release) throws IOException {
    assumeTrue(ReleasedJars.selected().contains(release));
    String released = ReleasedJars.of(release);
    try (MultiProcessCluster group = MultiProcessCluster.start(tempDir, List.of("n1"), RAFT);
        QuorateClient client = group.connect()) {
      awaitFeatureLevel(group, client, 1);
      assertOldClientWorks(group, released);
      assertRefusesData(group, released, "command kind 13 is not supported");
      // The backup makes the replica take a snapshot.
      runTool(released, "admin", "backup", "--to", "backup", "--config", group.config());
      assertRefusesData(group, released, "unexpected trailing bytes after the sessions");
      KvTestUtils.assertLoadedOnce(client, "old-", 50);

      stop(group, "n1");
      String directory = "--set=data-dir=restored";
      runTool(released, "admin", "restore", "backup", "--config", group.config(), directory);
      String unused = group.startOnly("n1", released, directory).awaitLine(QuorateJvm.READY);
      try (QuorateClient restored = group.connect()) {
        KvTestUtils.assertLoadedOnce(restored, "old-", 50);
      }
    }
  }

  private static void assertRefusesData(MultiProcessCluster group, String released, String error) {
    stop(group, "n1");
    assertThat(group.startOnly("n1", released).awaitExit()).isNotZero();
    assertThat(group.output()).contains(error);
    group.startMissing();
  }

  /** The members cannot change while a replica of the first release is in the group. */
  @ParameterizedTest
  @MethodSource("quorumBackends")
  @Tag("slow")
  void membershipChangeRequiresAllReplicasUpgraded(String release, String backend)
      throws IOException, InterruptedException {
    String released = ReleasedJars.of(release);
    List<String> nodes = List.of("n1", "n2", "n3");
    try (MultiProcessCluster group = MultiProcessCluster.start(tempDir, nodes, backend, released);
        QuorateClient client = group.connect()) {
      FaultUnderLoadScenario.run(
          group,
          client,
          "up-",
          KEYS,
          () -> {
            replace(group, client, "n1", ChildClassPath.classPath());
            replace(group, client, "n2", ChildClassPath.classPath());
            if (release.equals(FIRST_RELEASE)) {
              CliResult early =
                  CliResult.run(
                      "admin", "remove", "n1", "--config", group.config(), "--timeout", "20s");
              assertThat(early.err())
                  // The message depends on which replica is the leader.
                  .contains("n3 ", " release");
            }
            replace(group, client, "n3", ChildClassPath.classPath());
            MemberReplacementTest.replaceDead(group, "n1", "n4");
          });
      client.findMembers(Await.TIMEOUT);
      group.awaitCaughtUp(client);
      KvTestUtils.assertLoadedOnce(client, "up-", KEYS);
    }
  }

  /**
   * A replica of an earlier release must be able to install a snapshot that contains retained
   * events.
   */
  @ParameterizedTest
  @MethodSource("io.quorate.it.process.ReleasedJars#selected")
  @Tag("slow")
  void oldReplicaInstallsSnapshotWithEvents(String release)
      throws IOException, InterruptedException {
    String released = ReleasedJars.of(release);
    String settings =
        RAFT
            + ", raft { retain-bytes = 1 MiB, retain-slots = 1 }, snapshot.every-log-bytes = 1 MiB";
    try (MultiProcessCluster group =
            MultiProcessCluster.start(tempDir, List.of("n1", "n2", "n3"), settings, released);
        QuorateClient client = group.connect();
        KvClient store = KvClient.open(client.log()).join()) {
      group.awaitCaughtUp(client);
      // n3 is not upgraded, so the group stays at the feature level of its release.
      replace(group, client, "n1", ChildClassPath.classPath());
      replace(group, client, "n2", ChildClassPath.classPath());
      stop(group, "n3");
      long first = store.put("first", "value").join().revision();
      for (int i = 0; i < 200; i++) {
        store.put("large", "x".repeat(50_000)).join();
      }
      // Restart n1 and n2 so that they no longer retain log entries for n3. This forces n3 to
      // install a snapshot.
      replace(group, client, "n1", ChildClassPath.classPath());
      replace(group, client, "n2", ChildClassPath.classPath());

      String ready = group.startOnly("n3", released).awaitLine(QuorateJvm.READY);
      group.awaitCaughtUp(client);
      assertThat(
              client
                  .report(NodeId.of("n3"), Await.TIMEOUT)
                  .join()
                  .counters()
                  .get("snapshots_installed"))
          .as(ready)
          .isPositive();

      replace(group, client, "n3", ChildClassPath.classPath());
      try (Watch watch = client.log().watch(first)) {
        assertThat(watch.next().index()).isEqualTo(first);
      }
    }
  }

  /** Waits until all three replicas report the same group id, and returns it. */
  private static String awaitGroupId(MultiProcessCluster group, QuorateClient client) {
    List<String> ids = new ArrayList<>();
    Await.until(
        () -> {
          ids.clear();
          for (ReplicaReport report : MultiProcessCluster.reports(client).values()) {
            ids.add(report.protocol().details().getOrDefault(GroupIdentity.DETAIL, ""));
          }
          return ids.size() == 3 && !ids.contains("");
        },
        () -> "the group ids are " + ids + group.output());
    assertThat(ids).containsOnly(ids.getFirst());
    return ids.getFirst();
  }

  /**
   * Asserts that a client from the old release still works, because clients may be upgraded after
   * the replicas.
   */
  private void assertOldClientWorks(MultiProcessCluster group, String released) {
    runTool(
        released,
        "kv",
        "load",
        "--generate",
        "50",
        "--key-prefix",
        "old-",
        "--config",
        group.config());
  }

  /** Runs a command of the given release, and asserts that it succeeds. */
  private void runTool(String released, String... arguments) {
    QuorateJvm.release(released, tempDir).arguments(arguments).run();
  }

  private static void awaitFeatureLevel(
      MultiProcessCluster group, QuorateClient client, int level) {
    Await.untilAsserted(() ->
        assertThat(MultiProcessCluster.reports(client).values())
            .hasSameSizeAs(group.nodes())
            .allSatisfy(report ->
                assertThat(report.protocol().details())
                    .containsEntry(ControlState.LEVEL_DETAIL, Integer.toString(level))));
  }

  private static void stop(MultiProcessCluster group, String node) {
    group.process(node).terminate();
    assertThat(group.process(node).awaitExit()).as(group.output()).isZero();
  }

  /** Stops a replica gracefully and restarts it with another release. */
  private static void replace(
      MultiProcessCluster group,
      QuorateClient client,
      String node,
      String classPath,
      String... options) {
    stop(group, node);
    long wanted = highestAppliedIndex(group, client);
    String ready = group.startOnly(node, classPath, options).awaitLine(QuorateJvm.READY);
    Await.until(
        () -> {
          ReplicaReport report = MultiProcessCluster.reports(client).get(node);
          return report != null && report.appliedIndex() >= wanted;
        },
        () -> ready + " did not catch up. Members: " + client.members() + group.output());
  }

  /** Returns the highest applied index of any replica. */
  private static long highestAppliedIndex(MultiProcessCluster group, QuorateClient client) {
    AtomicLong applied = new AtomicLong();
    Await.until(
        () -> {
          MultiProcessCluster.reports(client)
              .values()
              .forEach(report -> applied.accumulateAndGet(report.appliedIndex(), Math::max));
          return applied.get() > 0;
        },
        () -> "no replica responded" + group.output());
    return applied.get();
  }
}
