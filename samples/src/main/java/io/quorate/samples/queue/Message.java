// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.queue;

/**
 * A message in the queue.
 *
 * @param id the ID, assigned by the queue in increasing order
 * @param group the message group, or empty for none; the messages of a group are received in order,
 *     one at a time
 * @param receiveCount the number of times the message was received
 * @param inFlight whether the message was received and its visibility timeout has not expired
 */
public record Message(long id, String group, String body, int receiveCount, boolean inFlight) {

  /**
   * Returns the receipt that is needed to delete the message. It is valid only for this delivery.
   */
  public Receipt receipt() {
    return new Receipt(id, receiveCount);
  }

  Message received() {
    return new Message(id, group, body, receiveCount + 1, true);
  }

  Message visible() {
    return new Message(id, group, body, receiveCount, false);
  }

  /** Identifies one delivery of a message. See {@link Message#receipt}. */
  public record Receipt(long id, int receiveCount) {}
}
