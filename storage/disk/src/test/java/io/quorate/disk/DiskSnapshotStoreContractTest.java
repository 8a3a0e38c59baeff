// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.sim.contract.SnapshotDisk;
import io.quorate.sim.contract.SnapshotStoreContract;
import java.io.IOException;

final class DiskSnapshotStoreContractTest extends SnapshotStoreContract {
  @Override
  public SnapshotDisk snapshotDisk() throws IOException {
    return new DiskFixtures.SnapshotFixtureDisk(DiskFixtures.fresh());
  }
}
