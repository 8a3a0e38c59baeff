// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.disk;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.SnapshotStore;
import io.quorate.sim.contract.SnapshotStoreContract;
import io.quorate.sim.contract.SnapshotStoreHarness;
import io.quorate.sim.world.CrashSwitch;

/** Runs the snapshot store contract on the simulated store. */
final class SimSnapshotStoreTest extends SnapshotStoreContract {
  private static final class SimDiskAdapter implements SnapshotStoreHarness {
    private final SimDisk disk = new SimDisk();

    @Override
    public SnapshotStore open() {
      return new SimSnapshotStore(disk, new CrashSwitch());
    }

    @Override
    public boolean corrupt(SnapshotRef snapshot, long offset) {
      // Not supported, because the simulator flags snapshots as corrupt instead of changing their
      // bytes.
      return false;
    }
  }

  @Override
  public SnapshotStoreHarness snapshotDisk() {
    return new SimDiskAdapter();
  }
}
