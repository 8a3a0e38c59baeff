// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static io.quorate.it.backup.BackupSteps.append;
import static io.quorate.it.backup.BackupSteps.backupWithOneWord;
import static io.quorate.it.backup.BackupSteps.plan;
import static io.quorate.it.backup.BackupSteps.readWords;
import static io.quorate.it.backup.BackupSteps.wordListCluster;
import static io.quorate.it.backup.WordListStateMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.api.Role;
import io.quorate.api.Session;
import io.quorate.node.QuorateNode;
import io.quorate.node.RestorePlan;
import io.quorate.node.backup.BackupManifest;
import io.quorate.node.backup.BackupProgress;
import io.quorate.node.plugin.StartException;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests groups that are restored from backups. */
@Timeout(120)
@Tag("full")
class RestoredGroupsTest {
  /**
   * The sequence of backends through which the test migrates its data. {@link
   * CrossBackendRestoreTest} covers every pair of backends.
   */
  private static final List<String> MIGRATION_PATH = List.of("raft", "vsr", "s3", "paxos", "raft");

  @TempDir private Path tempDir;

  @Test
  void migrationBetweenBackendsPreservesAllState() throws IOException {
    List<String> deliveries = new CopyOnWriteArrayList<>();
    List<Receipt> receipts = new ArrayList<>();
    String backup = "";
    List<byte[]> tickets = new ArrayList<>();
    for (int step = 0; step < MIGRATION_PATH.size(); step++) {
      LocalCluster group =
          wordListCluster(tempDir.resolve("g" + step), MIGRATION_PATH.get(step), 1);
      boolean last = step == MIGRATION_PATH.size() - 1;
      if (step > 0) {
        group.restore(backup);
      }
      var builder = QuorateNode.builder(group.config("n1"), new WordListStateMachine());
      if (last) { // only the last group has a handler, so the effect stays pending until then
        builder.effects(
            "post",
            (letter, attempt) -> {
              deliveries.add(WordListStateMachine.text(letter));
              return null;
            });
      }
      try (QuorateNode node = builder.start()) {
        if (step == 0) {
          Session first = node.log().openSession().join();
          receipts.add(first.submitRepeatable(bytes("first"), tickets::add).join());
          for (String word : List.of("soon", "never", "mail")) {
            receipts.add(append(node, word));
          }
        } else {
          Receipt again = node.log().repeat(tickets.getFirst()).join();
          assertThat(again.index()).isEqualTo(receipts.getFirst().index());
          assertThat(again.result()).isEqualTo(bytes("1"));
        }
        receipts.add(append(node, "step" + step));
        assertThat(receipts).extracting(Receipt::index).isSorted().doesNotHaveDuplicates();
        assertThat(receipts).extracting(Receipt::epoch).isSorted();
        // Retry the assertion, because the timer may fire between reading the counter and reading
        // the state.
        Await.untilAsserted(() ->
            assertThat(node.status().counters())
                .containsEntry("timers", timerFired(node) ? 1L : 2L));
        if (last) {
          Await.until(() -> !deliveries.isEmpty(), () -> "the effect was not delivered");
          Await.until(() -> timerFired(node), () -> readWords(node));
          assertThat(readWords(node).split(" "))
              .containsOnlyOnce("first", "soon", "never", "mail", "rang")
              .contains("step0", "step1", "step2", "step3", "step4")
              .hasSize(10);
        } else {
          backup = tempDir.resolve("backup" + step).toString();
          BackupManifest manifest = group.backUp(backup);
          assertThat(manifest.backend()).isEqualTo(MIGRATION_PATH.get(step));
          assertThat(manifest.stateMachine()).isEqualTo("diary");
          assertThat(manifest.index()).isGreaterThanOrEqualTo(receipts.getLast().index());
        }
      }
    }
    assertThat(deliveries).containsExactly("a letter");
  }

  private static boolean timerFired(QuorateNode node) {
    return readWords(node).contains("rang");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void unrestoredMembersCreateNoGroup(String backend) throws IOException {
    String backup = backupWithOneWord(tempDir);
    LocalCluster group = wordListCluster(tempDir.resolve("new"), backend, 3);
    RestorePlan first = plan(group, backup, Optional.of("n1"), OptionalLong.empty());
    first.carryOut(BackupProgress.NONE);
    assertThat(first.elsewhere()).containsExactly(NodeId.of("n2"), NodeId.of("n3"));

    try (var _ = group.startAll()) {
      for (String name : List.of("n2", "n3")) {
        Await.untilAsserted(() ->
            assertThat(group.node(name).status().health()).contains("n1 has the data of group"));
      }
      assertThat(group.nodes()).noneMatch(node -> node.status().role() == Role.LEADER);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void restoreCanBeRepeatedUntilTheGroupHasRun(String backend) throws IOException {
    String older = tempDir.resolve("older").toString();
    String backup = tempDir.resolve("backup").toString();
    try (LocalCluster old = wordListCluster(tempDir.resolve("old"), "raft", 1).startAll()) {
      append(old.node("n1"), "a");
      old.backUp(older);
      append(old.node("n1"), "b");
      old.backUp(backup);
    }
    try (LocalCluster group = wordListCluster(tempDir.resolve("new"), backend, 2)) {
      RestorePlan interrupted = plan(group, backup, Optional.empty(), OptionalLong.empty());
      assertThatThrownBy(() ->
              interrupted.carryOut((done, total) -> {
                throw new IllegalStateException("interrupted");
              }))
          .hasMessageContaining("interrupted");
      if (!backend.equals("s3")) {
        assertThatThrownBy(() -> group.start("n2")).hasMessageContaining("was interrupted");
      }
      // This is the state after a crash that follows the first directory or the root manifest.
      plan(group, backup, Optional.of("n2"), OptionalLong.of(interrupted.restore()))
          .carryOut(BackupProgress.NONE);
      assertThatThrownBy(() -> group.restore(older)).hasMessageContaining(" already ");

      RestorePlan repeated = plan(group, backup, Optional.empty(), OptionalLong.empty());
      repeated.carryOut(BackupProgress.NONE);

      Receipt receipt =
          group.startAll().node("n1").log().openSession().join().submit(bytes("c")).join();
      assertThat(receipt.index()).isGreaterThan(repeated.index());
      assertThat(readWords(group.node("n2"))).isEqualTo("a b c");
      group.killAll();
      assertThatThrownBy(() -> group.restore(backup)).hasMessageContaining(" already ");
    }
  }

  @Test
  void membersRestoredSeparatelyFormOneGroup() throws IOException {

    String backup = tempDir.resolve("backup").toString();
    try (LocalCluster old = wordListCluster(tempDir.resolve("old"), "vsr", 3).startAll()) {
      old.node("n1").log().openSession().join().submit(bytes("kept")).join();
      old.backUp(backup);
      // The backup must have been taken from a follower.
      for (QuorateNode node : old.nodes()) {
        boolean leads = node.status().protocol().role() == Role.LEADER;
        assertThat(leads && node.status().counters().getOrDefault("snapshots_taken", 0L) > 0)
            .isFalse();
      }
    }
    LocalCluster group = wordListCluster(tempDir.resolve("new"), "raft", 3);
    RestorePlan first = plan(group, backup, Optional.of("n1"), OptionalLong.empty());
    first.carryOut(BackupProgress.NONE);
    for (String other : List.of("n2", "n3")) {
      plan(group, backup, Optional.of(other), OptionalLong.of(first.restore()))
          .carryOut(BackupProgress.NONE);
    }
    try (var _ = group.startAll()) {
      Receipt receipt = group.node("n3").log().openSession().join().submit(bytes("more")).join();
      assertThat(receipt.epoch()).isGreaterThan(first.epoch());
      assertThat(receipt.index()).isGreaterThan(first.index());
      assertThat(group.nodes()).map(BackupSteps::readWords).containsOnly("kept more");
    }
    assertThatThrownBy(() -> group.restore(backup))
        .isInstanceOf(StartException.class)
        .hasMessageContaining(group.data("n1") + " already contains replica files");
  }
}
