// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.greeting;

import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.StateMachineInfo;
import org.jspecify.annotations.Nullable;

/**
 * The handshake that two replicas exchange before any other message.
 *
 * @param starts the sender's start history; empty if it does not report one
 * @param recovering whether the sender is excluded from quorums until it has caught up
 * @param lastSlot the end of the sender's log at startup, or {@link Long#MAX_VALUE} if it already
 *     knows that entries may be missing and is recovering them
 * @param receiver the sender's record of the receiver, or null if they have never connected
 * @param admission whether the sender considers the receiver a member
 * @param identity the sender's group id
 * @param stateMachine describes the sender's state machine
 */
public record Greeting(
    Starts starts,
    boolean recovering,
    long lastSlot,
    @Nullable Met receiver,
    Admission admission,
    GroupIdentity identity,
    StateMachineInfo stateMachine) {
  /** The handshake of a replica that has no stored record of its own startups or of its peers. */
  public static final Greeting NOTHING = new Greeting(Starts.NONE, false, 0, null);

  /** Creates a handshake that does not describe the state machine. */
  public Greeting(
      Starts starts,
      boolean recovering,
      long lastSlot,
      @Nullable Met receiver,
      Admission admission,
      GroupIdentity identity) {
    this(starts, recovering, lastSlot, receiver, admission, identity, StateMachineInfo.NONE);
  }

  /** Creates the handshake of a sender that does not know its group id. */
  public Greeting(
      Starts starts,
      boolean recovering,
      long lastSlot,
      @Nullable Met receiver,
      Admission admission) {
    this(starts, recovering, lastSlot, receiver, admission, GroupIdentity.UNKNOWN);
  }

  /** Creates a handshake without membership information. */
  public Greeting(Starts starts, boolean recovering, long lastSlot, @Nullable Met receiver) {
    this(starts, recovering, lastSlot, receiver, Admission.UNTOLD);
  }

  /** Returns a copy with a description of the state machine. */
  public Greeting with(StateMachineInfo announcement) {
    return new Greeting(starts, recovering, lastSlot, receiver, admission, identity, announcement);
  }
}
