// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.sim.contract.LogStoreContract;
import io.quorate.sim.contract.LogStoreHarness;
import java.io.IOException;

/** Runs the log store contract on segment files, adding a torn write to every crash image. */
final class SegmentedLogContractTest extends LogStoreContract {
  @Override
  public LogStoreHarness disk() throws IOException {
    return new DiskFixtures.LogFixtureDisk(DiskFixtures.fresh(), LogKind.SEGMENTS);
  }
}
