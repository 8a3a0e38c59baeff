// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.orderdesk;

/**
 * An order in the replicated state.
 *
 * @param id the order ID, chosen by the customer
 * @param heldUntilNanos the consensus time at which the order expires unless it has been accepted
 * @param receipt the payment provider's receipt, or empty until the order is paid
 */
public record Order(String id, long cents, State state, long heldUntilNanos, String receipt) {

  /** The life cycle of an order. */
  public enum State {
    /** The order is reserved until the customer accepts it or it expires. */
    RESERVED,
    /** The customer did not accept the order before its deadline. */
    EXPIRED,
    /** Accepted by the customer. The payment is in progress. */
    ACCEPTED,
    /** The provider has charged for the order. */
    PAID,
    /** The provider declined the payment. */
    DECLINED
  }

  Order with(State next) {
    return new Order(id, cents, next, heldUntilNanos, receipt);
  }

  Order paid(String by) {
    return new Order(id, cents, State.PAID, heldUntilNanos, by);
  }

  /**
   * Returns the order as of the given time. A reserved order is treated as expired once its
   * deadline has passed, even if the expiry timer has not fired yet.
   */
  Order at(long timeNanos) {
    return state == State.RESERVED && timeNanos >= heldUntilNanos ? with(State.EXPIRED) : this;
  }
}
