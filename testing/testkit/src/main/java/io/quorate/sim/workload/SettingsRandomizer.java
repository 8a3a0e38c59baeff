// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;

/**
 * Makes command size limits and access rules differ between replicas in some runs. Most commands
 * still get through, so that these runs keep testing the protocols.
 */
final class SettingsRandomizer implements Participant {
  private static final long MILLI = 1_000_000;

  /**
   * The smallest command size limit. The runtime's own commands, such as effect responses, must
   * still fit.
   */
  private static final int COMMAND_BYTES_MIN = 128;

  private final World world;
  private final SimCluster cluster;
  private final int clients;
  private final SimRandom random;
  private boolean stopped;

  /**
   * Randomizes the settings. Call this before the replicas start, because they read their limits at
   * startup.
   */
  SettingsRandomizer(World world, SimCluster cluster, WorkloadOptions options) {
    this.world = world;
    this.cluster = cluster;
    this.clients = options.clients();
    this.random = world.random("settings/access");
    SimRandom limits = world.random("settings/limits");
    if (limits.chance(0.5)) {
      int largest = KvCommand.HEAD_BYTES + options.paddingMax();
      for (NodeId node : cluster.members()) {
        int bytes = (int) Math.max(COMMAND_BYTES_MIN, limits.between(largest / 2, largest));
        if (limits.chance(0.5)) {
          cluster.settings().limitCommands(node, bytes);
        }
      }
    }
  }

  @Override
  public void start() {
    if (random.chance(0.5)) {
      revokeLater();
    }
  }

  @Override
  public void stop() {
    stopped = true;
    cluster.settings().grantAll();
  }

  private void revokeLater() {
    world.after(random.exponential(500 * MILLI), this::revoke);
  }

  private void revoke() {
    if (stopped) {
      return;
    }
    NodeId node = random.pick(cluster.machines());
    for (int client = 1; client <= clients; client++) {
      cluster.settings().revokeWrites("c" + client, node);
    }
    world.after(
        random.logBetween(50 * MILLI, 2_000 * MILLI),
        () -> {
          cluster.settings().grantAll();
          revokeLater();
        });
  }
}
