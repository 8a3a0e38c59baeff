// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import io.quorate.core.protocol.RoleChange;
import java.util.List;

/** A role change in a trace, formatted in the protocol's terminology. */
public record RoleChangeEvent(RoleChange change, List<? extends ProtocolInvariant> protocol) {
  @Override
  public String toString() {
    return protocol.isEmpty() ? change.toString() : protocol.getFirst().describe(change);
  }
}
