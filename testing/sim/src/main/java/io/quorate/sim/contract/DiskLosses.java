// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.sim.cluster.SimNode;
import java.util.Objects;

/** Disk faults for the tests of a protocol's own recovery. */
public final class DiskLosses {
  private DiskLosses() {}

  /**
   * Loses a disk except for its members file. The handshake would hold back a new directory until
   * it is recorded, which hides the rules of the protocol.
   */
  public static void loseLogAndVote(SimNode node) {
    byte[] members = Objects.requireNonNull(node.disk().members().read());
    node.loseDisk();
    node.disk().members().replace(members);
  }
}
