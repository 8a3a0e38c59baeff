// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.node.Backups;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.RestorePlan;
import io.quorate.node.backup.BackupManifest;
import io.quorate.node.backup.BackupProgress;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** A test group with its own directory, whose replicas run in this process. */
record TestGroup(Path config) {

  /** Writes the configuration file without starting any replica. */
  static TestGroup of(Path directory, String backend, int members, String more) throws IOException {
    Files.createDirectories(directory);
    List<Integer> ports = FreePorts.nextPorts(members);
    StringBuilder names = new StringBuilder();
    for (int i = 0; i < members; i++) {
      names.append("n%s = \"127.0.0.1:%s\"\n".formatted(i + 1, ports.get(i)));
    }
    return new TestGroup(
        Files.writeString(
            directory.resolve("quorate.conf"),
            """
            quorate {
              group = diaries, backend = %s, data-dir = "%s"
              members { %s }
              s3 { store = folder, folder = "%s" }
              %s
            }
            """
                .formatted(
                    backend, directory.resolve("data"), names, directory.resolve("bucket"), more)));
  }

  Path data(String node) {
    return config.resolveSibling("data").resolve("diaries").resolve(node);
  }

  QuorateConfig node(String name) {
    return QuorateConfig.load(config, NodeId.of(name));
  }

  QuorateNode start(String name) {
    return QuorateNode.start(node(name), new WordListStateMachine());
  }

  QuorateClient connect() {
    return QuorateClient.connect(GroupConfig.load(config, Map.of()));
  }

  BackupManifest backUp(String to) throws IOException {
    try (QuorateClient client = connect()) {
      return Backups.configured(config, Map.of()).take(client, to, BackupProgress.NONE);
    }
  }

  /** Restores all members of this group from a backup. */
  RestorePlan restore(String from) throws IOException {
    RestorePlan plan = plan(from, Optional.empty(), OptionalLong.empty());
    plan.carryOut(BackupProgress.NONE);
    return plan;
  }

  RestorePlan plan(String from, Optional<String> node, OptionalLong restore) throws IOException {
    return Backups.configured(config, Map.of())
        .planRestore(from, config, Map.of(), node.map(NodeId::of), restore);
  }

  static String readWords(QuorateNode node) {
    return WordListStateMachine.text(
        node.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join());
  }
}
