// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static io.quorate.it.backup.BackupSteps.append;
import static io.quorate.it.backup.BackupSteps.plan;
import static io.quorate.it.backup.BackupSteps.wordListCluster;
import static io.quorate.it.backup.WordListStateMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.node.QuorateNode;
import io.quorate.node.RestorePlan;
import io.quorate.node.backup.BackupProgress;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Restores a backup of each backend into a group of each backend, with the clock 30 years ahead.
 */
@Timeout(120)
@Tag("full")
@Tag("essential")
class CrossBackendRestoreTest {
  private static final List<String> BACKENDS = List.of("raft", "vsr", "paxos", "s3");
  private static final Duration DECADES = Duration.ofDays(30 * 365);

  @TempDir private Path tempDir;

  static Stream<Arguments> pairs() {
    return BACKENDS.stream().flatMap(from -> BACKENDS.stream().map(to -> Arguments.of(from, to)));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void restoringOldBackupNeverReusesFencingTokens(String from, String to) throws IOException {
    LocalCluster first = wordListCluster(tempDir.resolve("first"), from, 1);
    try (QuorateNode node = first.start("n1")) {
      append(node, "first");
      first.backUp(backup(1));
    }
    LocalCluster second = wordListCluster(tempDir.resolve("second"), from, 1);
    second.restore(backup(1));
    Receipt lost;
    try (QuorateNode node = second.start("n1")) {
      append(node, "second");
      second.backUp(backup(2));
      lost = append(node, "lost");
    }

    LocalCluster third = wordListCluster(tempDir.resolve("third"), to, 3);
    long later = Instant.now().plus(DECADES).getEpochSecond();
    RestorePlan plan = plan(third, backup(2), Optional.empty(), OptionalLong.of(later));
    plan.carryOut(BackupProgress.NONE);

    try (var _ = third.startAll();
        Session session = third.node("n1").log().openSession().join()) {
      Receipt receipt = session.submit(bytes("third")).join();
      long reachable = DECADES.minusMinutes(5).toSeconds() * RecoveryStartPosition.PER_SECOND;
      assertThat(session.id()).isGreaterThan(plan.index()).isGreaterThan(lost.index() + reachable);
      assertThat(receipt.epoch()).isGreaterThan(lost.epoch() + reachable);
      assertThat(third.nodes()).map(BackupSteps::readWords).containsOnly("first second third");
    }
  }

  private String backup(int number) {
    return tempDir.resolve("backup" + number).toString();
  }
}
