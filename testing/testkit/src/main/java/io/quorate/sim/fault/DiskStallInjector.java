// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.World;
import java.util.HashMap;
import java.util.Map;

/**
 * Stalls a replica's disk until the replica has received a given number of messages. Replies that
 * do not need a sync then overtake earlier messages that are waiting for one. This reorders
 * messages even on an ordered connection.
 */
final class DiskStallInjector {
  /**
   * The time by which a disk stall is extended at each step. A stall cannot be ended early, so it
   * is extended in small steps until enough messages have arrived.
   */
  private static final long STEP_NANOS = 4_000_000;

  private static final long STALL_NANOS_MAX = 600_000_000;

  private final World world;
  private final Map<String, Integer> messagesLeft = new HashMap<>();

  DiskStallInjector(World world) {
    this.world = world;
  }

  /**
   * Stalls the disk until the replica has received the given number of messages. If the disk is
   * already stalled, only resets the count.
   */
  void stall(SimNode node, int messages) {
    if (messagesLeft.put(node.machine().value(), messages) == null) {
      world.traceFault("election storm stalls the disk of " + node.machine());
      extend(node, world.now() + STALL_NANOS_MAX);
    }
  }

  void onMessage(String node) {
    messagesLeft.computeIfPresent(node, (name, left) -> left - 1);
  }

  void endAll() {
    messagesLeft.clear();
  }

  private void extend(SimNode node, long untilNanos) {
    if (messagesLeft.getOrDefault(node.machine().value(), 0) <= 0 || world.now() >= untilNanos) {
      messagesLeft.remove(node.machine().value());
      return;
    }
    node.disk().stallUntil(world.now() + STEP_NANOS + 1);
    world.after(STEP_NANOS, () -> extend(node, untilNanos));
  }
}
