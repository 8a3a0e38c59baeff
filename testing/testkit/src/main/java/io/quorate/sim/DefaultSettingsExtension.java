// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.protocol.AdminCommand;

/**
 * Runs the replicas with the settings that ship. No run writes enough for an automatic snapshot
 * then, so an operator requests some.
 */
final class DefaultSettingsExtension extends SimulationExtension {
  private static final long SNAPSHOT_MEAN_NANOS = 2_000_000_000;

  DefaultSettingsExtension(SimRun run) {
    super(run, "defaults");
    cluster.settings().useShippedSettings();
    repeat(() -> random.exponential(SNAPSHOT_MEAN_NANOS), this::takeSnapshot);
  }

  private void takeSnapshot() {
    if (!workload.profile().isQuiet()) {
      random.pick(cluster.nodes()).order(new AdminCommand.TakeSnapshot());
    }
  }
}
