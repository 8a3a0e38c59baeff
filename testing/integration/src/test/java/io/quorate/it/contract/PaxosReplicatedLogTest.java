// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import io.quorate.sim.contract.ReplicatedLogHarness;
import org.junit.jupiter.api.Tag;

@Tag("full")
@Tag("essential")
final class PaxosReplicatedLogTest extends AbstractReplicatedLogTest {
  @Override
  public ReplicatedLogHarness group() {
    return start("paxos", "");
  }
}
