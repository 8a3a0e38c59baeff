// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.sim.contract.LogStoreContract;
import io.quorate.sim.contract.LogStoreHarness;
import java.io.IOException;

/**
 * Runs the log store contract tests on segment files. Every simulated crash also leaves a torn
 * write.
 */
final class SegmentedLogContractTest extends LogStoreContract {
  @Override
  public LogStoreHarness disk() throws IOException {
    return new DiskFixtures.LogFixtureDisk(DiskFixtures.newDirectory());
  }
}
