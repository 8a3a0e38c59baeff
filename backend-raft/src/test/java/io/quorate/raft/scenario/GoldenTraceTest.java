// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.contract.GoldenTrace;

/** Compares the protocol's traces with golden files. */
final class GoldenTraceTest implements GoldenTrace {
  @Override
  public SimBackend backend() {
    return RaftWorlds.swarm().ordinarily();
  }
}
