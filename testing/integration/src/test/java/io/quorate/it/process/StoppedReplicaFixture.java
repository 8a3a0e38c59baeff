// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.bench.TempDirectories;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvResult.Item;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A stopped replica of a running three-process group. Tests can repeatedly corrupt and restore its
 * files.
 */
final class StoppedReplicaFixture implements AutoCloseable {
  static final String NODE = "n3";

  private final MultiProcessCluster group;
  private final List<Item> written;

  /** Starts a Raft group with further settings, writes some keys, and kills one replica. */
  StoppedReplicaFixture(Path directory, String settings) throws IOException {
    group = MultiProcessCluster.of(directory, "raft", 3, settings).startAll();
    try (KvClient store = KvClient.open(group.client().log()).join()) {
      for (int i = 0; i < 500; i++) {
        store.put("key-" + i, "x".repeat(200)).join();
      }
    }
    written = KvTestUtils.scanAll(group.client(), "", ReadConsistency.LINEARIZABLE);
    group.awaitCaughtUp();
    kill();
    Directories.copy(files(), backup());
  }

  MultiProcessCluster group() {
    return group;
  }

  /** Returns the data directory of the replica. */
  Path files() {
    return group.layout().data(NODE);
  }

  /** Returns the directory with an intact copy of the replica's files. */
  private Path backup() {
    return group.layout().configFile().resolveSibling("backup");
  }

  /** Kills the replica if it is running, and restores its files from the intact copy. */
  void restore() throws IOException {
    group.process(NODE).close();
    TempDirectories.delete(files());
    Directories.copy(backup(), files());
  }

  /** Starts the replica, waits until it has caught up, and kills it. */
  void restart() {
    group.startAll();
    group.awaitCaughtUp();
    kill();
  }

  private void kill() {
    group.process(NODE).kill().awaitExit();
  }

  /** Runs {@code quorate serve} in this process. The start is expected to fail. */
  static CliResult serve(Path config, String node) {
    return CliResult.run("serve", "--config", config, "--node", node);
  }

  /** Asserts that the replica refuses to start with the group's configuration. */
  void assertStartRefused(String... words) {
    assertRefused(serve(group.layout().configFile(), NODE), words);
  }

  /** Asserts exit status 2 and a one-line error that contains the given texts. */
  static void assertRefused(CliResult command, String... words) {
    assertThat(command.code()).as("%s", command).isEqualTo(2);
    assertThat(command.out()).isEmpty();
    List<String> errors =
        command.err().lines().filter(line -> line.startsWith("quorate: ")).toList();
    assertThat(errors).as("%s", command).hasSize(1);
    assertThat(errors.get(0)).contains(words);
    assertThat(command.err()).doesNotContain("\tat ").doesNotContain("Exception");
  }

  /** Asserts that the replica's log is intact and unchanged. */
  void assertUntouched() {
    assertThat(FileCorruptor.inspectionVerdict(files())).startsWith("sound");
    assertThat(FileCorruptor.inspectionOutput(files()))
        .isEqualTo(FileCorruptor.inspectionOutput(backup()));
  }

  /** Asserts that the group still has all written keys. */
  void assertNothingLost() {
    assertThat(KvTestUtils.scanAll(group.client(), "", ReadConsistency.LINEARIZABLE))
        .isEqualTo(written);
  }

  /**
   * Asserts that the replica restarts with all data. Then kills it and saves a new copy of its
   * files.
   */
  void assertRecovers() throws IOException {
    group.startAll();
    group.awaitCaughtUp();
    assertThat(group.localItems(NODE, "")).isEqualTo(written);
    assertNothingLost();
    kill();
    TempDirectories.delete(backup());
    Directories.copy(files(), backup());
  }

  @Override
  public void close() {
    group.close();
  }
}
