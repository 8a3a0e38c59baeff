// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.node.Backups;
import io.quorate.node.QuorateNode;
import io.quorate.node.RestorePlan;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The steps that the backup tests share. */
final class BackupSteps {
  private BackupSteps() {}

  static LocalCluster wordListCluster(Path directory, String backend, int size) {
    return new LocalCluster(directory, backend, size, WordListStateMachine::new);
  }

  static String readWords(QuorateNode node) {
    return WordListStateMachine.text(
        node.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join());
  }

  static RestorePlan plan(
      LocalCluster cluster, String from, Optional<String> node, OptionalLong restore)
      throws IOException {
    return Backups.configured(cluster.configFile(), Map.of())
        .planRestore(from, cluster.configFile(), Map.of(), node.map(NodeId::of), restore);
  }

  /** Backs up a new Raft group that has the word "kept", and returns the location of the backup. */
  static String backupWithOneWord(Path directory) throws IOException {
    String backup = directory.resolve("backup").toString();
    try (LocalCluster old = wordListCluster(directory.resolve("old"), "raft", 1)) {
      append(old.start("n1"), "kept");
      old.backUp(backup);
    }
    return backup;
  }

  static Receipt append(QuorateNode node, String word) {
    return node.log().submitIdempotent(WordListStateMachine.bytes(word)).join();
  }
}
