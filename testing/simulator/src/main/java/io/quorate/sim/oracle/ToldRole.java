// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import io.quorate.core.protocol.RoleChange;
import java.util.List;

/** A change of roles as a trace has it, in the words of its protocol. */
public record ToldRole(RoleChange change, List<? extends ProtocolInvariant> protocol) {
  @Override
  public String toString() {
    return protocol.isEmpty() ? change.toString() : protocol.getFirst().describe(change);
  }
}
