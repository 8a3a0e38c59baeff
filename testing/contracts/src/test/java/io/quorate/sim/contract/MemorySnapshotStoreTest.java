// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.SnapshotStore;
import io.quorate.sim.memory.MemorySnapshotStore;
import java.util.Optional;

final class MemorySnapshotStoreTest extends SnapshotStoreContract {
  @Override
  public SnapshotStoreHarness snapshotDisk() {
    return new Adapter(new MemorySnapshotStore.Disk());
  }

  private record Adapter(MemorySnapshotStore.Disk disk) implements SnapshotStoreHarness {
    @Override
    public SnapshotStore open() {
      return disk.open();
    }

    @Override
    public Optional<SnapshotStoreHarness> crashCopy() {
      return Optional.of(new Adapter(disk.copy()));
    }

    @Override
    public boolean corrupt(SnapshotRef snapshot, long offset) {
      return disk.corrupt(snapshot, offset);
    }
  }
}
