// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.balance;

import io.quorate.core.protocol.ProtocolMessage;

/**
 * A message about leader placement, which a follower sends to its leader periodically. The runtime
 * handles it without involving the backend.
 */
public sealed interface BalanceMessage extends ProtocolMessage {
  /** The interval at which a follower repeats its message. */
  long INTERVAL_NANOS = 500_000_000;

  /**
   * Reports that the sender is healthy and ranks higher than the leader.
   *
   * @param fingerprint the sender's {@link LeaderPreference#fingerprint}
   * @param slot the last slot that the sender has both stored and applied
   */
  record Offer(long fingerprint, long slot) implements BalanceMessage {
    @Override
    public String name() {
      return "BalanceOffer";
    }
  }

  /** Asks the leader to keep its role, because the sender recently completed a manual transfer. */
  record Hold() implements BalanceMessage {
    @Override
    public String name() {
      return "BalanceHold";
    }
  }

  @Override
  default boolean mayOvertake() {
    return true;
  }
}
