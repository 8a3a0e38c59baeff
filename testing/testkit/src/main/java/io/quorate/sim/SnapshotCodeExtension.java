// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.SnapshotCodeFaults;

/** Runs {@link SnapshotCodeFaults} during the fault phase. */
record SnapshotCodeExtension(SnapshotCodeFaults faults) implements SimulationExtension {
  /** An operator's checks expect that every start succeeds, so such a run gets no faults. */
  static SimulationExtension attach(Context run) {
    return run.cluster().isOperated()
        ? NONE
        : new SnapshotCodeExtension(new SnapshotCodeFaults(run.cluster()));
  }

  @Override
  public void stop() {
    faults.stop();
  }

  @Override
  public void close() {
    faults.close();
  }
}
