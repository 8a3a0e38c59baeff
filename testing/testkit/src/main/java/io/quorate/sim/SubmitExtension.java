// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.client.ClientOptions;
import io.quorate.sim.workload.LoadProfile;
import io.quorate.sim.workload.ManagedSessionClient;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import org.jspecify.annotations.Nullable;

/** Runs a client that calls {@code log.submit} in short series, with pauses of any length. */
final class SubmitExtension implements SimulationExtension {
  private static final int CLIENT = 20_001;

  private final World world;
  private final SimRandom random;
  private final LoadProfile profile;
  private final ManagedSessionClient client;
  private boolean stopped;

  SubmitExtension(Context run) {
    world = run.cluster().world();
    random = world.random("submit");
    profile = run.workload().profile();
    ClientOptions options = run.plan().workload().client();
    client =
        new ManagedSessionClient(run.cluster(), run.workload(), CLIENT, options, options.timeout());
    world.after(0, this::submitSeries);
  }

  private void submitSeries() {
    if (stopped) {
      return;
    }
    for (long left = profile.isQuiet() ? 0 : random.logBetween(1, 8); left > 0; left--) {
      client.submit();
    }
    world.after(random.logBetween(1_000_000, 10_000_000_000L), this::submitSeries);
  }

  @Override
  public void stop() {
    stopped = true;
    client.startLivenessCheck();
  }

  @Override
  public @Nullable String describePendingWork() {
    return client.describePendingWork();
  }
}
