// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.ShippedSettings;
import io.quorate.sim.world.SimRandom;

/**
 * Runs the replicas with the settings that ship. No run writes enough for an automatic snapshot
 * then, so an operator requests some.
 */
final class DefaultSettingsExtension implements SimulationExtension {
  private static final long SNAPSHOT_MEAN_NANOS = 2_000_000_000;

  private final Context run;
  private final SimRandom random;
  private boolean stopped;

  DefaultSettingsExtension(Context run) {
    this.run = run;
    random = run.cluster().world().random("defaults");
    ShippedSettings.applyTo(run.cluster());
    scheduleSnapshot();
  }

  private void scheduleSnapshot() {
    run.cluster()
        .world()
        .after(
            random.exponential(SNAPSHOT_MEAN_NANOS),
            () -> {
              if (stopped) {
                return;
              }
              if (!run.workload().profile().isQuiet()) {
                random.pick(run.cluster().nodes()).order(new AdminCommand.TakeSnapshot());
              }
              scheduleSnapshot();
            });
  }

  @Override
  public void stop() {
    stopped = true;
  }
}
