// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.node.Backups;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.node.RestorePlan;
import io.quorate.node.backup.BackupManifest;
import io.quorate.node.backup.BackupProgress;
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

  static BackupManifest backUp(LocalCluster cluster, String to) throws IOException {
    try (QuorateClient client = cluster.connect()) {
      return Backups.configured(cluster.configFile(), Map.of())
          .take(client, to, BackupProgress.NONE);
    }
  }

  /** Restores all members from a backup. */
  static void restore(LocalCluster cluster, String from) throws IOException {
    plan(cluster, from, Optional.empty(), OptionalLong.empty()).carryOut(BackupProgress.NONE);
  }

  static RestorePlan plan(
      LocalCluster cluster, String from, Optional<String> node, OptionalLong restore)
      throws IOException {
    return Backups.configured(cluster.configFile(), Map.of())
        .planRestore(from, cluster.configFile(), Map.of(), node.map(NodeId::of), restore);
  }
}
