// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.client.ClientOptions;
import io.quorate.sim.workload.ManagedSessionClient;

/** Runs a client that calls {@code log.submit} in short series, with pauses of any length. */
final class SubmitExtension extends SimulationExtension {
  private static final int CLIENT = 20_001;

  private final ManagedSessionClient client;

  SubmitExtension(SimRun run) {
    super(run, "submit");

    ClientOptions options = plan.workload().client();
    client = new ManagedSessionClient(cluster, workload, CLIENT, options, options.timeout());
    run.extensions.add(client);
    world.after(0, this::submitSeries);
  }

  private void submitSeries() {
    if (stopped) {
      return;
    }
    for (long left = workload.profile().isQuiet() ? 0 : random.logBetween(1, 8); left > 0; left--) {
      client.submit();
    }
    world.after(random.logBetween(1_000_000, 10_000_000_000L), this::submitSeries);
  }
}
