// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.story;

import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.contract.DisasterStories;

/** Restores and forced recoveries, with options drawn from the seed. */
public final class DisasterStoriesTest implements DisasterStories {
  @Override
  public SimBackend backend() {
    return PaxosWorlds.swarm();
  }
}
