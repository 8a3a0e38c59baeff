// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static io.quorate.it.backup.BackupSteps.append;
import static io.quorate.it.backup.BackupSteps.backupWithOneWord;
import static io.quorate.it.backup.BackupSteps.readWords;
import static io.quorate.it.backup.BackupSteps.wordListCluster;
import static io.quorate.it.backup.WordListStateMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.Backups;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.node.backup.BackupProgress;
import io.quorate.node.backup.DamagedBackup;
import io.quorate.node.plugin.StartException;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests corrupt, truncated and interrupted backups. */
@Timeout(60)
class DamagedBackupsTest {
  private static final int TRIALS = 300;

  @TempDir private Path tempDir;

  @Test
  void corruptBackupIsDetectedAndNotRestored() throws IOException {
    Path backup = Path.of(backupWithOneWord(tempDir));
    Backups backups = Backups.unconfigured();
    assertThat(backups.verify(backup.toString(), BackupProgress.NONE).slot()).isPositive();
    byte[] whole = Files.readAllBytes(backup);
    Path damaged = tempDir.resolve("damaged");
    SplittableRandom random = new SplittableRandom(17);
    for (int trial = 0; trial < TRIALS; trial++) {
      byte[] bytes = whole.clone();
      int at = random.nextInt(bytes.length);
      if (trial % 3 == 0) {
        bytes = Arrays.copyOf(bytes, at);
      } else {
        bytes[at] ^= (byte) (1 << random.nextInt(8));
      }
      Files.write(damaged, bytes);
      assertThatThrownBy(() -> backups.verify(damaged.toString(), BackupProgress.NONE))
          .as("trial %s at offset %s", trial, at)
          .isInstanceOf(DamagedBackup.class)
          .hasMessageStartingWith(damaged + " is damaged: ");
    }

    byte[] flipped = whole.clone();
    flipped[flipped.length - 30] ^= 1; // corrupt the state, not the manifest
    Files.write(damaged, flipped);
    LocalCluster group = wordListCluster(tempDir.resolve("new"), "vsr", 1);
    assertThatThrownBy(() -> group.restore(damaged.toString()))
        .isInstanceOf(DamagedBackup.class)
        .hasMessageContaining(damaged + " is damaged: the SHA-256 of the content does not match");
    assertThatThrownBy(() -> group.start("n1"))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("was interrupted; run 'quorate recover");

    group.restore(backup.toString());
    try (QuorateNode node = group.start("n1")) {
      assertThat(readWords(node)).isEqualTo("kept");
    }
  }

  @Test
  void anInterruptedBackupLeavesNothing() throws IOException {
    Path backups = Files.createDirectory(tempDir.resolve("backups"));
    LocalCluster group = wordListCluster(tempDir.resolve("old"), "raft", 1);
    String to = backups.resolve("monday").toString();
    try (QuorateNode node = group.start("n1");
        QuorateClient client = group.connect()) {
      append(node, "kept");
      assertThatThrownBy(() ->
              Backups.unconfigured()
                  .take(client, to, (done, total) -> Thread.currentThread().interrupt()))
          .isInstanceOf(InterruptedIOException.class);
      assertThat(Thread.interrupted()).isTrue();
      try (Stream<Path> left = Files.list(backups)) {
        assertThat(left).isEmpty();
      }
      group.backUp(to);
      assertThatThrownBy(() -> group.backUp(to))
          .hasMessage(to + " already exists. Choose another name, or remove it first");
    }
  }
}
