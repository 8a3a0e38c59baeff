// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.net;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.sim.world.SimulatedCrash;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The view that one transport has of the other machines. */
public interface PeerRoutes {
  /** Returns the transport's own machine. */
  NodeId machine();

  /** Returns the machine at the address that the transport has for a peer, or null. */
  default @Nullable NodeId locate(NodeId peer) {
    return peer;
  }

  /** Updates the addresses after the replica has reported its members. */
  default void onMembers(List<Member> members) {}

  /** Handles a power failure outside the replica's actors, which the other end must not see. */
  default void onPowerCut(SimulatedCrash cut) {
    throw cut;
  }

  /**
   * Returns true if a name has at most one connection, and frames need that connection, as with
   * TCP. That decides between several machines of one name. Otherwise a frame opens a connection
   * when it arrives, even after a restart or over a one-way link, which is harder on the protocols.
   */
  default boolean isExclusive() {
    return false;
  }
}
