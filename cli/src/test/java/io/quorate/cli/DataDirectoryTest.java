// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests {@code serve} and {@code inspect} on data that is intact, damaged or from another group.
 */
class DataDirectoryTest {
  private static final NodeId N1 = NodeId.of("n1");

  @TempDir private Path tempDir;
  private String kind = "auto";
  private final int port = FreePorts.nextPort();

  @Test
  void filesOfAnotherGroupAreRefused() throws IOException {
    writeTestData("orders");
    Files.createDirectories(tempDir.resolve("data/other"));
    Files.move(directory("orders"), directory("other"));

    serve("other")
        .assertFails(2)
        .contains("belongs to node n1 of group orders, not to node n1 of group other")
        .hasLineCount(1);
  }

  @Test
  void filesInUseAreRefused() throws IOException {
    try (QuorateNode node = start("orders")) {
      CommandResult run = serve("orders");

      assertThat(node.config().node()).isEqualTo(N1);
      run.assertFails(2).contains("is in use by this process").hasLineCount(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"rocksdb, .log, the tail of the log was lost", "segments, .segment, damaged: "})
  void damagedFilesAreFoundByInspect(String log, String suffix, String found) throws IOException {
    kind = log;
    writeTestData("orders");
    CommandResult before = CommandResult.of("admin", "inspect", directory("orders"));
    damage(directory("orders"), suffix);

    CommandResult after = CommandResult.of("admin", "inspect", directory("orders"));

    assertThat(before.err()).isEmpty();
    assertThat(before.code()).isZero();
    assertThat(before.out()).contains("group orders, node n1");
    after.assertExits(1).contains(found);
  }

  /** Corrupts bytes in the middle of the log, which has already been synced. */
  private static void damage(Path directory, String suffix) throws IOException {
    List<Path> logs;
    try (Stream<Path> all = Files.walk(directory)) {
      logs = all.filter(file -> file.toString().endsWith(suffix)).toList();
    }
    assertThat(logs).hasSize(1);
    byte[] bytes = Files.readAllBytes(logs.get(0));
    // Corrupt a range that is longer than one record, so that it always includes a record header.
    for (int i = 2000; i < 3200; i++) {
      bytes[i] ^= 0x55;
    }
    Files.write(logs.get(0), bytes);
  }

  private void writeTestData(String group) throws IOException {
    try (QuorateNode node = start(group);
        KvClient store = KvClient.open(node.log()).join()) {
      for (int i = 0; i < 20; i++) {
        store.put("key " + i, "x".repeat(500)).join();
      }
    }
  }

  private QuorateNode start(String group) throws IOException {
    return QuorateNode.start(QuorateConfig.load(config(group), N1), new KvStateMachine());
  }

  private CommandResult serve(String group) throws IOException {
    return CommandResult.of("serve", "--config", config(group), "--node", "n1");
  }

  private Path directory(String group) {
    return tempDir.resolve("data").resolve(group).resolve("n1");
  }

  private Path config(String group) {
    return new LocalCluster(tempDir, "raft", 1)
        .set("group", group)
        .set("disk.log", kind)
        .set("members.n1", "127.0.0.1:" + port)
        .configFile();
  }
}
