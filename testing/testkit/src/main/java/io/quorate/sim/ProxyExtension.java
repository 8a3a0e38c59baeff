// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.workload.ProxyCaller;
import org.jspecify.annotations.Nullable;

/** Adds a {@link ProxyCaller} to a run. */
record ProxyExtension(ProxyCaller caller) implements SimulationExtension {
  static SimulationExtension attach(Context run) {
    return new ProxyExtension(new ProxyCaller(run.cluster(), run.workload()));
  }

  @Override
  public void stop() {
    caller.stop();
  }

  @Override
  public @Nullable String describePendingWork() {
    return caller.isBusy() ? "a forwarded command got no response" : null;
  }
}
