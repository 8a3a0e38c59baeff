// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import io.quorate.sim.contract.ReplicatedLogContract;
import io.quorate.sim.contract.ReplicatedLogHarness;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

final class VsrReplicatedLogTest extends ReplicatedLogContract {
  @TempDir private Path tempDir;

  @Override
  public ReplicatedLogHarness group() {
    return new EmbeddedNodeCluster("backend = vsr", tempDir);
  }
}
