// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.api.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A member of a group.
 *
 * @param address the host and port, or empty to use the address in each replica's settings. It
 *     keeps its stored spelling, because replicas compare encoded configurations. Use {@link #isAt}
 * @param inPlaceOf the voter to remove when this joining member is promoted, or null
 */
public record Member(NodeId node, Part part, String address, @Nullable NodeId inPlaceOf) {
  /** Creates a member that does not replace another. */
  public Member(NodeId node, Part part, String address) {
    this(node, part, address, null);
  }

  /** Returns true if this member has the given address, in any spelling. */
  public boolean isAt(String other) {
    return Addresses.normalize(address).equals(Addresses.normalize(other));
  }

  /** Returns this member with another address. */
  public Member at(String newAddress) {
    return new Member(node, part, newAddress, inPlaceOf);
  }

  Member as(Part next) {
    return new Member(node, next, address);
  }
}
