// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.cluster.SimNode;

/**
 * Restarts replicas for an {@link ElectionStormInjector}, without wiping more disks than the group
 * can tolerate.
 */
interface NodeRestarter {
  /** Allows a replica's disk to be wiped. Returns false if the group cannot tolerate the loss. */
  boolean reserveDisk(SimNode node);

  /** Restarts a replica at once, with an empty disk if {@link #reserveDisk} allows it. */
  void restart(SimNode node);
}
