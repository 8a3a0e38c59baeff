// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.balance;

import io.quorate.core.protocol.ProtocolMessage;

/**
 * A message that a follower periodically sends to the leader to influence which replica leads the
 * group. The runtime handles it without involving the backend.
 */
public sealed interface LeaderBalanceMessage extends ProtocolMessage {
  /** The interval at which a follower resends its balance message to the leader. */
  long INTERVAL_NANOS = 500_000_000;

  /**
   * Offers to take over leadership, because the sender is healthy and is preferred over the current
   * leader.
   *
   * @param fingerprint the sender's {@link LeaderPreference#fingerprint}
   * @param slot the last slot that the sender has both stored and applied
   */
  record Offer(long fingerprint, long slot) implements LeaderBalanceMessage {
    @Override
    public String name() {
      return "BalanceOffer";
    }
  }

  /**
   * Asks the leader to suspend automatic leadership transfers, because an operator recently moved
   * leadership away from the sender.
   */
  record Hold() implements LeaderBalanceMessage {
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
