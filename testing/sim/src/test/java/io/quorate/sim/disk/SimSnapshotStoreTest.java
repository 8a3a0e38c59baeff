// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.disk;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.SnapshotStore;
import io.quorate.sim.contract.SnapshotStoreContract;
import io.quorate.sim.contract.SnapshotStoreHarness;
import java.util.Optional;

/** Runs the snapshot store contract on the simulated store. */
final class SimSnapshotStoreTest extends SnapshotStoreContract {
  private record SimDiskAdapter(SimDisk disk) implements SnapshotStoreHarness {
    @Override
    public SnapshotStore open() {
      return disk.openSnapshots();
    }

    @Override
    public Optional<SnapshotStoreHarness> crashCopy() {
      SimDisk copy = new SimDisk();
      copy.putBack(disk.copy());
      return Optional.of(new SimDiskAdapter(copy));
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
    return new SimDiskAdapter(new SimDisk());
  }
}
