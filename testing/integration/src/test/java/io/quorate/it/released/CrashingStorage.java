// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.Proxies;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Freezes the files of a group at one write, as if their machines had crashed just before it. It
 * counts the replacements of small files and of logs. From the chosen one on, every write fails,
 * including those to logs and snapshots.
 */
public final class CrashingStorage {
  private static final Set<String> COUNTED = Set.of("replace", "replaceLog");
  private static final Set<String> OTHER_WRITES = Set.of("write", "save", "receive", "prune");

  private final AtomicInteger remaining;

  /** Creates a wrapper that lets the given number of counted writes succeed. */
  public CrashingStorage(int writes) {
    remaining = new AtomicInteger(writes);
  }

  /**
   * Runs the replicas of a key-value group until a write fails or all of them are ready and have
   * applied the same log, and then kills them.
   *
   * @return true if a write has failed
   */
  public boolean runUntilCrashOrMigrated(List<QuorateConfig> replicas) {
    List<QuorateNode> nodes = new ArrayList<>();
    try {
      for (QuorateConfig config : replicas) {
        nodes.add(QuorateNode.start(config, new KvStateMachine(), this::wrap));
      }
      Await.until(
          () -> hasCrashed() || isMigrated(nodes),
          () -> nodes.stream().map(QuorateNode::status).toList().toString());
    } catch (StartException e) {
      if (!hasCrashed()) {
        throw e;
      }
    } finally {
      nodes.forEach(QuorateNode::abort);
    }
    return hasCrashed();
  }

  private static boolean isMigrated(List<QuorateNode> nodes) {
    return nodes.stream().allMatch(node -> node.isReady() && hasRecords(node))
        && nodes.stream().map(node -> node.status().appliedSlot()).distinct().count() == 1;
  }

  /** The leader activates level 1 with its first record of a directory. */
  private static boolean hasRecords(QuorateNode node) {
    return "1".equals(node.status().protocol().details().get("feature_level"));
  }

  private boolean hasCrashed() {
    return remaining.get() < 0;
  }

  private StorageEngine wrap(StorageEngine engine) {
    return Proxies.intercept(StorageEngine.class, engine, this::beforeCall);
  }

  private void beforeCall(String call) {
    String name = call.substring(call.lastIndexOf('.') + 1);
    // A timer replaces the file of results, so its writes would never end.
    if (COUNTED.contains(name) && !call.endsWith("results.replace")) {
      remaining.decrementAndGet();
    }
    if (hasCrashed() && (COUNTED.contains(name) || OTHER_WRITES.contains(name))) {
      throw new StorageFault("injected crash");
    }
  }
}
