// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.common.base.Throwables;
import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.LogStore;
import io.quorate.core.protocol.StopReason;
import io.quorate.it.docs.DocumentationFiles;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateStorage;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.Proxies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a stopped replica reports its reason, and that the documented recovery works. The
 * remaining reasons are covered by {@code DivergenceContract}, {@code DamagedBucketTest}, {@code
 * AdmissionPolicyTest} and {@code ReusedNameTest}.
 */
@Timeout(300)
final class StopReasonsTest {
  @TempDir private Path tempDir;

  @Test
  void everyReasonIsDocumented() {
    String page = DocumentationFiles.read("docs/operating/errors.md");
    for (StopReason reason : StopReason.values()) {
      assertThat(page)
          .containsIgnoringCase("| `" + reason.label() + "` | " + reason.action() + " |");
    }
  }

  @Tag("full")
  @Test
  void wrongStateMachineNameCanBeCorrected() {
    try (LocalCluster group = counters(1)) {
      group.start("n1", new KvStateMachine());
      group.killAll();
      assertThatCode(group::startAll).hasMessageContaining("admin accept --machine-name");

      String name = new PausableCounter(tempDir, "n1").name();
      CliResult.on(group, "admin", "accept", "--node", "n1", "--yes", "--machine-name", name)
          .assertSucceeds();

      awaitServing(group.startAll());
    }
  }

  @Tag("full")
  @Test
  void stalledReplicaResumesWhenTheCommandReturns() throws IOException {
    try (LocalCluster group = counters(1).set("state-machine.apply-timeout", "1s").startAll()) {
      Path pause = Files.createFile(tempDir.resolve(PausableCounter.PAUSE_COMMANDS + "n1"));
      var _ = group.node("n1").log().submitIdempotent(new byte[1], Await.TIMEOUT);
      awaitStop(group.node("n1"), StopReason.APPLY_STALLED);

      Files.delete(pause);

      awaitServing(group);
    }
  }

  @Tag("full")
  @ParameterizedTest
  @EnumSource(names = {"STORAGE_FAILED", "UNEXPECTED_ERROR"})
  void restartRecoversFromAFailedWrite(StopReason reason) {
    RuntimeException failure =
        reason == StopReason.STORAGE_FAILED
            ? new LogStore.StorageFault("injected")
            : new IllegalStateException("injected");
    try (LocalCluster group = counters(1)) {
      try (QuorateNode node =
          QuorateNode.start(
              group.config("n1"),
              new PausableCounter(tempDir, "n1"),
              disk -> failing(StorageEngine.class, disk, "write", failure))) {
        awaitStop(node, reason);
      }

      awaitServing(group.startAll());
    }
  }

  @Tag("full")
  @Test
  void correctedCodeAppliesTheCommandThatCrashed() {
    try (LocalCluster group = counters(1)) {
      var counter = new PausableCounter(tempDir, "n1");
      QuorateNode node =
          group.start(
              "n1", failing(StateMachine.class, counter, "apply", new AssertionError("injected")));
      var _ = node.log().submitIdempotent(new byte[1], Await.TIMEOUT);
      awaitStop(node, StopReason.STATE_MACHINE_FAILED);

      group.killAll();
      awaitServing(group.startAll());

      assertThat(increment(group, 1)).isEqualTo(2);
    }
  }

  @Tag("full")
  @Test
  void restartCompletesAFailedSwitch() {
    var failure = new LogStore.StorageFault("injected");
    try (LocalCluster group = counters(3).startAll()) {
      increment(group, 1);
      group.stop("n3");
      group.switchBackend(BackendSwitchOptions.to("vsr").withForce(true));
      try (QuorateNode node =
          QuorateNode.start(
              group.config("n3"),
              new PausableCounter(tempDir, "n3"),
              disk -> failing(StorageEngine.class, disk, "replaceLog", failure))) {
        awaitStop(node, StopReason.SWITCH_FAILED);
      }

      group.start("n3");
      awaitServing(group);

      assertThat(group.node("n3").backend()).isEqualTo("vsr");
      assertThat(increment(group, 1)).isEqualTo(2);
    }
  }

  @Tag("full")
  @Test
  void joiningReplicaReportsThatItsNameIsInUse() {
    try (LocalCluster group = counters(3).startAll()) {
      awaitServing(group);
      group.wipe("n2");

      QuorateNode joining =
          group.start(
              QuorateConfig.joining(
                  group.configFile(), NodeId.of("n2"), Optional.empty(), Map.of()));

      Await.untilAsserted(
          () -> assertThat(joining.status().health()).startsWith("waiting to join: "));
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void logConflictIsResolvedWithoutLosingWrites(boolean latestDirectoriesExist) throws IOException {
    List<String> majority = List.of("n1", "n2");
    try (LocalCluster group = counters(3)) {
      // n3 must never lead. Otherwise its handshake would already detect the old copies.
      QuorateConfig follower = group.config("n3", Map.of("raft.election-timeout", "50 s .. 60 s"));
      majority.forEach(group::start);
      group.start(follower);
      increment(group, 1);
      for (String name : majority) {
        Directories.copy(group.data(name), tempDir.resolve("old-" + name));
      }
      long count = increment(group, 5);
      group.killAll();
      for (String name : majority) {
        Files.move(group.data(name), tempDir.resolve("latest-" + name));
        Files.move(tempDir.resolve("old-" + name), group.data(name));
        group.start(name);
      }
      increment(group, 1);
      awaitStop(group.start(follower), StopReason.LOG_CONFLICT);

      group.killAll();
      if (latestDirectoriesExist) {
        for (String name : majority) {
          group.wipe(name);
          Files.move(tempDir.resolve("latest-" + name), group.data(name));
          group.start(name);
        }
        awaitServing(group);
        // n3 has recorded the startups of the old copies, so it would exclude the latest ones.
        group.wipe("n3");
        var _ = QuorateStorage.recover(group.config("n3"));
      } else {
        group.forceRecovery("n3");
      }
      group.start("n3");
      awaitServing(group);

      assertThat(increment(group, 1)).isEqualTo(count + 1);
    }
  }

  /** Increments the counter, and returns its value once all running replicas have applied it. */
  private static long increment(LocalCluster group, int times) {
    Session session = group.node(group.awaitLeader()).log().openSession().join();
    Receipt last =
        Stream.generate(() -> session.submit(new byte[1]).join()).limit(times).toList().getLast();
    group.awaitEach(node -> node.status().appliedIndex() >= last.index());
    return PausableCounter.decode(last.result());
  }

  private LocalCluster counters(int size) {
    return new LocalCluster(tempDir, "raft", size, () -> new PausableCounter(tempDir, "n1"));
  }

  private static void awaitStop(QuorateNode node, StopReason reason) {
    Await.until(
        () -> node.status().protocol().details().containsKey(StopReason.DETAIL),
        () -> node.status().toString());
    assertThat(node.status().protocol().details()).containsEntry(StopReason.DETAIL, reason.label());
  }

  private static void awaitServing(LocalCluster group) {
    for (QuorateNode node : group.nodes()) {
      Await.until(node::isReady, () -> node.status().toString());
      assertThat(node.status().protocol().details()).doesNotContainKey(StopReason.DETAIL);
    }
  }

  /** Wraps an object and the storage that it opens, so that all calls to the named method fail. */
  private static <T> T failing(Class<T> type, Object target, String name, Throwable failure) {
    return Proxies.intercept(
        type,
        target,
        call -> {
          if (call.endsWith(name)) {
            Throwables.throwIfUnchecked(failure);
          }
        });
  }
}
