// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import java.util.List;

/** The operator of a cluster whose machines come from a {@link SimProvisioner}. */
public interface ClusterOperator {
  /** Returns the machines that hold the data of the members. */
  List<SimNode> members();

  /** Returns the number of the current history. Each restore or forced recovery increments it. */
  int history();

  /**
   * Allows a fault to damage a disk, or returns false if the group might not survive that.
   *
   * @param repairable whether the replica must repair the damage without the operator
   */
  boolean tryAllowDamage(SimNode machine, boolean repairable);

  /** Runs {@code recover --lost-disk} on a stopped machine with an empty disk. */
  void recoverLostDisk(SimNode machine);
}
