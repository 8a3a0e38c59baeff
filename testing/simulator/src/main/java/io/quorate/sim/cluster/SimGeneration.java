// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.port.Backend;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.oracle.ProtocolInvariant;
import java.util.List;

/**
 * A backend and its checks, from one backend switch to the next.
 *
 * @param number the number of switches that preceded it
 */
record SimGeneration(
    int number, Backend backend, List<ProtocolInvariant> invariants, Oracle oracle) {
  boolean usesObjectStore() {
    return oracle.traits().sharedStore();
  }
}
