// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.port.Backend;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.oracle.ProtocolInvariant;
import java.util.List;

/**
 * The backend that is active between two backend switches, together with its invariants and oracle.
 *
 * @param number the number of switches that preceded it
 */
record SimBackendGeneration(
    int number, Backend backend, List<ProtocolInvariant> invariants, Oracle oracle) {
  boolean usesObjectStore() {
    return oracle.traits().sharedStore();
  }
}
