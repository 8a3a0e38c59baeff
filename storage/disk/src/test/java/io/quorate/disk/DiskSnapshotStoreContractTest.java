// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.sim.contract.SnapshotStoreContract;
import io.quorate.sim.contract.SnapshotStoreHarness;
import java.io.IOException;

final class DiskSnapshotStoreContractTest extends SnapshotStoreContract {
  @Override
  public SnapshotStoreHarness snapshotDisk() throws IOException {
    return new DiskFixtures.SnapshotFixtureDisk(DiskFixtures.newDirectory());
  }
}
