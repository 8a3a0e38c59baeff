// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.port.LogStore;
import io.quorate.core.protocol.StopReason;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a stopped replica reports its reason, and that the documented recovery works. The
 * remaining reasons are covered by {@code DivergenceContract}, {@code DamagedBucketTest}, {@code
 * AdmissionPolicyTest} and the backend switch tests.
 */
@Timeout(300)
final class StopReasonsTest {
  @TempDir private Path tempDir;

  @Test
  void everyReasonIsDocumented() throws IOException {
    String page =
        Files.readString(
            Path.of(System.getProperty("quorate.root"), "docs/operating/stop-reasons.md"));
    for (StopReason reason : StopReason.values()) {
      assertThat(page)
          .containsIgnoringCase("| `" + reason.label() + "` | " + reason.action() + " |");
    }
  }

  @Tag("full")
  @Test
  void stalledReplicaResumesWhenTheCommandReturns() throws IOException {
    try (LocalCluster group = counters(1).set("state-machine.apply-timeout", "1s").startAll()) {
      Path pause = Files.createFile(tempDir.resolve(PausableCounter.PAUSE_COMMANDS + "n1"));
      var unused = group.node("n1").log().submitIdempotent(new byte[1], Await.TIMEOUT);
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
              disk -> failingWrites(StorageEngine.class, disk, failure))) {
        awaitStop(node, reason);
      }

      awaitServing(group.startAll());
    }
  }

  @Tag("full")
  @Test
  void replicaRejoinsWithItsOriginalDisk() throws IOException {
    try (LocalCluster group = counters(2).startAll()) {
      awaitServing(group);
      group.kill("n2");
      Path original = Files.move(group.data("n2"), tempDir.resolve("original"));
      awaitStop(group.start("n2"), StopReason.DATA_LOST);

      group.wipe("n2");
      Files.move(original, group.data("n2"));
      group.start("n2");

      awaitServing(group);
    }
  }

  @Tag("full")
  @Test
  void joiningReplicaReportsThatItsNameIsInUse() {
    try (LocalCluster group = counters(2).startAll()) {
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

  /** Wraps a storage engine or one of its parts, so that all writes to the log fail. */
  private static <T> T failingWrites(Class<T> type, Object target, RuntimeException failure) {
    InvocationHandler handler =
        (proxy, method, args) -> {
          if (method.getName().equals("write")) {
            throw failure;
          }
          Object result = method.invoke(target, args);
          Class<?> returned = method.getReturnType();
          return returned == StorageEngine.Opened.class || returned == LogStore.class
              ? failingWrites(returned, result, failure)
              : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
