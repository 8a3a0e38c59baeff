// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

/** A message between replicas. Each backend extends this interface with a sealed set of records. */
public interface ProtocolMessage {

  /** Returns the name of the message type, for traces and counters. */
  default String name() {
    return getClass().getSimpleName();
  }

  /**
   * Returns true if the message carries log entries. A replica with a full disk cannot store them.
   */
  default boolean bringsEntries() {
    return false;
  }

  /**
   * Returns true if the transport may deliver this message ahead of earlier ones. Such a message
   * must be small and valid in any order. Heartbeats use this, because waiting behind large entries
   * could make a healthy leader look dead.
   */
  default boolean mayOvertake() {
    return false;
  }

  /**
   * Returns true if this is a heartbeat or the kind of message that answers one. It does not wake a
   * sleeping replica.
   */
  default boolean isHeartbeat() {
    return false;
  }

  /**
   * Returns a slot that the sender knows to be committed, or 0. A follower that stops short of it
   * is not ready, and sends its watchers to other replicas. Heartbeats should report one.
   */
  default long committedSlot() {
    return 0;
  }
}
