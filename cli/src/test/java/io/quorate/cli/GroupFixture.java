// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import io.quorate.api.ReadConsistency;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;

/** A test with one real group, which runs the key-value store unless the test creates its own. */
public abstract class GroupFixture {
  @TempDir protected Path directory;
  @AutoClose protected LocalCluster group;

  /** Configures the group without starting it. */
  protected final LocalCluster create(String backend, int size) {
    group = new LocalCluster(directory, backend, size, KvStateMachine::new);
    return group;
  }

  /** Runs a line of words, and further arguments, with the group's configuration file. */
  protected final CommandResult run(String line, Object... more) {
    return CommandResult.on(group, line, more);
  }

  /** Writes a key through a replica, and returns its revision. */
  public static long put(QuorateNode node, String key, String value) {
    try (KvClient store = Await.value(KvClient.open(node.log()))) {
      return Await.value(store.put(key, value)).revision();
    }
  }

  /** Increments the key {@code count} through a replica, and returns its value. */
  public static long increment(QuorateNode node) {
    try (KvClient store = Await.value(KvClient.open(node.log()))) {
      return Await.value(store.increment("count", 1));
    }
  }

  public static String get(QuorateNode node, String key) {
    return Await.value(KvClient.reading(node.log()).get(key, ReadConsistency.LINEARIZABLE))
        .orElseThrow()
        .value();
  }
}
