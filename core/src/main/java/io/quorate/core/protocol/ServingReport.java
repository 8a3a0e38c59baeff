// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

/**
 * A replica's report of whether it can serve. The runtime exchanges these messages, and passes them
 * to the protocol as a {@link ServingView}.
 *
 * @param slot the last slot that the replica has both stored and applied
 */
public record ServingReport(ServingState state, long slot) implements ProtocolMessage {
  /** Returns true if the replica can serve, and has applied the given slot. */
  public boolean servesAt(long minSlot) {
    return state == ServingState.SERVING && slot >= minSlot;
  }

  @Override
  public boolean mayOvertake() {
    return true;
  }
}
